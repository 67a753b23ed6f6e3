// Package events converts new entries in the node's journals to the events of /events.
package events
