package lab

import (
	"context"
	"fmt"
	"io"
	"slices"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/scenario"
)

// namedPayments returns the named payments made so far. Later events can refer to these names to double-spend the
// coins.
func (r *Running) namedPayments() []*scenario.Payment {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.made)
}

// reservePaymentName returns a name such as P1 that no payment has, and that no other call returns.
func (r *Running) reservePaymentName() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, p := range r.made {
		r.lastReserved = max(r.lastReserved, p.Number())
	}
	r.lastReserved++
	return fmt.Sprintf("P%d", r.lastReserved)
}

// undoRejectedPayment undoes a rejected payment: it returns the coin to its purse, and makes the payment's name
// available again.
func (r *Running) undoRejectedPayment(p *scenario.Payment, tx *chain.Tx) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.purses.Refused(p, tx)
	r.made = slices.DeleteFunc(r.made, func(o *scenario.Payment) bool { return o == p })
}

// restorePaymentNames reads the named payments from the history of a continued lab. Older versions let each run use a
// name again; it then refers to the latest payment.
func (r *Running) restorePaymentNames(file io.Reader) {
	r.earlier = map[string]chain.Hash{}
	names := r.Names()
	// Ignore the error: a lab with a damaged history can still run, and only forgets the names after the damage.
	_ = history.Read(file, func(line *history.Record) error {
		from := slices.Index(names, line.From)
		if line.Kind == history.Pay && line.Name != "" && line.ID != nil && from >= 0 {
			r.earlier[line.Name] = *line.ID
			r.made = append(r.made, &scenario.Payment{Name: line.Name, From: from})
		}
		return nil
	})
}

// fetchEarlierPayment gives the purses the transaction of a payment from before the lab was continued, so that its coin
// can be spent again. The history contains only its id. For any other name, it does nothing.
func (r *Running) fetchEarlierPayment(ctx context.Context, name string) error {
	id, found := r.earlier[name]
	if !found {
		return nil
	}
	for i := range r.Nodes {
		if tx, err := r.fetchTx(ctx, i, id); err == nil {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.purses.Remember(name, tx)
			return nil
		}
	}
	return fmt.Errorf("no running node remembers %s, so its coin is unknown: spend the coin of a newer payment", name)
}

func (r *Running) fetchTx(ctx context.Context, node int, id chain.Hash) (*chain.Tx, error) {
	ctx, cancel := context.WithTimeout(ctx, nodePatience)
	defer cancel()
	var raw history.Hex
	if err := r.client(node).Call(ctx, "getrawtransaction", &raw, id); err != nil {
		return nil, err
	}
	return chain.DecodeTx(raw)
}
