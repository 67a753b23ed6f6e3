package walletview

import (
	"context"
	"math"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/rpc"
)

// confirmedSpender returns the confirmed transaction that spends the same coin as an input, or nil if there is none.
// The node's work for a search grows with the history of the coin's owner, so the cache keeps the result of a long one.
func (l *Ledger) confirmedSpender(in chain.Input) (*chain.Hash, error) {
	var cached []chain.Hash
	for _, r := range l.view.rivals {
		if r.coin == in.Prev {
			cached = append(cached, r.id)
		}
	}
	if err := l.fetchTxsOnce(cached...); err != nil {
		return nil, err
	}
	scan := l.scans[in.Owner]
	if scan == nil {
		scan = &spenderScan{address: l.view.Params.FormatAddress(in.Owner), below: rpc.Place{Height: math.MaxInt64}}
		l.scans[in.Owner] = scan
	}
	by, err := l.searchSpender(in.Prev, scan)
	if by != nil && scan.pages > 1 && !slices.Contains(cached, *by) {
		l.view.rivals = append(l.view.rivals, rival{id: *by, coin: in.Prev})
	}
	return by, err
}

// A rival is a transaction that once spent a coin on the best chain. Only the node can say whether it still does.
type rival struct {
	id   chain.Hash
	coin chain.OutPoint
}

// searchSpender continues a scan until the Ledger has fetched the confirmed spender of a coin.
func (l *Ledger) searchSpender(coin chain.OutPoint, scan *spenderScan) (*chain.Hash, error) {
	for {
		if by, ok := l.spends[coin]; ok {
			return &by, nil
		}
		page, err := scan.nextPage(l.ctx, l.view.Node)
		if err != nil || len(page) == 0 {
			return nil, err
		}
		var ids []chain.Hash
		for _, item := range page {
			if item.Spent > 0 && l.Confirmations(item.Tx) < 1 {
				delete(l.fetched, item.Tx) // it may have been confirmed since it was requested
				ids = append(ids, item.Tx)
			}
		}
		if err := l.fetchTxsOnce(ids...); err != nil {
			return nil, err
		}
	}
}

// scanPage is the number of transactions that a spenderScan returns at a time.
const scanPage = 20

// A spenderScan reads the confirmed transactions of an address, newest first. Most rivals are on the first page. After
// that, it skips a miner's rewards by reading the payments of the address's summary. Beyond those, it continues with
// the payments in the history.
type spenderScan struct {
	address  string
	pages    int           // number of pages so far
	below    rpc.Place     // place of the last transaction so far
	payments []rpc.Account // the rest of the summary
}

// nextPage returns an empty page at the end of the history.
func (s *spenderScan) nextPage(ctx context.Context, node *rpc.Client) (page []rpc.Account, err error) {
	if s.pages == 1 {
		summary, err := nodeclient.Call[rpc.AddressSummary](ctx, node, "getaddresssummary", s.address)
		if err != nil && !nodeclient.IsRefusal(err) { // the node refuses a summary with too many coins
			return nil, err
		}
		s.payments = slices.DeleteFunc(summary.Payments, s.hasPassed)
	}
	s.pages++
	switch {
	case len(s.payments) > 0:
		page = s.payments[:min(scanPage, len(s.payments))]
		s.payments = s.payments[len(page):]
	case s.pages > 1:
		page, err = nodeclient.FetchPaymentPage(ctx, node, s.address, scanPage, s.below)
	default:
		page, err = nodeclient.Call[[]rpc.Account](ctx, node, "getaddresshistory", s.address, scanPage, s.below.Height, s.below.Position)
	}
	if err != nil || len(page) == 0 || s.hasPassed(page[len(page)-1]) {
		return nil, err
	}
	s.below = placeOf(page[len(page)-1])
	return page, nil
}

func (s *spenderScan) hasPassed(item rpc.Account) bool {
	return comparePlaces(placeOf(item), s.below) >= 0
}
