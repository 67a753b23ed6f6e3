package rpc

import "cairn/node"

// Deed is the former name of [node.HistoryItem].
//
// Deprecated: use node.HistoryItem.
type Deed = node.HistoryItem

// SetInfo has moved to package node.
//
// Deprecated: use node.SetInfo.
type SetInfo = node.SetInfo

// Newest has moved to package node.
//
// Deprecated: use node.Newest.
var Newest = node.Newest

// Told is the former name of StreamEvent.
//
// Deprecated: use StreamEvent.
type Told = StreamEvent

// Trial is the former name of TestControl.
//
// Deprecated: use TestControl.
type Trial = TestControl
