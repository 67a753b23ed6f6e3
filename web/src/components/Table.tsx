// A plain data table.
import type { ComponentChildren } from 'preact'
import { formatNumber } from '../text/format'

interface Props {
  caption: ComponentChildren
  columns: string[]
  hide?: 'caption' | 'columns' // a part that only screen readers get
  class?: string
  tabIndex?: number // 0 lets keyboard users scroll a wide table
  omitted?: number // the number of rows that are left out, if it is positive
  children: ComponentChildren // the rows
}

export function Table({ caption, columns, hide, class: extra = '', tabIndex, omitted = 0, children }: Props) {
  return (
    <table class={`plain ${extra}`} tabIndex={tabIndex}>
      <caption class={hide === 'caption' ? 'hidden' : undefined}>{caption}</caption>
      <thead class={hide === 'columns' ? 'hidden' : undefined}>
        <tr>
          {columns.map((name) => (
            <th key={name} scope="col">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{children}</tbody>
      {omitted > 0 && (
        <tfoot>
          <tr>
            <td colSpan={columns.length}>and {formatNumber(omitted)} more</td>
          </tr>
        </tfoot>
      )}
    </table>
  )
}
