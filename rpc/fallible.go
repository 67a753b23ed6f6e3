package rpc

// Fallible is an optional interface for a Node, Network or Control whose methods can fail although they return no
// error, for example because the node has stopped. ReportingTo returns a copy that passes such errors to failed. The
// server then sends the error, instead of a result that is based on zero values.
type Fallible[T any] interface {
	ReportingTo(failed func(error)) T
}

// reportingTo returns a copy of the backend for one call; see Fallible.
func (b *Backend) reportingTo(failed func(error)) *Backend {
	own := *b
	own.Node = partReportingTo(b.Node, failed)
	own.Network = partReportingTo(b.Network, failed)
	own.Control = partReportingTo(b.Control, failed)
	return &own
}

func partReportingTo[T any](part T, failed func(error)) T {
	if f, ok := any(part).(Fallible[T]); ok {
		return f.ReportingTo(failed)
	}
	return part
}
