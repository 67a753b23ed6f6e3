// The text sections of a run's report: the verdict above the fork tree, and the checks and statistics below it.
import { Fragment } from 'preact'
import type { Check, Partition, RunReport, Verdict } from '../sources/runReport'
import { formatDuration, formatList, formatTime, plural } from '../text/format'
import { Table } from './Table'

const verdicts: { [v in Verdict]: string } = { pass: 'passed', fail: 'failed', unknown: 'unknown', open: 'open' }

/** Shows the run's title and verdict, and the command that repeats the run. */
export function ReportHeader({ run }: { run: RunReport }) {
  const off = run.checks.filter((c) => c.verdict === run.verdict)
  const summary =
    run.verdict === 'pass'
      ? `All ${run.checks.length} checks hold.`
      : `${plural(off.length, 'check', 'checks')} of ${run.checks.length} ${run.verdict === 'fail' ? 'did not hold' : 'could not be decided'}: ${off[0]?.name}.`
  const claims = run.checks.filter((c) => c.kind === 'claim')
  const saved = new URLSearchParams(location.search).get('report') // set when the lab's page turned into this report
  return (
    <header class="report-header">
      <h1>{run.title}</h1>
      {saved && (
        <p>
          The run has ended, and its nodes have stopped. This report is saved in <code>{saved}</code>.
        </p>
      )}
      {run.about && <p>{run.about}</p>}
      <p>
        <VerdictBadge verdict={run.verdict} /> {summary}{' '}
        {run.verdict !== 'pass' && (
          <a href="#checks" onClick={jump}>
            See why
          </a>
        )}
      </p>
      {claims.length > 0 && (
        <ul class="claims" aria-label="Claims">
          {claims.map((c) => (
            <li key={`${c.line} ${c.name}`}>
              <VerdictBadge verdict={c.verdict} /> <span>{c.text}</span>
            </li>
          ))}
        </ul>
      )}
      <p class="facts">
        {run.command && Number.isSafeInteger(run.seed) && <span>seed {run.seed}</span>}
        <span>cairn {run.version}</span>
        <span>{run.same ? 'simulated nodes' : 'real nodes'}</span>
        {run.left_out > 0 && <span>{plural(run.left_out, 'more node is', 'more nodes are')} not drawn</span>}
      </p>
      {run.command && <RerunCommand run={run} />}
    </header>
  )
}

/** Scrolls to the checks without changing the URL's fragment, which the router uses. */
function jump(e: MouseEvent): void {
  e.preventDefault()
  document.getElementById('checks')?.scrollIntoView()
}

function RerunCommand({ run }: { run: RunReport }) {
  return (
    <p class="again">
      Again: <code>{run.command}</code>{' '}
      {run.save_as && (
        <>
          with the{' '}
          <a download={run.save_as} href={'data:text/plain;charset=utf-8,' + encodeURIComponent(run.scenario)}>
            scenario
          </a>{' '}
          saved as {run.save_as}.{' '}
        </>
      )}
      {run.same
        ? 'It gives the same run on every machine.'
        : 'Real nodes find their blocks by chance, so it will be another run.'}
    </p>
  )
}

const VerdictBadge = ({ verdict }: { verdict: Verdict }) => <b class={`verdict ${verdict}`}>{verdicts[verdict]}</b>

export function ReportDetails({ run }: { run: RunReport }) {
  const kinds = [
    ['claim', 'What the scenario expects'],
    ['fault', 'What had to go wrong'],
    ['rule', 'What must hold whatever happens'],
  ]
  return (
    <section class="panel report" id="checks">
      <h2>Checks</h2>
      {kinds.map(([kind, title]) => (
        <Checks key={kind} title={title} checks={run.checks.filter((c) => c.kind === kind)} />
      ))}
      <Payments run={run} />
      {run.cap.cuts.length > 0 && (
        <p>While a scenario’s cut lasts, test payments are sent to each side. The tables count them too.</p>
      )}
      <Scores run={run} />
      {run.cap.cuts.length > 0 && <h2>What each cut cost</h2>}
      {run.cap.cuts.map((c) => (
        <Fragment key={`${c.from_ms} ${c.cut}`}>
          <PartitionCost cut={c} zero={run.zero} />
          <WaitingCost cut={c} />
        </Fragment>
      ))}
      {run.scenario && (
        <>
          <h2>The scenario</h2>
          <pre tabIndex={0}>{run.scenario}</pre>
        </>
      )}
    </section>
  )
}

function Checks({ title, checks }: { title: string; checks: Check[] }) {
  if (checks.length === 0) return null
  return (
    <Table class="checks" caption={<>{title}</>} columns={['verdict', 'check', 'what was found']} hide="columns">
      {checks.map((c) => (
        <tr key={`${c.line} ${c.name}`}>
          <td>
            <VerdictBadge verdict={c.verdict} />
          </td>
          <th scope="row">
            {c.text}
            <small>{c.meaning}</small>
          </th>
          <td>{c.detail}</td>
        </tr>
      ))}
    </Table>
  )
}

