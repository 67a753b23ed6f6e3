// The home page of a lab or simulation: the latest event, the network diagram, the payments and the fork tree.
import { useContext } from 'preact/hooks'
import { ActionBar, canCutInTwo, cutInTwo } from '../components/ActionBar'
import { Balances } from '../components/Balances'
import { DepthChart } from '../components/DepthChart'
import { LinkMenu, NodeMenu, type MenuNode } from '../components/menus'
import { MiningRevenue } from '../components/MiningRevenue'
import { NarrationHeader } from '../components/NarrationHeader'
import { NetworkArea } from '../components/NetworkArea'
import { NetworkDiagram } from '../components/NetworkDiagram'
import { PaymentList } from '../components/PaymentList'
import { wavesOf } from '../components/Propagation'
import { ScenarioProgress } from '../components/ScenarioProgress'
import { TimePanel } from '../components/TimePanel'
import { Votes } from '../components/Votes'
import { StoreContext, useNarrow, usePendingRequests, useStore } from '../hooks/common'
import { useControls, type Controls, type PendingPayment } from '../hooks/useControls'
import { useNextFrame, useReplayTime, type Replay } from '../hooks/useReplay'
import { useScopedState } from '../hooks/useScopedState'
import { useShortcuts } from '../hooks/useShortcuts'
import { ExercisePanel } from '../lesson/ExerciseCard'
import type { Beliefs } from '../model/beliefs'
import { followPayment } from '../model/follow'
import { ringLayout, type Layout } from '../model/layout'
import { markedPayments, paymentText, pickedPayment } from '../model/payments'
import { currentBeliefs } from '../model/storeMoment'
import { faultsAt, partitionPeriods, isGuest, sidesOf } from '../model/topology'
import type { Network } from '../sources/source'
import { t } from '../text/catalogue'
import { narrate, type Narration } from '../text/narration'

const fewNodes = 6 // the diagram of so many nodes leaves room for a wide panel

export function PlayPage() {
  const store = useStore()
  const network = store.source.network! // a prop could still be that of the previous scenario
  const controls = useControls(store, network)
  const { faults, applyEvents, selected, paying } = controls
  const [replay, setReplay] = useScopedState<Replay>(() => store.restarts)
  const { timeline, source } = store
  usePendingRequests(store)
  const replayBlock = (block: string) => {
    const hops = source.hops?.(block) ?? []
    if (hops.length) setReplay({ height: timeline.byID.get(block)?.height ?? 0, hops, began: performance.now() })
  }
  const beliefs = currentBeliefs(store)
  const narration = narrate(store, network)
  useShortcuts({
    s: () => controls.canPay && controls.startPayment(),
    x: () => canCutInTwo(network, faults) && controls.run(cutInTwo(network)),
    h: () => applyEvents && controls.run('heal'),
    w: () => narration.action?.kind === 'travel' && replayBlock(narration.action.block),
    Escape: () => (selected ? controls.closeMenu() : controls.cancelPayment()),
  })
  return (
    <div class={network.nodes.length <= fewNodes ? 'play few-nodes' : 'play'}>
      <NarrationHeader
        narration={paying ? paymentPrompt(paying) : narration}
        run={controls.run}
        replay={replay}
        replayBlock={source.hops ? replayBlock : undefined}
      />
      <NetworkPanel {...{ network, controls, beliefs, replay }} endReplay={() => setReplay(undefined)} />
      <Votes beliefs={beliefs} />
      <SidePanel network={network} controls={controls} beliefs={beliefs} />
      <TimePanel
        beliefs={beliefs}
        partitions={partitionPeriods(network)}
        markedPayments={markedPayments(store)}
        named={narration.heights}
      />
    </div>
  )
}

interface PanelProps {
  network: Network
  controls: Controls
  beliefs: Beliefs
}

interface DiagramProps extends PanelProps {
  replay?: Replay
  endReplay: () => void
}

