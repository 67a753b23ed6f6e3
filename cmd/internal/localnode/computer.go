package localnode

import (
	"path/filepath"

	"cairn/lab/labdir"
)

// OtherComputer returns the name of the computer on which the node may be running, or "" if that is this one, or if the
// node has ended. Computers that share a home directory need not share its locks, so a node on another one can look
// like a killed node. A computer's name can also change: a node that answers here runs here.
func (n Node) OtherComputer() string {
	place := n.Last.Place
	if place.Computer == "" { // the nodes of a lab keep no record
		place = labdir.LastPlace(filepath.Dir(n.Dir))
	}
	return place.OtherComputer(n.Dir)
}
