package confirmation

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"regexp"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/invoice"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/english"
	"cairn/rpc"
)

// addressPattern matches the addresses of all networks, also mistyped ones, but no id: a prefix, the separator 1, the
// version q, which is not a hex digit, and more.
var addressPattern = regexp.MustCompile(`(?i)^[a-z]+1q`)

// isRecipient reports whether an argument of `cairn wait` is an address or a payment request.
func isRecipient(arg string) bool {
	arg = valuetext.Sanitize(arg)
	return invoice.IsURI(arg) || addressPattern.MatchString(arg)
}

// addressResult is the result of `cairn wait ADDRESS`. It embeds the state of the deciding payment, the one that
// completes the amount. Its confirmations also confirm the earlier ones.
type addressResult struct {
	WaitResult
	Outcome  string        `json:"result"`  // like Result, but pending instead of unseen
	Deciding *chain.Hash   `json:"txid"`    // nil while the payments do not reach the amount
	Address  string        `json:"address"` // for a name, the address that `cairn send` pays
	Name     string        `json:"name,omitempty"`
	Amount   rpc.Amount    `json:"amount,omitempty"` // 0 if any amount suffices
	Payments []rpc.Account `json:"payments"`         // oldest first, up to the deciding one
	Total    rpc.Amount    `json:"total"`            // sum of their gains, which is confirmed only if the result is Agreed
}

// addressWaiter finds the deciding payment again for each query of a Waiter, because payments can be replaced or
// undone.
type addressWaiter struct {
	waiter *Waiter
	result addressResult
	shown  []rpc.Account  // payments of the last query
	reader *paymentReader // nil if rewards count too
}

// recipient is what a wait for an amount watches.
type recipient struct {
	invoice.Request
	name      string // "" if the user gave an address
	isChecked bool   // whether the node has named its network, to which Address belongs

	payee payee // if it is nil, the payments and rewards to Address count
}

func (o *WaitOptions) waitForRecipient(env *cmdutil.Env, args []string, read func(*cmdutil.Env, []string) (recipient, error)) error {
	to, err := read(env, args)
	if err != nil {
		return err
	}
	w, down, err := o.startWaiter(env)
	if err != nil {
		return err
	}
	defer down()
	w.HasAnswered = w.HasAnswered || to.isChecked
	a := &addressWaiter{waiter: w, result: addressResult{Address: to.Address, Name: to.name, Amount: to.Amount, Payments: []rpc.Account{}}}
	if to.payee != nil {
		a.reader = &paymentReader{payee: to.payee, histories: map[string]history{}}
	}
	end, err := w.repeat(env.Context(), a.query)
	if err != nil {
		return cmdutil.Unknown(err)
	}
	r := &a.result
	r.WaitResult = end
	r.NextCommand = o.commandLine(env, cmdutil.ShellQuote(cmp.Or(r.Name, r.Address))+
		valuetext.Unless(r.Amount == 0, " "+r.Amount.Text())+valuetext.Unless(!o.Payments, " --payments"))
	r.Outcome = r.Result
	if r.Result == unseen {
		r.Outcome = pending
	}
	if err := env.Show(r, r.print); err != nil {
		return err
	}
	return r.ExitError()
}

// readAddress parses the arguments ADDRESS and AMOUNT.
func (o *WaitOptions) readAddress(env *cmdutil.Env, args []string) (r recipient, err error) {
	if len(args) > 2 || len(args) == 2 && isRecipient(args[1]) {
		return r, cmdutil.Usagef("give one address or payment request, and at most an AMOUNT after it")
	}
	if r.Request, err = invoice.FromArgs(args); err != nil {
		return r, err
	}
	// A restored or copied wallet may mine to the address of a request, which it does not know to be handed out.
	o.Payments = o.Payments || invoice.IsURI(valuetext.Sanitize(args[0]))
	if o.Payments {
		r.payee = singleAddress(r.Address)
	}
	node, err := env.Target().Dial()
	if err != nil {
		return r, cmdutil.Unknown(err)
	}
	ctx, cancel := context.WithTimeout(env.Context(), nodeclient.NodeTimeout)
	defer cancel()
	p, err := node.Network(ctx)
	if err != nil {
		return r, nil // the wait reports a node that does not answer
	}
	if _, err := p.ParseAddress(r.Address); err != nil {
		return r, cmdutil.Usagef("%w", err)
	}
	r.isChecked = true
	return r, nil
}

// historyPage is the maximum number of confirmed transactions in a result of getaddresshistory.
const historyPage = 1000

func (a *addressWaiter) query(ctx context.Context) (WaitResult, error) {
	node, err := a.waiter.Dial()
	if err != nil {
		return WaitResult{}, err
	}
	if a.reader == nil {
		return a.queryWithRewards(ctx, node)
	}
	received, err := a.reader.read(ctx, node)
	if err != nil {
		return WaitResult{}, err
	}
	next := a.result.withPayments(received)
	state, err := a.judge(ctx, node, &next)
	if err == nil {
		a.result = next
		a.showChanges(received)
	}
	return state, err
}