/** Shows what became of the scenario's payments, and names the events that did nothing. */
function Payments({ run }: { run: RunReport }) {
  const { planned, refused, confirmed, unconfirmed } = run.payments
  if (!run.scenario && planned === 0) return null
  return (
    <>
      <h2>Payments</h2>
      <p>
        {planned} planned, {refused} refused, {confirmed} in blocks
        {unconfirmed > 0 && `, ${unconfirmed} accepted but in no block at the end`}.
      </p>
      {run.time_to_confirm && <p>Time to confirm: {run.time_to_confirm}.</p>}
      {run.idle_events.length > 0 && (
        <Table tabIndex={0} caption="Events that did nothing" columns={['event', 'times', 'first at', 'why']}>
          {run.idle_events.map((e) => (
            <tr key={e.event}>
              <th scope="row">{e.event}</th>
              <td>{e.times}</td>
              <td>{formatTime(run.zero + e.first_ms)}</td>
              <td>{e.why}</td>
            </tr>
          ))}
        </Table>
      )}
    </>
  )
}

const percent = (part: number, whole: number): string => `${whole ? ((100 * part) / whole).toFixed(1) : 0} %`

/** Compares each node's share of the hash power with its share of the blocks. */
function Scores({ run }: { run: RunReport }) {
  const all = run.blocks
  if (run.nodes.length === 0 && !run.others) return null
  return (
    <>
      <h2>Who got what</h2>
      {run.nodes.length > 0 && (
        <Table
          class="scores"
          tabIndex={0}
          caption="Where all are honest, a node's share of the blocks follows its share of the hash power, give or take luck. A reorganisation undoes payments; most enter a block again. A payment is lost for good if the chains of all honest nodes rule it out."
          columns={[
            'node',
            'share of power',
            'share of blocks',
            'found',
            'lasted',
            'payments ever undone',
            'lost for good',
            'banned by',
          ]}
        >
          {run.nodes.map((n) => (
            <tr key={n.name}>
              <th scope="row">
                {n.name}
                {n.behaviour && <small>{n.behaviour}</small>}
              </th>
              <td class="bar">
                <span style={{ width: `${n.power_permille / 10}%` }} />
                <b>{percent(n.power_permille, 1000)}</b>
              </td>
              <td class="bar">
                <span style={{ width: percent(n.blocks, all).replace(' ', '') }} />
                <b>{percent(n.blocks, all)}</b>
              </td>
              <td>{n.found}</td>
              <td>{n.blocks}</td>
              <td>{n.payments_ever_undone}</td>
              <td>{n.payments_lost}</td>
              <td>{n.banned_by ? plural(n.banned_by, 'node', 'nodes') : 'nobody'}</td>
            </tr>
          ))}
        </Table>
      )}
      {run.nodes
        .filter((n) => n.withheld > 0)
        .map((n) => (
          <p key={n.name}>
            {n.name} still withholds a branch with {plural(n.withheld, 'block', 'blocks')} of its own, which the table
            does not count.
          </p>
        ))}
      {run.others && <p>{run.others}.</p>}
    </>
  )
}

/** Shows how available each side of a partition was, and how long the nodes took to agree after the heal. */
function PartitionCost({ cut, zero }: { cut: Partition; zero: number }) {
  return (
    <Table
      tabIndex={0}
      caption={
        <>
          {cut.cut}, from {formatTime(zero + cut.from_ms)} to {formatTime(zero + cut.to_ms)}.{' '}
          {cut.one_history_after_ms === null
            ? 'The nodes did not come back to one history.'
            : `One history again ${formatDuration(cut.one_history_after_ms)} after the heal; the deepest reorganisation undid ${plural(cut.deepest_undone, 'block', 'blocks')}.`}
        </>
      }
      columns={[
        'side',
        'payments served',
        'refused',
        'median answer',
        'slowest',
        'in a block',
        'undone later',
        'lost for good',
      ]}
    >
      {cut.sides.map((s) => (
        <tr key={s.nodes.join()}>
          <th scope="row">
            {formatList(s.nodes)}
            {s.no_test_coins && <small>had no coins for test payments</small>}
          </th>
          <td>{s.served}</td>
          <td>{s.refused}</td>
          <td>{s.median_answer_ms} ms</td>
          <td>{s.slowest_answer_ms} ms</td>
          <td>{s.confirmed}</td>
          <td>{s.ever_undone}</td>
          <td>{s.lost}</td>
        </tr>
      ))}
    </Table>
  )
}

/** Compares the two answers to the CAP theorem: serving at some depth, and waiting for finality. */
function WaitingCost({ cut }: { cut: Partition }) {
  const rows = cut.sides.flatMap((side) => side.waits?.map((wait) => ({ who: formatList(side.nodes), ...wait })) ?? [])
  if (rows.length === 0) return null
  const duration = (ms: number) => (ms ? formatDuration(ms) : '–')
  return (
    <Table
      class="waits"
      tabIndex={0}
      caption="The same payments, as two shops see them: one waits for confirmations, the other until the payment is final."
      columns={[
        'side',
        'a shop waits for',
        'served in the cut',
        'kept waiting',
        'median wait',
        'longest',
        'undone later',
      ]}
    >
      {rows.map((w) => (
        <tr key={`${w.who} ${w.depth}`}>
          <th scope="row">{w.who}</th>
          <td>{w.depth ? plural(w.depth, 'confirmation', 'confirmations') : 'finality'}</td>
          <td>{w.served}</td>
          <td class={w.depth || !w.kept_waiting ? '' : 'cost'}>{w.kept_waiting}</td>
          <td>{duration(w.median_ms)}</td>
          <td>{duration(w.longest_ms)}</td>
          <td class={w.undone ? 'cost' : ''}>{w.undone}</td>
        </tr>
      ))}
    </Table>
  )
}
