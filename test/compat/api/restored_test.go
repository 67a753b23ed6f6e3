//lint:file-ignore SA1019 deprecated names are promised too

package api_test

import (
	"cairn/node"
	"cairn/rpc"
)

// Release 0.2.0 had these names and 0.3.0 lacked them, so the recorded declarations do not cover them.
var (
	_ node.HistoryItem = rpc.Deed{}
	_ node.SetInfo     = rpc.SetInfo{}
	_ rpc.Place        = rpc.Newest
)