// queryWithRewards reads the address's history backwards, until the payments so far confirm the amount or there are no
// more.
func (a *addressWaiter) queryWithRewards(ctx context.Context, node *rpc.Client) (WaitResult, error) {
	var received []rpc.Account // newest first
	var last rpc.Account
	for {
		page, err := nodeclient.Call[[]rpc.Account](ctx, node, "getaddresshistory", a.result.Address, historyPage, last.Height, last.Position)
		if err != nil {
			return WaitResult{}, err
		}
		for _, last = range page {
			if gain(last) > 0 {
				received = append(received, last)
			}
		}
		next := a.result.withPayments(received)
		state, err := a.judge(ctx, node, &next)
		if err != nil {
			return WaitResult{}, err
		}
		if state.Result == Agreed || len(page) < historyPage || last.Block == nil {
			a.result = next
			a.showChanges(received)
			return state, nil
		}
	}
}

// withPayments returns a result that counts the oldest of the given payments, as many as the amount needs.
func (r *addressResult) withPayments(newestFirst []rpc.Account) addressResult {
	next := addressResult{Address: r.Address, Name: r.Name, Amount: r.Amount, Payments: []rpc.Account{}}
	for _, p := range slices.Backward(newestFirst) {
		next.Payments = append(next.Payments, p)
		if next.Total += gain(p); next.Total >= next.Amount {
			next.Deciding = &p.Tx
			break
		}
	}
	return next
}

// judge returns the state of the deciding payment.
func (a *addressWaiter) judge(ctx context.Context, node *rpc.Client, r *addressResult) (WaitResult, error) {
	if r.Deciding == nil {
		state := a.waiter.newUnseenResult(ctx, node)
		state.shortfall = r.describeShortfall()
		return state, nil
	}
	a.waiter.ID = *r.Deciding
	state, err := a.waiter.queryNode(ctx, node)
	if err != nil {
		return state, err
	}
	current := state.Result != ruledOut
	if state.Result == Agreed && a.waiter.Depth > 0 {
		current, err = areOnBestChain(ctx, node, r.Payments)
	}
	if !current { // the chain has changed since the history was read
		state.Result, state.Yes = pending, false
		return state, err
	}
	r.alignDepths(DepthOf(state.Depth).N)
	return state, nil
}

// alignDepths derives the payments' confirmations from the depth of the deciding one, which was requested later.
func (r *addressResult) alignDepths(depth int64) {
	deciding := r.Payments[len(r.Payments)-1]
	if depth < 1 || deciding.Height == nil {
		return
	}
	for i, p := range r.Payments {
		if p.Height != nil {
			r.Payments[i].Confirmations = depth + int64(*deciding.Height) - int64(*p.Height)
		}
	}
}

// areOnBestChain checks all payments, because a reorganisation between two calls can mix those of two branches.
func areOnBestChain(ctx context.Context, node *rpc.Client, payments []rpc.Account) (bool, error) {
	for part := range slices.Chunk(payments, rpc.MaxBatch) {
		headers, calls := make([]rpc.Header, len(part)), make([]rpc.BatchCall, len(part))
		for i, p := range part {
			if p.Block == nil {
				return false, nil
			}
			calls[i] = rpc.BatchCall{Method: "getblockheader", Params: []any{p.Block}, Out: &headers[i]}
		}
		if err := nodeclient.CallAll(ctx, node, calls); err != nil {
			return false, err
		}
		if slices.ContainsFunc(headers, func(h rpc.Header) bool { return h.Confirmations < 1 }) {
			return false, nil
		}
	}
	return true, nil
}

// showChanges prints the payments that have disappeared or appeared since the last query.
func (a *addressWaiter) showChanges(received []rpc.Account) {
	if len(a.shown) < historyPage { // otherwise, this query may just have read fewer pages
		a.show("replaced or undone", without(a.shown, received))
	}
	a.show("incoming", without(received, a.shown))
	a.shown = received
}

// fewPayments is the maximum number of payments that are printed at a time.
const fewPayments = 10

func (a *addressWaiter) show(what string, newestFirst []rpc.Account) {
	if n := len(newestFirst) - fewPayments; n > 0 {
		a.waiter.Note(fmt.Sprintf("%s: %s, and then", what, english.Plural(n, "earlier payment", "earlier payments")))
		newestFirst = newestFirst[:fewPayments]
	}
	for _, p := range slices.Backward(newestFirst) {
		a.waiter.Note(fmt.Sprintf("%s: %v CRN in %v%s", what, gain(p).Text(), p.Tx, valuetext.Unless(!isReward(p), " (mining reward)")))
	}
}

func without(list, others []rpc.Account) []rpc.Account {
	listed := map[chain.Hash]bool{}
	for _, p := range others {
		listed[p.Tx] = true
	}
	return slices.DeleteFunc(slices.Clone(list), func(p rpc.Account) bool { return listed[p.Tx] })
}

func (r *addressResult) describeShortfall() string {
	if r.Total == 0 {
		return fmt.Sprintf("no payment to %s has arrived", cmp.Or(r.Name, "the address"))
	}
	return fmt.Sprintf("%v of %v CRN are still missing", (r.Amount - r.Total).Text(), r.Amount.Text())
}

func (r *addressResult) print(out io.Writer) {
	sum := fmt.Sprintf("%v CRN in %s", r.Total.Text(), english.Plural(len(r.Payments), "payment", "payments"))
	switch {
	case r.Result == Agreed:
		r.received = "received " + sum
	case r.Deciding != nil:
		r.received = "incoming: " + sum
	}
	r.WaitResult.Print(out)
}
