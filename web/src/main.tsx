import { render } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { Agreement, AllPayments } from './agreement'
import { forgetColours } from './colour'
import { StoreContext, useStore } from './hooks'
import { Lab } from './lab'
import { follow, link } from './link'
import { node } from './node'
import { Nodes } from './nodes'
import { Address, BlockPage, Payment, Reorganisations, Risk, Send, Waiting } from './pages'
import { recorded, type Recording } from './recording'
import { Play } from './play'
import { Help, Sharing } from './share'
import { find, named, pasted } from './search'
import { simulated } from './sim'
import { ask, Locked, type Source } from './source'
import { Store } from './view'
import { tellFrom } from './words'
import './style.css'

/** The page draws the recording that it holds, a whole lab (?lab), the recording that its address names (?recording=FILE), or its own node. */
async function choose(): Promise<Source> {
  const held = document.getElementById('recording')?.textContent
  if (held) return recorded(JSON.parse(held) as Recording)
  const sim = await simulated()
  if (sim) return sim
  const query = new URLSearchParams(location.search)
  if (query.has('lab')) return new Lab()
  const file = query.get('recording')
  return file ? recorded((await (await fetch(file)).json()) as Recording) : node
}

const store = new Store(await choose())
if (store.source.run) tellFrom(store.source.run.zero)

// Something happened: pull what is new, but never more often than this.
const pause = 200
let pulling = false
let drawn = false // something came, so that a link can be followed
let again = false

async function pull(): Promise<void> {
  const { network, time } = store.source
  if (pulling || (document.hidden && (time || !network?.scenario))) {
    // a run on real nodes is followed to its end, because its report is available only for a short time; other data is fetched when the page is visible again
    again = true
    return
  }
  pulling = true
  again = false
  try {
    await store.record.pull()
    store.locked = false
    if (store.source.act) tellFrom(store.source.network?.scenario?.zero ?? store.record.began)
    if (!drawn) linked()
    drawn = true
  } catch (e) {
    store.locked = e instanceof Locked
  }
  store.tell()
  window.setTimeout(() => {
    pulling = false
    if (again) void pull()
  }, pause)
}

/** Time goes on, live or played. */
function beat(): void {
  let last = performance.now()
  const calm = matchMedia('(prefers-reduced-motion: reduce)')
  const step = () => {
    const now = performance.now()
    const { view } = store
    if (view.playing > 0 && view.at !== 'live') store.go(view.at + (now - last) * view.playing)
    else if (view.at === 'live' && !document.hidden && now - store.told > 400) store.tell()
    last = now
    window.setTimeout(step, view.playing > 0 ? (calm.matches ? 500 : 60) : calm.matches ? 1000 : 500)
  }
  step()
}

