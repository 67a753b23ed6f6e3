// The popup menus of nodes and links. Their buttons emit events in the syntax of scenario files.
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { useFocusRecovery, useStore, useWindowEvent } from '../hooks/common'
import { useActionError, type ApplyEvents } from '../hooks/useControls'
import type { Belief } from '../model/beliefs'
import type { Point } from '../model/layout'
import { behaviourOf, faultOf, ownNodes, powerShare, totalPower } from '../model/topology'
import type { Behaviour, Faults, LinkFault, Network, NetworkNode } from '../sources/source'
import { t, tc } from '../text/catalogue'
import { capitalise, formatDuration, formatNumber, formatShare } from '../text/format'
import { ErrorMessage } from './ErrorMessage'
import { NodeName } from './Face'
import { ControlsNote } from './MomentNote'

interface MenuProps {
  label: string
  class: string
  style?: { [name: string]: string | number }
  close: () => void
  children: ComponentChildren
}

/** A popup that takes the focus when it opens. Escape or a click outside closes it. */
function Menu({ label, class: kind, style, close, children }: MenuProps) {
  const box = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => box.current?.focus(), [label]) // before the next key press, which may precede the paint
  useFocusRecovery(box)
  useWindowEvent('pointerdown', (e) => {
    if (!box.current?.contains(e.target as Node) && !(e.target as Element).closest('.net-drawing')) close()
  })
  return (
    <div
      ref={box}
      class={`menu ${kind}`}
      style={style}
      role="dialog"
      aria-label={label}
      tabIndex={-1}
      onKeyDown={(e) => e.key === 'Escape' && (e.stopPropagation(), close())}
    >
      <button class="bare close" aria-label={t('Close')} onClick={close}>
        ×
      </button>
      {children}
    </div>
  )
}

/** A node, with its place in the diagram. */
export interface MenuNode extends Belief, Point {
  peer: string
  stopped: '' | 'stopped' | 'paused'
}

interface NodeMenuProps {
  node: MenuNode
  network: Network
  faults?: Faults
  applyEvents?: ApplyEvents // undefined if the network is read-only
  pay?: () => void
  close: () => void
}

export function NodeMenu({ node, network, faults, applyEvents, pay, close }: NodeMenuProps) {
  const store = useStore()
  const [error, setError] = useActionError(store)
  const { name } = node
  const power = network.nodes.find((n) => n.name === name)?.power
  const share = formatShare(powerShare(network, name, store.actionTime()))
  const behaviour = faults?.behaviours[name] ?? 'honest'
  const skew = faults?.skew_ms[name] ?? 0
  const state = { stopped: t('It does not run.'), paused: t('It stands still.'), '': describeRunning(behaviour, share) }
  const run = (...events: string[]) => void applyEvents?.(...events).then(setError)
  const from = () => {
    store.setViewpoint(store.view.from === node.peer ? '' : node.peer)
    close()
  }
  return (
    <Menu label={name} class="node-menu" close={close}>
      <h2>
        <NodeName face={node.face}>{node.name}</NodeName>{' '}
        {node.tip ? t('at block {height}', { height: node.tip.height }) : ''}
      </h2>
      <p>{state[node.stopped]}</p>
      <ControlsNote />
      <div class="pair">
        {pay && (
          <button class={skew ? '' : 'strong'} disabled={node.stopped !== ''} onClick={pay}>
            {t('Pay from {node}', { node: name })}
          </button>
        )}
        <button aria-pressed={store.view.from !== '' && store.view.from === node.peer} onClick={from}>
          {t('View the chain from {node}', { node: name })}
        </button>
        {applyEvents && share && !node.stopped && (
          <PowerStepper
            share={share}
            atZero={power === 0}
            step={(direction) => run(...powerEvents(network, name, direction))}
          />
        )}
        {applyEvents && (
          <div>
            <h3>{node.stopped ? t('Continue') : t('Interrupt')}</h3>
            <LifecycleButtons node={node} run={run} />
          </div>
        )}
        {applyEvents && skew !== 0 && (
          <button class="strong clock" onClick={() => run(`skew ${name} by 0s`)}>
            {clockLabel(skew)}
          </button>
        )}
      </div>
      {applyEvents && network.behaviours && !node.stopped && (
        <BehaviourPicker network={network} name={name} behaviour={behaviour} run={run} />
      )}
      <ErrorMessage text={error} />
    </Menu>
  )
}

