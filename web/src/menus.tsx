// The menus of a node and of a link. Their events are the words of scenario files.
import type { ComponentChildren } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { useKeptFocus, useStore } from './hooks'
import type { Spot } from './network'
import { conduct, faultOf } from './scene'
import type { Behaviour, Faults, LinkFault, Network } from './source'
import { group, span } from './words'

/** Makes events happen, and returns what refuses them, in its words. */
export type Act = (...events: string[]) => Promise<string>

interface MenuProps {
  label: string
  class: string
  style?: { [name: string]: string | number }
  close: () => void
  children: ComponentChildren
}

/** A menu takes the focus. Escape and a click elsewhere close it. */
function Menu({ label, class: kind, style, close, children }: MenuProps) {
  const box = useRef<HTMLDivElement>(null)
  useEffect(() => {
    box.current?.focus()
    const outside = (e: PointerEvent) => {
      if (!box.current?.contains(e.target as Node) && !(e.target as Element).closest('.net-drawing')) close()
    }
    addEventListener('pointerdown', outside)
    return () => removeEventListener('pointerdown', outside)
  }, [label])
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
      <button class="bare close" aria-label="Close" onClick={close}>
        ×
      </button>
      {children}
    </div>
  )
}

const Who = ({ spot }: { spot: Spot }) => <span class={`who n${spot.number % 8}`}>{spot.name}</span>

interface NodeMenuProps {
  spot: Spot
  network: Network
  faults?: Faults
  act?: Act // none: the network is read-only
  pay: () => void
  close: () => void
}

export function NodeMenu({ spot, network, faults, act, pay, close }: NodeMenuProps) {
  const store = useStore()
  const [trouble, setTrouble] = useState('')
  const { name } = spot
  const all = network.nodes.reduce((sum, n) => sum + (n.power ?? 0), 0)
  const power = network.nodes.find((n) => n.name === name)?.power
  const share = power === undefined || all === 0 ? '' : `${Math.round((100 * power) / all)} %`
  const is = faults?.behaviours[name] ?? 'honest'
  const skew = faults?.skew_ms[name] ?? 0
  const state =
    spot.stopped === 'stopped'
      ? 'It does not run.'
      : spot.stopped === 'paused'
        ? 'It stands still.'
        : `${is === 'honest' ? 'honest' : `Byzantine: ${is}`}${share && `, with ${share} of the hash power`}`
  const run = (...events: string[]) => void act?.(...events).then(setTrouble)
  const from = () => {
    store.lookFrom(store.view.from === spot.peer?.id ? '' : (spot.peer?.id ?? ''))
    close()
  }
  return (
    <Menu label={name} class="node-menu" close={close}>
      <h2>
        <Who spot={spot} /> {spot.tip ? `at block ${group(spot.tip.height)}` : ''}
      </h2>
      <p>{state}</p>
      <div class="pair">
        {act && (
          <button class={skew ? '' : 'strong'} disabled={spot.stopped !== ''} onClick={pay}>
            Pay from {name}
          </button>
        )}
        <button aria-pressed={store.view.from !== '' && store.view.from === spot.peer?.id} onClick={from}>
          View the chain from {name}
        </button>
        {act && share && (
          <div>
            <h3>Hash power</h3>
            <div class="step">
              <button
                aria-label="Less hash power"
                disabled={power === 0}
                onClick={() => run(...powered(network, name, -1))}
              >
                −
              </button>
              <b role="status">{share}</b>
              <button aria-label="More hash power" onClick={() => run(...powered(network, name, 1))}>
                +
              </button>
            </div>
          </div>
        )}
        {act && (
          <div>
            <h3>{spot.stopped ? 'Continue' : 'Interrupt'}</h3>
            <Life spot={spot} run={run} />
          </div>
        )}
        {act && skew !== 0 && (
          <button class="strong clock" aria-label={`skew ${name} by 0s`} onClick={() => run(`skew ${name} by 0s`)}>
            Correct its clock, {span(Math.abs(skew))} {skew > 0 ? 'ahead' : 'behind'}
          </button>
        )}
      </div>
      {act && network.behaviours && !spot.stopped && <Behaviours network={network} name={name} is={is} run={run} />}
      <p class="refused" role="alert">
        {trouble}
      </p>
    </Menu>
  )
}

