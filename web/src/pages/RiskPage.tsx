// The probability that an attacker undoes a payment, as a chart and a table.
import { useEffect, useRef } from 'preact/hooks'
import uPlot from 'uplot'
import 'uplot/dist/uPlot.min.css'
import { cssColour } from '../components/colour'
import { NoValue, Panel } from '../components/details'
import { Table } from '../components/Table'
import { useWidth } from '../hooks/common'
import { useRpc } from '../hooks/useRpc'
import type { RiskCurve } from '../sources/rpcTypes'
import { formatProbability } from '../text/format'

const leastOdds = 1e-9 // the bottom of the chart
const formatOdds = (p: number): string => formatProbability(p, leastOdds)

export function RiskPage() {
  const curves = useRpc<RiskCurve[]>(0, 'getrisk', 40)
  // The curves are the same at all times, so the last known ones need no mark.
  return curves.value ? <Risks curves={curves.value} /> : <NoValue {...curves} what="Risk" />
}

function Risks({ curves }: { curves: RiskCurve[] }) {
  const [box, width] = useWidth<HTMLDivElement>()
  return (
    <Panel
      title="How safe is a depth?"
      note="How likely an attacker with a share of all work ever undoes a payment that lies so deep (Grunspan and Pérez-Marco, 2018). He starts a branch of his own when the payment is made, and never gives up. An attacker who mines in advance does better."
    >
      <div ref={box} class="plot">
        {width > 0 && <RiskChart curves={curves} width={width} />}
      </div>
      <RiskTable curves={curves} />
      <SafeDepths curves={curves} />
    </Panel>
  )
}

/** Names the depths that are enough against every attack. */
function SafeDepths({ curves }: { curves: RiskCurve[] }) {
  const depths = curves.filter((c) => c.safe).map((c) => `${c.safe} against ${c.adversary * 100} % of the work`)
  if (depths.length === 0) return null
  return (
    <p>
      To keep the risk from every attack below 0.1 %, wait for depth {depths.join(', ')} (Guo and Ren, 2022). This
      assumes a constant difficulty and no delay; <code>cairn risk</code> takes the delay into account.
    </p>
  )
}

function RiskTable({ curves }: { curves: RiskCurve[] }) {
  return (
    <Table
      class="odds"
      caption="The same in numbers; the row where the risk falls below 0.1 % is marked"
      columns={['depth', ...curves.map((c) => `${c.adversary * 100} % of the work`)]}
    >
      {[1, 2, 3, 4, 5, 6, 8, 10, 12, 15, 20, 30, 40].map((d) => (
        <tr key={d}>
          <th scope="row">{d}</th>
          {curves.map((c) => (
            <td key={c.adversary} class={c.enough != null && d >= c.enough ? 'enough' : ''}>
              {formatOdds(c.odds[d])}
            </td>
          ))}
        </tr>
      ))}
    </Table>
  )
}

function RiskChart({ curves, width }: { curves: RiskCurve[]; width: number }) {
  const ref = useRef<HTMLDivElement>(null)
  useEffect(() => {
    const tens = (_: uPlot, ticks: number[]) =>
      ticks.map((t) => (Math.abs(Math.log10(t) - Math.round(Math.log10(t))) < 1e-9 ? t : null))
    const axis = {
      stroke: cssColour('soft'),
      grid: { stroke: cssColour('line'), width: 1 },
      ticks: { show: false },
      font: '12px system-ui',
    }
    const plot = new uPlot(
      {
        width,
        height: Math.min(380, width * 0.55),
        legend: { show: true },
        scales: { x: { time: false }, y: { distr: 3, range: [leastOdds, 1] } },
        axes: [
          { ...axis, incrs: [1, 2, 5, 10] },
          {
            ...axis,
            size: 96,
            filter: tens,
            grid: { ...axis.grid, filter: tens },
            values: (_, ticks) => ticks.map((t) => (t == null ? '' : formatOdds(t))),
          },
        ],
        series: [
          { label: 'depth' },
          ...curves.map((c, i) => ({
            label: `${c.adversary * 100} %`,
            stroke: cssColour(['d-5', 'rival-edge', 'd-off'][i]),
            width: 2.5,
            points: { show: false },
            value: (_: uPlot, v: number | null) => (v == null ? '' : formatOdds(v)),
          })),
        ],
      },
      [
        curves[0].odds.map((_, i) => i),
        ...curves.map((c) => c.odds.map((p) => Math.max(p, 1e-12))),
      ] as uPlot.AlignedData,
      ref.current as HTMLElement,
    )
    return () => plot.destroy()
  }, [curves, width])
  return <div ref={ref} role="img" aria-label="Risk by depth for three attackers; the table below holds the numbers" />
}