/** The network diagram. While a block travels slowly enough to be seen, it is drawn again with every frame. */
function Diagram({ controls, replay, endReplay, beliefs: latest, layout }: DiagramProps & { layout: Layout }) {
  const store = useContext(StoreContext)! // PlayPage already renders again when the store changes
  const { source, view } = store
  const now = useReplayTime(store, replay, endReplay)
  const beliefs = replay ? currentBeliefs(store, now) : { ...latest, moment: { ...latest.moment, now } }
  const speed = view.at === 'live' ? (source.time?.speed ?? 0) : view.playing
  const flying = () => wavesOf(beliefs).some((w) => w.hops.some((h) => h.arrives > now))
  useNextFrame(!!replay || (speed > 0 && speed <= 1 && flying()))
  return (
    <NetworkDiagram
      beliefs={beliefs}
      layout={layout}
      you={controls.paying?.from}
      viewpoint={view.from && store.viewpoint()?.name}
      picked={controls.selected}
      choose={controls.select}
    />
  )
}

/** The network diagram with its buttons, and the menu of the selected node or link. */
function NetworkPanel(props: DiagramProps) {
  const { network, controls, beliefs } = props
  const { faults, applyEvents, closeMenu } = controls
  const store = useContext(StoreContext)!
  const picked = pickedPayment(store)
  const layout = ringLayout(beliefs.nodes.length, useNarrow() || !!picked)
  const chart = picked && <DepthChart id={picked} beliefs={beliefs} close={() => store.pick(picked)} />
  const names = !controls.selected
    ? []
    : 'link' in controls.selected
      ? controls.selected.link
      : [controls.selected.node]
  // A guest may leave while its menu is open.
  const selected = names.every((name) => network.nodes.some((n) => n.name === name)) ? controls.selected : undefined
  const applyToSelected = names.some((name) => isGuest(network, name)) ? undefined : applyEvents
  const node = (name: string): MenuNode => {
    const i = network.nodes.findIndex((n) => n.name === name)
    const shown = store.actionTime() === store.view.at ? beliefs : currentBeliefs(store, store.actionTime())
    const { stopped } = shown.moment.nodes[i]
    return {
      ...layout.places[i],
      ...shown.nodes[i],
      peer: network.nodes[i].peer,
      stopped: stopped === 'stopped' || stopped === 'paused' ? stopped : '',
    }
  }
  return (
    <>
      <NetworkArea layout={layout} chart={chart}>
        <Diagram {...props} layout={layout} />
        {applyEvents && <ActionBar network={network} controls={controls} />}
        {selected && 'link' in selected && applyToSelected && faults && (
          <LinkMenu
            key={selected.link.join()}
            ends={selected.link.map(node) as [MenuNode, MenuNode]}
            faults={faults}
            applyEvents={applyToSelected}
            close={closeMenu}
          />
        )}
      </NetworkArea>
      {selected && 'node' in selected && (
        <NodeMenu
          key={selected.node}
          node={node(selected.node)}
          network={network}
          faults={faults}
          applyEvents={applyToSelected}
          pay={applyToSelected && controls.canPay ? () => controls.startPayment(selected.node) : undefined}
          close={closeMenu}
        />
      )}
    </>
  )
}

/** The exercise and the scenario, above the list of payments. */
function SidePanel({ network, beliefs, controls: { canPay, applyUnrestricted, startPayment } }: PanelProps) {
  const store = useStore()
  const { timeline } = store
  const peers = timeline.nodes()
  const faults = faultsAt(network, store.view.at)
  const sides = faults ? sidesOf(network, faults) : []
  return (
    <PaymentList
      peers={peers}
      beliefs={beliefs}
      selected={pickedPayment(store)}
      followed={followPayment(store)}
      sides={sides.map((s) => s.flatMap((i) => peers.find((p) => p.id === network.nodes[i].peer) ?? []))}
      respend={canPay ? (id) => startPayment(paymentText(timeline, id).from, id) : undefined}
    >
      {(cramped) => (
        <>
          {applyUnrestricted && <ExercisePanel network={network} applyEvents={applyUnrestricted} />}
          {network.scenario && <ScenarioProgress scenario={network.scenario} folded={cramped} />}
          {!network.scenario && <MiningRevenue network={network} faults={faults} />}
          <Balances beliefs={beliefs} folded={!!network.scenario} />
        </>
      )}
    </PaymentList>
  )
}

const paymentPrompt = ({ from, again }: PendingPayment): Narration => ({
  text: again
    ? t('Whom does {from} pay with the same coin? Click a node.', { from })
    : t('Whom does {from} pay? Click a node.', { from }),
  detail: again
    ? t('Only one of the two payments can last.')
    : t('A payment takes two clicks: who pays, and who is paid.'),
  severity: 'calm',
})
