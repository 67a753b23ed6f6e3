package p2p

// For wants_test.go, which is an external test because it imports other packages of this layer.
var (
	MaxAnswer     = maxAnswer
	LargestAnswer = largestAnswer
	RequestCost   = requestCost
)