/** Powers are relative numbers. So that small steps are possible, they are spread over a hundred first. */
function powered(network: Network, name: string, way: number): string[] {
  const all = network.nodes.reduce((sum, n) => sum + (n.power ?? 0), 0) || 1
  const fine = network.nodes.map((n) => ({
    name: n.name,
    power: all < 50 ? Math.round(((n.power ?? 0) * 100) / all) : (n.power ?? 0),
  }))
  const whole = fine.reduce((sum, n) => sum + n.power, 0)
  const spread = all < 50 ? fine.filter((n) => n.name !== name).map((n) => `power ${n.name} ${n.power}`) : []
  const own = fine.find((n) => n.name === name)!.power
  const step = Math.max(1, Math.round(whole / 10))
  return [...spread, `power ${name} ${Math.max(0, own + way * step)}`]
}

/** Do is defined outside of what uses it: its button keeps the focus, and clicks that last longer than a drawing. */
const Do = ({
  event,
  run,
  title,
  children,
}: {
  event: string
  run: (event: string) => void
  title?: string
  children: string
}) => (
  <button onClick={() => run(event)} title={title} aria-label={event}>
    {children}
  </button>
)

function Life({ spot: { name, stopped }, run }: { spot: Spot; run: (event: string) => void }) {
  const row = useRef<HTMLDivElement>(null)
  useKeptFocus(row)
  return (
    <div class="three" ref={row}>
      {stopped === 'paused' ? (
        <Do key="resume" event={`resume ${name}`} run={run}>
          Resume
        </Do>
      ) : stopped ? (
        <Do key="start" event={`start ${name}`} run={run}>
          Start
        </Do>
      ) : (
        <>
          <Do key="pause" event={`pause ${name}`} run={run} title="It stands still, and continues later">
            Pause
          </Do>
          <Do key="stop" event={`stop ${name}`} run={run} title="It says goodbye and ends">
            Stop
          </Do>
          <Do key="kill" event={`kill ${name}`} run={run} title="As in a power failure">
            Kill
          </Do>
        </>
      )}
    </div>
  )
}

const honest: Behaviour = { name: 'honest', victim: false, does: 'follows the rules', needs: '' }

function Behaviours({
  network,
  name,
  is,
  run,
}: {
  network: Network
  name: string
  is: string
  run: (event: string) => void
}) {
  const [victimOf, setVictimOf] = useState('') // the behaviour that waits for its victim
  const [open, setOpen] = useState(false) // on a phone
  const group = useRef<HTMLDivElement>(null)
  const [kind, victim] = conduct(network, name, is)
  const list = [honest, ...(network.behaviours ?? []).filter((b) => !b.strategy || b.name === kind)] // a strategy is too long for a menu
  const others = network.nodes.filter((n) => n.name !== name)
  const choose = (b: Behaviour) => {
    if (b.strategy) return
    if (b.victim) return setVictimOf(b.name)
    setVictimOf('')
    run(`turn ${name} ${b.name}`)
  }
  const pick = (whom: string) => {
    run(`turn ${name} ${victimOf} ${whom}`)
    group.current?.querySelector<HTMLElement>(`[data-is='${victimOf}']`)?.focus() // the button that was pressed disappears
    setVictimOf('')
  }
  const turn = (e: KeyboardEvent) => {
    const step = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 }[e.key]
    if (!step) return
    e.preventDefault()
    const radios = [...(e.currentTarget as Element).querySelectorAll<HTMLElement>('[role=radio]')]
    radios[(radios.indexOf(e.target as HTMLElement) + step + radios.length) % radios.length]?.focus()
  }
  return (
    <>
      <button class="fold" aria-expanded={open} onClick={() => setOpen(!open)}>
        Behaviour <span>{is} ›</span>
      </button>
      <h3 id="behaviour">Behaviour</h3>
      <div
        ref={group}
        class={open ? 'behaviours open' : 'behaviours'}
        role="radiogroup"
        aria-labelledby="behaviour"
        onKeyDown={turn}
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
      {victimOf && (
        <p class="victims">
          <span>{victimOf[0].toUpperCase() + victimOf.slice(1)} whom?</span>{' '}
          {others.map((o) => (
            <button key={o.name} onClick={() => pick(o.name)}>
              {o.name}
            </button>
          ))}
        </p>
      )}
    </>
  )
}

