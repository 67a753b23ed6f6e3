package target

import "cairn/rpc"

// Dial returns an RPC client for the node.
func (t Target) Dial() (*rpc.Client, error) {
	if t.HasTypedNetwork() {
		if _, err := t.Params(); err != nil { // this fails if the data directory belongs to another network
			return nil, err
		}
	}
	addr, auth, err := t.Endpoint()
	if err != nil {
		return nil, err
	}
	node := rpc.Dial(addr, auth)
	node.Advise(t.UnreachableAdvice)
	node.ExplainDenial(func() error { return t.strangerError(addr) })
	return node, nil
}
