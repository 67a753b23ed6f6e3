package netsync

import (
	"cairn/chain"
	"cairn/node"
)

// SubmitBlock passes a locally mined block to the player, which checks it like a block from a peer. If the player
// accepts the block, SubmitBlock publishes it.
func (m *Machine) SubmitBlock(now chain.Time, b chain.CheckedBlock) (out node.Outcome, actions []Action, err error) {
	actions, err = m.Run(now, Step{func(now chain.Time) {
		out = m.callPlayer(now, func(p node.Behaviour) (node.Outcome, error) { return p.Block(now, node.Self, b) })
		if out.Disposition == node.Accept && !out.Quiet {
			m.addAction(m.newPublishAction(b.Announce()))
		}
	}})
	return out, actions, err
}

// SubmitTx passes a transaction from the local user to the player. If the transaction is then in the mempool,
// SubmitTx publishes it.
func (m *Machine) SubmitTx(now chain.Time, tx chain.CheckedTx) (out node.Outcome, actions []Action, err error) {
	actions, err = m.Run(now, Step{func(now chain.Time) {
		out = m.passTx(now, node.Self, tx)
		if !out.Quiet && (out.Disposition == node.Accept || m.node.Mempool().Has(tx.ID())) {
			m.addAction(PublishTx{tx.Tx()})
		}
	}})
	return out, actions, err
}