interface LinkMenuProps {
  ends: [Spot, Spot]
  faults: Faults
  act: Act
  close: () => void
}

type Way = 'both' | 'there' | 'back'

const slower = [100, 500, 2000] // ms
const lossy = [10, 30, 60] // percent

export function LinkMenu({ ends: [a, b], faults, act, close }: LinkMenuProps) {
  const [way, setWay] = useState<Way>('both')
  const [trouble, setTrouble] = useState('')
  const there = faultOf(faults, a.name, b.name)
  const back = faultOf(faults, b.name, a.name)
  const chosen = way === 'both' ? [there, back] : way === 'there' ? [there] : [back]
  const all = (fits: (f: LinkFault) => boolean) => chosen.every(fits)
  const change = (to: Partial<LinkFault>) => {
    const next = [there, back].map((f) => (chosen.includes(f) ? { ...f, cut: false, ...to } : f))
    void act(...restated(a.name, b.name, next)).then(setTrouble)
  }
  const words: { [w in Way]: string } = {
    both: 'both directions',
    there: `only from ${a.name} to ${b.name}`,
    back: `only from ${b.name} to ${a.name}`,
  }
  const sound = all((f) => !f.cut && !f.slow_ms && !f.lost_percent)
  return (
    <Menu
      label={`Link between ${a.name} and ${b.name}`}
      class="link-menu at"
      style={{ '--x': (a.x + b.x) / 2, '--y': (a.y + b.y) / 2 }}
      close={close}
    >
      <h2>
        <Who spot={a} />
        <button
          class="bare way"
          aria-label={`Direction: ${words[way]}`}
          title={`Now: ${words[way]}. A click changes it.`}
          onClick={() => setWay(way === 'both' ? 'there' : way === 'there' ? 'back' : 'both')}
        >
          {{ both: '⇄', there: '→', back: '←' }[way]}
        </button>
        <Who spot={b} />
      </h2>
      <div class="lines">
        <span />
        <button
          class={sound || !all((f) => f.cut) ? 'half strong' : 'half'}
          aria-pressed={all((f) => f.cut)}
          onClick={() => change({ cut: true })}
        >
          Cut
        </button>
        <button
          class={all((f) => f.cut) ? 'half strong' : 'half'}
          disabled={sound}
          onClick={() => change({ cut: false, slow_ms: 0, lost_percent: 0 })}
        >
          Heal
        </button>
        <span>Slow</span>
        {slower.map((ms) => (
          <button
            key={ms}
            aria-pressed={all((f) => !f.cut && f.slow_ms === ms)}
            aria-label={`${ms / 1000} s slower`}
            onClick={() => change({ slow_ms: ms })}
          >
            {ms / 1000} s
          </button>
        ))}
        <span>Lossy</span>
        {lossy.map((p) => (
          <button
            key={p}
            aria-pressed={all((f) => !f.cut && f.lost_percent === p)}
            aria-label={`${p} % of the messages lost`}
            onClick={() => change({ lost_percent: p })}
          >
            {p} %
          </button>
        ))}
      </div>
      <p class="refused" role="alert">
        {trouble}
      </p>
    </Menu>
  )
}

/** The events that give a link these faults, whatever it has. Delays add up, so all of them end first. */
function restated(a: string, b: string, faults: LinkFault[]): string[] {
  if (faults.every((f) => f.cut)) return [`cut ${a} | ${b}`]
  const each = faults.flatMap((f) => [
    f.cut && `cut ${f.from} > ${f.to}`,
    !f.cut && f.slow_ms > 0 && `slow ${f.from} > ${f.to} by ${f.slow_ms}ms`,
    !f.cut && f.lost_percent > 0 && `lose ${f.lost_percent}% ${f.from} > ${f.to}`,
  ])
  return [`heal ${a} | ${b}`, ...each.filter((e) => e !== false)]
}
