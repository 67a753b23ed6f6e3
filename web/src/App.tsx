// The root component: the top bar, and the page that the URL's fragment selects.
import type { ComponentChildren } from 'preact'
import { useContext } from 'preact/hooks'
import { ConnectionBanner } from './components/ConnectionBanner'
import { NoValue } from './components/details'
import { HelpDialog } from './components/HelpDialog'
import { MomentNote } from './components/MomentNote'
import { SearchBox, useSearchShortcut } from './components/SearchBox'
import { ShareMenu } from './components/ShareMenu'
import { ThemeToggle } from './components/ThemeToggle'
import { useStore } from './hooks/common'
import { useRoute } from './hooks/useRoute'
import { ChapterBar, isLessonRoute, LessonPage } from './lesson/LessonPage'
import { LessonContext } from './lesson/useChapter'
import type { Store } from './model/store'
import { AddressPage } from './pages/AddressPage'
import { AgreementPage } from './pages/AgreementPage'
import { BlockPage } from './pages/BlockPage'
import { MempoolPage } from './pages/MempoolPage'
import { NodePage } from './pages/NodePage'
import { NodesPage } from './pages/NodesPage'
import { PaymentPage } from './pages/PaymentPage'
import { PaymentsPage } from './pages/PaymentsPage'
import { PlayPage } from './pages/PlayPage'
import { ReorgsPage } from './pages/ReorgsPage'
import { RiskPage } from './pages/RiskPage'
import { SendPage } from './pages/SendPage'
import { t, tc } from './text/catalogue'

/** The detail pages: route, title, and the RPC method that the source must support for the page to be listed. */
const detailPages = [
  ['agreement', 'Agreement', ''],
  ['nodes', 'Nodes', 'getpeerinfo'],
  ['reorganisations', 'Reorganisations', 'getreorgs'],
  ['payments', 'Payments', 'getdepths'],
  ['waiting', 'Waiting', 'getrawmempool'],
  ['risk', 'Risk', 'getrisk'],
  ['send', 'Send', 'sendrawtransaction'],
]

export function App() {
  const store = useStore()
  const { source, timeline } = store
  const [page, id] = useRoute(store)
  const hasLesson = useContext(LessonContext) !== undefined
  const inLesson = hasLesson && isLessonRoute(page)
  const isDetail = page !== '' && !inLesson // these pages are not translated
  const omitted = [source.applyEvent && 'send', (source.network || source.run) && 'agreement']
  const details = detailPages.filter(
    ([to, , method]) => (!method || (source.supports?.(method) ?? true)) && !omitted.includes(to),
  )
  const home = source.applyEvent ? tc('page', 'Play') : source.run ? 'Report' : 'Watch'
  const kind = source.run
    ? 'report'
    : source.time
      ? t('in this tab')
      : source.network
        ? 'lab'
        : timeline.status?.network
  useSearchShortcut(store)
  return (
    <>
      <SkipLink />
      <header class="bar">
        <Brand href={hasLesson ? '#/welcome' : '#/'}>{!inLesson && <small>{kind}</small>}</Brand>
        <nav aria-label={t('Pages')}>
          {page !== 'welcome' && (
            <>
              {hasLesson && <NavLink to="lesson" name={t('Lesson')} current={inLesson} />}
              <NavLink to="" name={home} current={page === ''} />
              {!inLesson && <NavLink to={details[0]?.[0]} name={t('Details')} current={page !== ''} />}
            </>
          )}
        </nav>
        {page === '' && source.real && <SearchBox />}
        {inLesson ? <ChapterBar name={id} /> : <ShareMenu />}
        <HelpDialog />
        <ThemeToggle />
      </header>
      {!inLesson && timeline.lost && <ConnectionBanner />}
      <main id="content" tabIndex={-1} {...(isDetail && { lang: 'en', dir: 'ltr' })}>
        {isDetail && (
          <div class="details">
            <nav aria-label="Details">
              {details.map(([to, name]) => (
                <NavLink key={to} to={to} name={name} current={page === to} />
              ))}
            </nav>
            <SearchBox />
          </div>
        )}
        {isDetail && page !== 'agreement' && <MomentNote followsTime={page === 'payments' || page === 'payment'} />}
        {inLesson ? <LessonPage page={page} name={id} /> : route(store, page, id)}
      </main>
    </>
  )
}

function SkipLink() {
  const skip = (e: Event) => {
    e.preventDefault()
    document.getElementById('content')?.focus()
  }
  return (
    <a class="skip" href="#content" onClick={skip}>
      {t('skip to the content')}
    </a>
  )
}

function NavLink({ to, name, current }: { to: string; name: string; current: boolean }) {
  return (
    <a href={`#/${to}`} aria-current={current ? 'page' : undefined}>
      {name}
    </a>
  )
}

function route({ source, timeline }: Store, page: string, id = '') {
  if (source.real && timeline.certainty() === 'unknown')
    return <NoValue what="The network" failure={timeline.failure} />
  switch (page) {
    case 'payment':
      return <PaymentPage key={id} id={id} />
    case 'block':
      return <BlockPage key={id} id={id} />
    case 'address':
      return <AddressPage key={id} id={id} />
    case 'agreement':
      return <AgreementPage />
    case 'waiting':
      return <MempoolPage />
    case 'reorganisations':
      return <ReorgsPage />
    case 'nodes':
      return <NodesPage />
    case 'risk':
      return <RiskPage />
    case 'send':
      return <SendPage />
    case 'payments':
      return <PaymentsPage />
  }
  return source.network ? <PlayPage /> : source.run ? <AgreementPage /> : <NodePage />
}

export function Brand({ href, children }: { href?: string; children?: ComponentChildren }) {
  return (
    <a class="brand" href={href}>
      <svg class="mark" viewBox="0 0 32 32" width="26" height="26" aria-hidden="true">
        <ellipse cx="16" cy="25.5" rx="12" ry="4.6" />
        <ellipse cx="15.4" cy="16.6" rx="8.6" ry="3.9" />
        <ellipse cx="16.4" cy="9.2" rx="5.4" ry="3.1" />
      </svg>
      Cairn {children}
    </a>
  )
}
