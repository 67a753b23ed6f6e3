package rpc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// method is a row in the table of methods. It is used to dispatch calls, to write help texts and to parse command
// lines.
type method struct {
	name     string
	group    string
	doc      string
	params   []param
	result   reflect.Type  // type of the result; an interface type if it depends on the arguments
	blocking bool          // whether the method may wait for something other than the disk; calls to such methods have a separate limit
	restarts bool          // whether the method uses only the TestControl, which may restart the node or wait for a restart
	grouped  bool          // whether consecutive calls in a batch run together
	run      func([]*call) // sets the result or error of each call
}

// param describes one parameter of a method.
type param struct {
	name     string
	alias    string // alternative name that clients may use; empty if there is none
	kind     kind
	optional bool
	doc      string
	// argument for the example call; if it is empty, the example uses the default argument of the kind, or omits an
	// optional parameter
	example string
}

// paramIndex returns the position of the parameter with this name or alias, or −1.
func (m *method) paramIndex(name string) int {
	return slices.IndexFunc(m.params, func(p param) bool { return name == p.name || name != "" && name == p.alias })
}

// call is a method call in progress.
type call struct {
	*Backend
	ctx    context.Context
	method *method
	args   []any // parsed arguments by position; nil if an argument is absent
	open   *view
	result any
	err    error

	reported atomic.Pointer[error] // see Fallible
}

// define returns a row for the table of methods. The result type of the method is the one that its handler returns.
func define[T any](name, doc string, run func(*call) (T, error), params ...param) method {
	return method{
		name: name, doc: doc, params: params, result: reflect.TypeFor[T](),
		run: func(calls []*call) {
			for _, c := range calls {
				c.result, c.err = run(c)
			}
		},
	}
}

// defineGroup is like define, for a method whose calls are cheaper together. Its handler receives one or more calls,
// and must set the result, of type T, or the error of each as if they ran one after the other.
func defineGroup[T any](name, doc string, run func([]*call), params ...param) method {
	return method{name: name, doc: doc, params: params, result: reflect.TypeFor[T](), grouped: true, run: run}
}

// onChain returns a row for the table of methods, like define. In addition to the call, its handler receives a
// snapshot of the chain.
func onChain[T any](name, doc string, run func(*call, *view) (T, error), params ...param) method {
	return define(name, doc, func(c *call) (result T, err error) {
		v, err := c.chainSnapshot()
		if err != nil {
			return result, err
		}
		return run(c, v)
	}, params...)
}

// blocking marks a method as one that may wait for something other than the disk.
func blocking(m method) method {
	m.blocking = true
	return m
}

// methods is the table of methods, in the order of the help text. byName contains the same rows by name. Both are
// filled by init, because a direct initialization would be a cycle: the handler of the method help refers to them.
// They never change afterwards.
var (
	methods []method
	byName  = map[string]*method{}
)

func init() {
	methods = slices.Concat(
		group("Chain", chainMethods(), coinMethods(), summaryMethods(), changeMethods(), balanceMethods(), depositMethods(), scanMethods()),
		group("Chain", branchMethods(), historyMethods(), verifyMethods(), proofMethods(), stateMethods(), idMethods()),
		group("Transactions", txMethods()),
		group("Pool", poolMethods(), feeMethods()),
		group("Network", networkMethods(), addNodeMethods(), classMethods()),
		group("Mining", miningMethods(), workMethods()),
		group("Convergence", convergenceMethods(), timelineMethods(), lossMethods(), explainMethods(), finalityMethods()),
		group("Control", controlMethods(), adminMethods(), processMethods(), discoverMethods()),
		group("Tests", regtestMethods(), reorgMethods()),
	)
	for i := range methods {
		byName[methods[i].name] = &methods[i]
	}
}

func group(name string, lists ...[]method) []method {
	rows := slices.Concat(lists...)
	for i := range rows {
		rows[i].group = name
	}
	return rows
}

// arg returns the argument with index i, which must be present.
func arg[T any](c *call, i int) T { return c.args[i].(T) }

// argOr returns the argument with index i, or a default value if the argument is absent.
func argOr[T any](c *call, i int, otherwise T) T {
	if c.args[i] == nil {
		return otherwise
	}
	return c.args[i].(T)
}

// chainSnapshot returns the snapshot of the chain for this call. It takes the snapshot when it is first called.
func (c *call) chainSnapshot() (_ *view, err error) {
	if c.open != nil {
		return c.open, nil
	}
	var final *uint64
	if f := c.finalizer(); f != nil {
		final = new(f.FinalHeight()) // read before the snapshot, which therefore contains the final block
	}
	if c.open, err = openView(c.Open); err == nil {
		c.open.final, c.open.void = final, sync.OnceValue(c.finalityIsVoid)
	}
	return c.open, err
}

// releaseSnapshot releases the snapshot that chainSnapshot has returned.
func (c *call) releaseSnapshot() {
	if c.open != nil {
		c.open.Close()
		c.open = nil
	}
}

