// What a report says of a run: its verdict before the picture, and the reasons behind it.
import type { Check, Cut, Run, Verdict } from './run'
import { count, list, span } from './words'

const verdicts: { [v in Verdict]: string } = { pass: 'passed', fail: 'failed', unknown: 'unknown', open: 'open' }

/** The title of the run, its verdict, and how to repeat it. */
export function Opening({ run }: { run: Run }) {
  const off = run.checks.filter((c) => c.verdict === run.verdict)
  const said =
    run.verdict === 'pass'
      ? `All ${run.checks.length} checks hold.`
      : `${count(off.length, 'check', 'checks')} of ${run.checks.length} ${run.verdict === 'fail' ? 'did not hold' : 'could not be decided'}: ${off[0]?.name}.`
  const claims = run.checks.filter((c) => c.name.startsWith('expect '))
  const saved = new URLSearchParams(location.search).get('report') // the page of the lab became this report
  return (
    <header class="opening">
      <h1>{run.title}</h1>
      {saved && (
        <p>
          The run has ended, and its nodes have stopped. This report is saved in <code>{saved}</code>.
        </p>
      )}
      {run.about && <p>{run.about}</p>}
      <p>
        <Mark verdict={run.verdict} /> {said}{' '}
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
              <Mark verdict={c.verdict} /> <span>{c.name.slice('expect '.length)}</span>
            </li>
          ))}
        </ul>
      )}
      <p class="facts">
        {run.command && <span>seed {run.seed}</span>}
        <span>cairn {run.version}</span>
        <span>{run.same ? 'simulated nodes' : 'real nodes'}</span>
        {run.left_out > 0 && <span>{count(run.left_out, 'more node is', 'more nodes are')} not drawn</span>}
      </p>
      {run.command && <Again run={run} />}
    </header>
  )
}

/** The page's address says which page is open: a link to a place in it scrolls by itself. */
function jump(e: MouseEvent): void {
  e.preventDefault()
  document.getElementById('checks')?.scrollIntoView()
}

function Again({ run }: { run: Run }) {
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

const Mark = ({ verdict }: { verdict: Verdict }) => <b class={`verdict ${verdict}`}>{verdicts[verdict]}</b>

export function Report({ run }: { run: Run }) {
  const kinds = [
    ['expect ', 'What the scenario expects'],
    ['fault: ', 'What had to go wrong'],
    ['rule: ', 'What must hold whatever happens'],
  ]
  return (
    <section class="panel report" id="checks">
      <h2>Checks</h2>
      {kinds.map(([kind, title]) => (
        <Checks key={kind} title={title} checks={run.checks.filter((c) => c.name.startsWith(kind))} kind={kind} />
      ))}
      <Scores run={run} />
      {run.cap.cuts.length > 0 && <h2>What each cut cost</h2>}
      {run.cap.cuts.map((c) => (
        <Cost key={`${c.from_ms} ${c.cut}`} cut={c} />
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

function Checks({ title, checks, kind }: { title: string; checks: Check[]; kind: string }) {
  if (checks.length === 0) return null
  return (
    <table class="plain checks">
      <caption>{title}</caption>
      <thead class="hidden">
        <tr>
          <th scope="col">verdict</th>
          <th scope="col">check</th>
          <th scope="col">what was found</th>
        </tr>
      </thead>
      <tbody>
        {checks.map((c) => (
          <tr key={`${c.line} ${c.name}`}>
            <td>
              <Mark verdict={c.verdict} />
            </td>
            <th scope="row">
              {c.name.slice(kind.length)}
              <small>{c.meaning}</small>
            </th>
            <td>{c.detail}</td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}

const percent = (part: number, whole: number): string => `${whole ? ((100 * part) / whole).toFixed(1) : 0} %`

/** What each node got beside what it put in. */
function Scores({ run }: { run: Run }) {
  const all = run.blocks
  return (
    <>
      <h2>Who got what</h2>
      {run.nodes.length > 0 && (
        <table class="plain scores" tabIndex={0}>
          <caption>
            Where all are honest, a node's share of the blocks follows its share of the hash power, give or take luck. A
            reorganisation undoes payments; most are confirmed again, the others are lost for good.
          </caption>
          <thead>
            <tr>
              <th scope="col">node</th>
              <th scope="col">share of power</th>
              <th scope="col">share of blocks</th>
              <th scope="col">found</th>
              <th scope="col">lasted</th>
              <th scope="col">payments undone</th>
              <th scope="col">lost for good</th>
              <th scope="col">banned by</th>
            </tr>
          </thead>
          <tbody>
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
                <td>{n.payments_undone}</td>
                <td>{n.banned_by ? count(n.banned_by, 'node', 'nodes') : 'nobody'}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {run.others && <p>{run.others}.</p>}
    </>
  )
}

/** Both sides of a cut stay available; consistency comes later. */
function Cost({ cut }: { cut: Cut }) {
  return (
    <table class="plain" tabIndex={0}>
      <caption>
        {cut.cut}, from {span(cut.from_ms)} to {span(cut.to_ms)}.{' '}
        {cut.one_history_after_ms === null
          ? 'The nodes did not come back to one history.'
          : `One history again ${span(cut.one_history_after_ms)} after the heal; the deepest reorganisation undid ${count(cut.deepest_undone, 'block', 'blocks')}.`}
      </caption>
      <thead>
        <tr>
          <th scope="col">side</th>
          <th scope="col">payments served</th>
          <th scope="col">refused</th>
          <th scope="col">median answer</th>
          <th scope="col">slowest</th>
          <th scope="col">confirmed there</th>
          <th scope="col">undone later</th>
          <th scope="col">lost for good</th>
        </tr>
      </thead>
      <tbody>
        {cut.sides.map((s) => (
          <tr key={s.nodes.join()}>
            <th scope="row">{list(s.nodes)}</th>
            <td>{s.served}</td>
            <td>{s.refused}</td>
            <td>{s.median_answer_ms} ms</td>
            <td>{s.slowest_answer_ms} ms</td>
            <td>{s.confirmed}</td>
            <td>{s.ever_undone}</td>
            <td>{s.undone}</td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}
