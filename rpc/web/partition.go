package web

// Partition is a recording of a network that is divided into a left and a right half.
//
// Deprecated: the page shows no recording while it loads.
type Partition struct {
	Names  []string
	Links  [][2]int32 // pairs of connected nodes, as indexes in Names
	Blocks []Found    // blocks found during the partition, oldest first
}

// Found records when a block was found, and by which node.
//
// Deprecated: see [Partition].
type Found struct {
	At   float64 // time since the partition began, as a fraction of its duration
	Node int     // index in Partition.Names
}

// Halves divides the nodes into those that the page draws on the left, and those that it draws on the right.
//
// Deprecated: see [Partition].
func Halves(names []string) (left, right []string) {
	for i, name := range names {
		// The nodes lie on a ring that begins on the left.
		if quarters := 4*i + 2; quarters < len(names) || quarters > 3*len(names) || len(names) == 2 && i == 0 {
			left = append(left, name)
		} else {
			right = append(right, name)
		}
	}
	return left, right
}
