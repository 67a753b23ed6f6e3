// The home page of a single node: the play page without its controls, with what the node knows of its peers.
import { Balances } from '../components/Balances'
import { DepthChart } from '../components/DepthChart'
import { NarrationHeader } from '../components/NarrationHeader'
import { NetworkArea } from '../components/NetworkArea'
import { NetworkDiagram } from '../components/NetworkDiagram'
import { PaymentList } from '../components/PaymentList'
import { TimePanel } from '../components/TimePanel'
import { Votes } from '../components/Votes'
import { useNarrow, usePendingRequests, useStore } from '../hooks/common'
import { faceOf } from '../model/beliefs'
import { followPayment } from '../model/follow'
import { starLayout } from '../model/layout'
import { markedPayments, pickedPayment } from '../model/payments'
import { currentBeliefs } from '../model/storeMoment'
import { narrate } from '../text/narration'

export function NodePage() {
  const store = useStore()
  const narrow = useNarrow()
  usePendingRequests(store)
  const [self, peers] = [store.timeline.peers.at(0), store.timeline.shownNodes()]
  const beliefs = currentBeliefs(store)
  const narration = narrate(store)
  const followed = followPayment(store)
  const selected = pickedPayment(store) || followed
  const layout = starLayout(beliefs.nodes.length, peers.indexOf(self!), narrow || !!selected)
  const heard = peers.filter((p) => faceOf(beliefs, p.name) !== 'silent')
  const sides = [heard, peers.filter((p) => !heard.includes(p))].filter((side) => side.length > 0)
  return (
    <div class="play read-only">
      <NarrationHeader narration={narration} />
      <NetworkArea layout={layout} chart={selected && <DepthChart id={selected} beliefs={beliefs} />}>
        <NetworkDiagram beliefs={beliefs} layout={layout} you={self?.name} />
      </NetworkArea>
      <Votes beliefs={beliefs} />
      <PaymentList {...{ peers, beliefs, sides, selected, followed }}>
        {() => <Balances beliefs={beliefs} />}
      </PaymentList>
      <TimePanel beliefs={beliefs} partitions={[]} markedPayments={markedPayments(store)} named={narration.heights} />
    </div>
  )
}