function useRoute(): string[] {
  const [hash, set] = useState(location.hash)
  useEffect(() => {
    const change = () => {
      set(location.hash)
      window.scrollTo(0, 0)
      document.getElementById('content')?.focus() // readers of the screen hear the new title
    }
    addEventListener('hashchange', change)
    return () => removeEventListener('hashchange', change)
  }, [])
  return hash
    .replace(/^#\/?|\?.*/g, '')
    .split('/')
    .map(decodeURIComponent)
}

/** The first page's address follows what is looked at, and the other way round. */
function linked(): void {
  const named = () => /^#\/?\?(.*)/.exec(location.hash)?.[1]
  const look = () => {
    const query = named()
    if (query !== undefined && query !== link(store)) follow(store, query)
  }
  addEventListener('hashchange', look)
  look()
  window.setInterval(() => {
    const first = /^#?\/?(\?|$)/.test(location.hash)
    if (!first || store.view.playing || (named() ?? '') === link(store)) return
    history.replaceState(null, '', '#/' + (link(store) && '?' + link(store)))
  }, 500)
}

/** The pages under Details: where each leads, its name, and the method that the source must answer for it. */
const details = [
  ['nodes', 'Nodes', 'getpeerinfo'],
  ['reorganisations', 'Reorganisations', 'getreorgs'],
  ['payments', 'Payments', 'getdepths'],
  ['waiting', 'Waiting', 'getrawmempool'],
  ['risk', 'Risk', 'getrisk'],
  ['send', 'Send', 'sendrawtransaction'],
].filter(([to, , method]) => (store.source.can?.(method) ?? true) && !(to === 'send' && store.source.act))

function Page() {
  const store = useStore()
  const [where, what] = useRoute()
  const { source, record } = store
  const home = source.act ? 'Play' : source.run ? 'Report' : 'Agreement'
  const kind = source.run ? 'report' : source.time ? 'in this tab' : source.network ? 'lab' : record.status?.network
  useEffect(() => {
    const press = (e: KeyboardEvent) => {
      if (e.key !== '/' || (e.target as Element).closest('input, select, textarea')) return
      e.preventDefault()
      const field = document.querySelector<HTMLElement>('.search input')
      searching = !field
      if (field) field.focus()
      else location.hash = '#/nodes'
    }
    addEventListener('keydown', press)
    return () => removeEventListener('keydown', press)
  }, [])
  return (
    <>
      <a
        class="skip"
        href="#content"
        onClick={(e) => {
          e.preventDefault()
          document.getElementById('content')?.focus()
        }}
      >
        skip to the content
      </a>
      <header class="bar">
        <a class="brand" href="#/">
          <Mark />
          Cairn <small>{kind}</small>
        </a>
        <nav aria-label="Pages">
          <a href="#/" aria-current={where === '' ? 'page' : undefined}>
            {home}
          </a>
          <a href={`#/${details[0]?.[0]}`} aria-current={where !== '' ? 'page' : undefined}>
            Details
          </a>
        </nav>
        <Sharing />
        <Help />
        <Theme />
      </header>
      {record.lost && <Lost />}
      <main id="content" tabIndex={-1}>
        {where !== '' && (
          <div class="details">
            <nav aria-label="Details">
              {details.map(([to, name]) => (
                <a key={to} href={'#/' + to} aria-current={where === to ? 'page' : undefined}>
                  {name}
                </a>
              ))}
            </nav>
            <Search />
          </div>
        )}
        {route(where, what)}
      </main>
    </>
  )
}

/** What was drawn stays, and goes on as soon as there is an answer. */
function Lost() {
  const { locked, source } = useStore()
  const plot = source.network?.scenario
  if (source.act && plot?.ended && !locked)
    return (
      <p class="trouble" role="status">
        The run has ended, and its nodes have stopped. Its report will appear here in a moment.
      </p>
    )
  if (source.act && plot && source.now() >= plot.until)
    return (
      <p class="trouble" role="status">
        The run has ended. The terminal shows the verdict; <code>report.html</code> in the run’s folder contains the
        details.
      </p>
    )
  if (source.act)
    return (
      <p class="trouble" role="status">
        {locked ? (
          <>
            This lab has ended, or has a new link: <code>cairn lab status</code> prints it.
          </>
        ) : (
          <>No node of the lab answers. This is what was last known.</>
        )}
      </p>
    )
  return (
    <p class="trouble" role="status">
      {locked ? (
        <>
          The node started again, and has a new link. <code>cairn lab status</code> prints those of a lab, a single node
          prints its own at its start. Opened in any window, it brings this page back too.
        </>
      ) : (
        <>The node does not answer. It is asked again all the time; until then this is what was last known.</>
      )}
    </p>
  )
}

function route(where: string, what: string) {
  switch (where) {
    case 'payment':
      return <Payment key={what} id={what} />
    case 'block':
      return <BlockPage key={what} id={what} />
    case 'address':
      return <Address key={what} id={what} />
    case 'waiting':
      return <Waiting />
    case 'reorganisations':
      return <Reorganisations />
    case 'nodes':
      return <Nodes />
    case 'risk':
      return <Risk />
    case 'send':
      return <Send />
    case 'payments':
      return <AllPayments />
  }
  return store.source.network ? <Play network={store.source.network} /> : <Agreement />
}

const Mark = () => (
  <svg class="mark" viewBox="0 0 32 32" width="26" height="26" aria-hidden="true">
    <ellipse cx="16" cy="25.5" rx="12" ry="4.6" />
    <ellipse cx="15.4" cy="16.6" rx="8.6" ry="3.9" />
    <ellipse cx="16.4" cy="9.2" rx="5.4" ry="3.1" />
  </svg>
)

let searching = false // the search field gets the focus once it is drawn

/** Nodes by their names, ids, whole or as they are shown, numbers as heights, anything else as an address. */
function Search() {
  const field = useRef<HTMLInputElement>(null)
  const [wrong, setWrong] = useState('')
  useEffect(() => {
    if (searching) field.current?.focus()
    searching = false
  }, [])
  const look = async (text: string) => {
    setWrong('')
    const known = find(store.record, text)
    const node = named(store.record, text)
    try {
      if (node) {
        store.lookFrom(node.id)
        location.hash = '#/'
      } else if (known) location.hash = `#/${known.kind}/${known.id}`
      else if (/^\d+$/.test(text))
        location.hash = '#/block/' + (await ask<string>(store.source, 'getblockhash', Number(text)))
      else if (/^[0-9a-f]{64}$/i.test(text)) {
        const { kind } = await ask<{ kind: string }>(store.source, 'getconvergence', text.toLowerCase())
        location.hash = (kind === 'tx' ? '#/payment/' : '#/block/') + text.toLowerCase()
      } else {
        await ask(store.source, 'getaddresscoins', text)
        location.hash = '#/address/' + text
      }
      if (field.current) field.current.value = ''
    } catch {
      setWrong('nothing is known by that name')
    }
  }
  return (
    <form
      role="search"
      class="search"
      onSubmit={(e) => {
        e.preventDefault()
        void look(pasted(field.current?.value ?? ''))
      }}
    >
      <input
        ref={field}
        type="search"
        aria-label="Find a payment, block, height or address"
        placeholder="id, height or address"
        spellcheck={false}
        autocomplete="off"
        onInput={() => setWrong('')}
      />
      <span role="status" class={wrong ? 'wrong' : 'hidden'}>
        {wrong}
      </span>
    </form>
  )
}

function Theme() {
  const [look, set] = useState(localStorage.getItem('look') ?? '')
  useEffect(() => {
    if (look) document.documentElement.dataset.look = look
    else delete document.documentElement.dataset.look
    forgetColours()
    store.tell()
  }, [look])
  const dark = look ? look === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches
  const turn = () => {
    const to = dark ? 'light' : 'dark'
    localStorage.setItem('look', to)
    set(to)
  }
  return (
    <button class="theme" onClick={turn} aria-label={dark ? 'Use light colours' : 'Use dark colours'}>
      {dark ? '☀' : '☾'}
    </button>
  )
}

matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => {
  forgetColours()
  store.tell()
})

document.addEventListener('visibilitychange', () => void pull())
store.source.listen(
  () => void pull(),
  (connected) => connected || void pull(),
)
void pull()
window.setInterval(() => void pull(), 5000) // who falls silent sends no event
beat()
const page = document.getElementById('page') as HTMLElement
page.replaceChildren() // what was shown until now
render(
  <StoreContext.Provider value={store}>
    <Page />
  </StoreContext.Provider>,
  page,
)