function describeRunning(behaviour: string, share: string): string {
  const kind = behaviour === 'honest' ? t('honest') : t('Byzantine: {behaviour}', { behaviour })
  // Translators: {kind} is "honest" or "Byzantine: …", and {share} is a percentage.
  return share ? t('{kind}, with {share} of the hash power', { kind, share }) : kind
}

function clockLabel(skew: number): string {
  const time = formatDuration(Math.abs(skew))
  return skew > 0 ? t('Correct its clock, {time} ahead', { time }) : t('Correct its clock, {time} behind', { time })
}

function PowerStepper({ share, atZero, step }: { share: string; atZero: boolean; step: (direction: number) => void }) {
  return (
    <div>
      <h3>{t('Hash power')}</h3>
      <div class="step">
        <button aria-label={t('Less hash power')} disabled={atZero} onClick={() => step(-1)}>
          −
        </button>
        <b role="status">{share}</b>
        <button aria-label={t('More hash power')} onClick={() => step(1)}>
          +
        </button>
      </div>
    </div>
  )
}

/**
 * Returns the events that raise (`direction` 1) or lower (-1) a node's hash power by a tenth of the total. Powers are
 * relative integers, so a small total is first scaled to 100.
 */
function powerEvents(network: Network, name: string, direction: number): string[] {
  const nodes = ownNodes(network)
  const all = totalPower(nodes) || 1
  const fine = nodes.map((n) => ({
    name: n.name,
    power: all < 50 ? Math.round(((n.power ?? 0) * 100) / all) : (n.power ?? 0),
  }))
  const whole = fine.reduce((sum, n) => sum + n.power, 0)
  const spread = all < 50 ? fine.filter((n) => n.name !== name).map((n) => `power ${n.name} ${n.power}`) : []
  const own = fine.find((n) => n.name === name)!.power
  const step = Math.max(1, Math.round(whole / 10))
  return [...spread, `power ${name} ${Math.max(0, own + direction * step)}`]
}

function LifecycleButtons({ node: { name, stopped }, run }: { node: MenuNode; run: (event: string) => void }) {
  const row = useRef<HTMLDivElement>(null)
  useFocusRecovery(row)
  // Not a nested component, which would be remounted on every render, and would lose the focus and slow clicks.
  const button = (action: string, label: string, title?: string) => (
    <button key={action} onClick={() => run(`${action} ${name}`)} title={title}>
      {label}
    </button>
  )
  return (
    <div class="three" ref={row}>
      {stopped === 'paused' && button('resume', t('Resume'))}
      {stopped === 'stopped' && button('start', tc('node', 'Start'))}
      {!stopped && [
        button('pause', t('Pause'), t('It stands still, and continues later')),
        button('stop', t('Stop'), t('It says goodbye and ends')),
        button('kill', t('Kill'), t('As in a power failure')),
      ]}
    </div>
  )
}

const honest: Behaviour = { name: 'honest', victim: false, does: 'follows the rules', needs: '' }

interface BehaviourPickerProps {
  network: Network
  name: string
  behaviour: string
  run: (event: string) => void
}