// invokeForEach calls a method once for each list of parameters, and returns the finished calls.
func (b *Backend) invokeForEach(ctx context.Context, m *method, params ...json.RawMessage) []*call {
	var calls, valid []*call
	for _, raw := range params {
		c := &call{ctx: ctx, method: m}
		c.Backend = b.reportingTo(func(err error) { c.reported.Store(&err) })
		defer c.releaseSnapshot()
		c.args, c.err = m.parseArguments(b, raw)
		calls = append(calls, c)
		if c.err == nil {
			valid = append(valid, c)
		}
	}
	m.run(valid)
	for _, c := range valid {
		if err := c.reported.Load(); err != nil {
			c.result, c.err = nil, *err
		}
	}
	return calls
}

func asError(err error) *Error {
	if e, ok := errors.AsType[*Error](err); ok {
		return e
	}
	return Errorf(Misc, "%s", Clean(err.Error()))
}

// parseArguments parses the positional or named parameters of a call.
func (m *method) parseArguments(b *Backend, raw json.RawMessage) ([]any, error) {
	given, err := m.orderedParams(raw)
	if err != nil {
		return nil, err
	}
	args := make([]any, len(m.params))
	for i, p := range m.params {
		if i >= len(given) || absent(given[i]) {
			if !p.optional {
				return nil, Errorf(Misc, "%s is missing\n\n%s", p.name, m.help())
			}
			continue
		}
		if args[i], err = p.kind.read(b.Params, p.name, given[i]); err != nil {
			return nil, err
		}
	}
	return args, nil
}

// orderedParams returns the parameters of a call as a list, in the order in which the table defines them.
func (m *method) orderedParams(raw json.RawMessage) (given []json.RawMessage, err error) {
	switch {
	case absent(raw):
		return nil, nil
	case raw[0] == '{':
		return m.namedToPositional(raw)
	case raw[0] != '[':
		return nil, Errorf(InvalidRequest, "Params must be an array or object")
	}
	if err := json.Unmarshal(raw, &given); err != nil {
		return nil, Errorf(ParseError, "Parse error")
	}
	if len(given) > len(m.params) {
		return nil, Errorf(Misc, "%d parameters, at most %d are allowed\n\n%s", len(given), len(m.params), m.help())
	}
	return given, nil
}

// namedToPositional converts named parameters to a list, in the order in which the table defines them. As in Bitcoin
// Core, the name "args" stands for a list of positional parameters, which come first.
func (m *method) namedToPositional(raw json.RawMessage) ([]json.RawMessage, error) {
	var named map[string]json.RawMessage
	if err := json.Unmarshal(raw, &named); err != nil {
		return nil, Errorf(ParseError, "Parse error")
	}
	first, err := m.orderedParams(named["args"])
	if err != nil {
		return nil, err
	}
	delete(named, "args")
	given := make([]json.RawMessage, len(m.params))
	copy(given, first)
	for name, value := range named {
		i := m.paramIndex(name)
		if i < 0 {
			return nil, Errorf(InvalidParameter, "Unknown named parameter %s", Clean(name))
		}
		if i < len(first) || given[i] != nil {
			return nil, Errorf(InvalidParameter, "Parameter %s specified twice both as positional and named argument", name)
		}
		given[i] = value
	}
	return given, nil
}

// Methods returns the names of all methods, in the order of the help text.
func Methods() []string {
	names := make([]string, len(methods))
	for i, m := range methods {
		names[i] = m.name
	}
	return names
}

// Arguments converts words from a command line to the JSON parameters of a method. If the method expects a string,
// the word is used as a string, and otherwise parsed as JSON. If one word has the form name=value, all of them must.
func Arguments(name string, words []string) (json.RawMessage, error) {
	m, known := byName[name]
	if !known {
		return nil, fmt.Errorf("unknown method %q%s; `cairn rpc help` lists all methods", name, hint(name))
	}
	return m.encodeArguments(words)
}

func (m *method) encodeArguments(words []string) (json.RawMessage, error) {
	if slices.ContainsFunc(words, m.isNamedArgument) {
		return m.encodeNamedArguments(words)
	}
	list := make([]json.RawMessage, len(words))
	for i, w := range words {
		list[i] = m.encodeArgument(i, w)
	}
	return json.Marshal(list)
}

// encodeArgument converts a word to the JSON for the parameter at position i, which need not exist.
func (m *method) encodeArgument(i int, word string) json.RawMessage {
	var k kind
	if i < len(m.params) {
		k = m.params[i].kind
	}
	if k.name == rawTxs.name {
		word = withoutSpace(word) // a string in JSON must not contain the line ends of a file
	}
	if k.text || !json.Valid([]byte(word)) {
		return marshal(word)
	}
	return json.RawMessage(word)
}

// isNamedArgument reports whether a word has the form name=value, where name is a parameter of the method.
func (m *method) isNamedArgument(word string) bool {
	name, _, ok := strings.Cut(word, "=")
	return ok && m.paramIndex(name) >= 0
}

func (m *method) encodeNamedArguments(words []string) (json.RawMessage, error) {
	given := map[string]json.RawMessage{}
	for _, w := range words {
		name, value, _ := strings.Cut(w, "=")
		i := m.paramIndex(name)
		if i < 0 {
			return nil, fmt.Errorf("%q does not name a parameter of %s: use name=value for all parameters, or for none", w, m.name)
		}
		given[name] = m.encodeArgument(i, value)
	}
	return json.Marshal(given)
}
