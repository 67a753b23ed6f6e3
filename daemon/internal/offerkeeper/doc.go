// Package offerkeeper connects an offer.Table to the network and the census.
package offerkeeper