function BehaviourPicker({ network, name, behaviour, run }: BehaviourPickerProps) {
  const [victimOf, setVictimOf] = useState('') // the chosen behaviour, while the user picks a victim
  const [open, setOpen] = useState(false) // the list is collapsible on narrow screens
  const group = useRef<HTMLDivElement>(null)
  const [kind, victim] = behaviourOf(network, name, behaviour)
  const { timeline } = useStore()
  const votes = timeline.peers.some((p) => p.finality.at(-1)?.status.validators.includes(name))
  // Mining strategies cannot be entered in a menu, so that behaviour is listed only while it is active.
  const offered = (b: Behaviour) => !b.strategy && (votes || b.name !== 'double-voting')
  const list = [honest, ...(network.behaviours ?? []).filter((b) => offered(b) || b.name === kind)]
  const others = network.nodes.filter((n) => n.name !== name && !n.via)
  const choose = (b: Behaviour) => {
    if (b.strategy) return
    if (b.victim) return setVictimOf(b.name)
    setVictimOf('')
    run(`turn ${name} ${b.name}`)
  }
  const pick = (whom: string) => {
    run(`turn ${name} ${victimOf} ${whom}`)
    // Move the focus, because the victim buttons are about to be removed.
    group.current?.querySelector<HTMLElement>(`[data-is='${victimOf}']`)?.focus()
    setVictimOf('')
  }
  return (
    <>
      <button class="fold" aria-expanded={open} onClick={() => setOpen(!open)}>
        {t('Behaviour')} <span>{behaviour} ›</span>
      </button>
      <h3 id="behaviour">{t('Behaviour')}</h3>
      <div
        ref={group}
        class={open ? 'behaviours open' : 'behaviours'}
        role="radiogroup"
        aria-labelledby="behaviour"
        onKeyDown={onArrowKey}
      >
        {list.map((b) => (
          <button
            key={b.name}
            data-is={b.name}
            role="radio"
            aria-checked={b.name === kind}
            tabIndex={b.name === kind ? 0 : -1}
            title={b.needs && `It needs ${b.needs}.`}
            onClick={() => choose(b)}
          >
            <i aria-hidden="true" />
            <span>
              {b.name}
              {b.victim && (b.name === kind ? ` ${victim}` : ' …')}
            </span>
            <small>{b.does}</small>
          </button>
        ))}
      </div>
      {victimOf && <VictimPicker behaviour={victimOf} nodes={others} pick={pick} />}
    </>
  )
}

function VictimPicker({
  behaviour,
  nodes,
  pick,
}: {
  behaviour: string
  nodes: NetworkNode[]
  pick: (name: string) => void
}) {
  return (
    <p class="victims">
      <span>{capitalise(behaviour)} whom?</span>{' '}
      {nodes.map((o) => (
        <button key={o.name} onClick={() => pick(o.name)}>
          {o.name}
        </button>
      ))}
    </p>
  )
}

/** Moves the focus between the buttons of a radio group. */
function onArrowKey(e: KeyboardEvent): void {
  const step = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 }[e.key]
  if (!step) return
  e.preventDefault()
  const radios = [...(e.currentTarget as Element).querySelectorAll<HTMLElement>('[role=radio]')]
  radios[(radios.indexOf(e.target as HTMLElement) + step + radios.length) % radios.length]?.focus()
}

interface LinkMenuProps {
  ends: [MenuNode, MenuNode]
  faults: Faults
  applyEvents: ApplyEvents
  close: () => void
}

type Direction = 'both' | 'there' | 'back'

const delays = [100, 500, 2000] // in ms
const lossRates = [10, 30, 60] // in percent

export function LinkMenu({ ends: [a, b], faults, applyEvents, close }: LinkMenuProps) {
  const [direction, setDirection] = useState<Direction>('both')
  const [error, setError] = useActionError(useStore())
  const shown = [faultOf(faults, a.name, b.name), faultOf(faults, b.name, a.name)]
  const eventsFor = (state: LinkFault[]) => linkEvents(a.name, b.name, state)
  // The last choice, until the source reports it. A further choice must add to it, and not to the outdated `shown`.
  const requested = useRef<LinkFault[] | undefined>(undefined)
  if (requested.current && eventsFor(requested.current).join() === eventsFor(shown).join())
    requested.current = undefined
  const isChosen = (i: number) => direction !== (i === 0 ? 'back' : 'there')
  const chosen = shown.filter((_, i) => isChosen(i))
  const change = (to: Partial<LinkFault>) => {
    requested.current = (requested.current ?? shown).map((f, i) => (isChosen(i) ? { ...f, cut: false, ...to } : f))
    void applyEvents(...eventsFor(requested.current)).then((failure) => {
      if (failure) requested.current = undefined
      setError(failure)
    })
  }
  const labels: { [w in Direction]: string } = {
    both: t('both directions'),
    there: t('only from {from} to {to}', { from: a.name, to: b.name }),
    back: t('only from {from} to {to}', { from: b.name, to: a.name }),
  }
  return (
    <Menu
      label={t('Link between {one} and {other}', { one: a.name, other: b.name })}
      class="link-menu at"
      style={{ '--x': (a.x + b.x) / 2, '--y': (a.y + b.y) / 2 }}
      close={close}
    >
      <h2>
        <NodeName face={a.face}>{a.name}</NodeName>
        <button
          class="bare way"
          aria-label={t('Direction: {direction}', { direction: labels[direction] })}
          title={t('Now: {direction}. A click changes it.', { direction: labels[direction] })}
          onClick={() => setDirection(direction === 'both' ? 'there' : direction === 'there' ? 'back' : 'both')}
        >
          {{ both: '⇄', there: '→', back: '←' }[direction]}
        </button>
        <NodeName face={b.face}>{b.name}</NodeName>
      </h2>
      <ControlsNote />
      <FaultButtons chosen={chosen} change={change} />
      <ErrorMessage text={error} />
    </Menu>
  )
}

/** The buttons that cut, heal or degrade the chosen directions of a link. */
function FaultButtons({ chosen, change }: { chosen: LinkFault[]; change: (to: Partial<LinkFault>) => void }) {
  const all = (fits: (f: LinkFault) => boolean) => chosen.every(fits)
  const healthy = all((f) => !f.cut && !f.slow_ms && !f.lost_percent)
  return (
    <div class="lines">
      <span />
      <button
        class={healthy || !all((f) => f.cut) ? 'half strong' : 'half'}
        aria-pressed={all((f) => f.cut)}
        onClick={() => change({ cut: true })}
      >
        {tc('link', 'Cut')}
      </button>
      <button
        class={all((f) => f.cut) ? 'half strong' : 'half'}
        disabled={healthy}
        onClick={() => change({ cut: false, slow_ms: 0, lost_percent: 0 })}
      >
        {t('Heal')}
      </button>
      <span>{t('Slow')}</span>
      {delays.map((ms) => (
        <button
          key={ms}
          aria-pressed={all((f) => !f.cut && f.slow_ms === ms)}
          aria-label={t('{time} slower', { time: `${formatNumber(ms / 1000)} s` })}
          onClick={() => change({ slow_ms: ms })}
        >
          {formatNumber(ms / 1000)} s
        </button>
      ))}
      <span>{t('Lossy')}</span>
      {lossRates.map((p) => (
        <button
          key={p}
          aria-pressed={all((f) => !f.cut && f.lost_percent === p)}
          aria-label={t('{percent} % of the messages lost', { percent: p })}
          onClick={() => change({ lost_percent: p })}
        >
          {p} %
        </button>
      ))}
    </div>
  )
}

/** Returns the events that set a link's faults to `faults`. It heals the link first, because delays would add up. */
function linkEvents(a: string, b: string, faults: LinkFault[]): string[] {
  if (faults.every((f) => f.cut)) return [`cut ${a} | ${b}`]
  const each = faults.flatMap((f) => [
    f.cut && `cut ${f.from} > ${f.to}`,
    !f.cut && f.slow_ms > 0 && `slow ${f.from} > ${f.to} by ${f.slow_ms}ms`,
    !f.cut && f.lost_percent > 0 && `lose ${f.lost_percent}% ${f.from} > ${f.to}`,
  ])
  return [`heal ${a} | ${b}`, ...each.filter((e) => e !== false)]
}
