// A plain data table.
import type { ComponentChildren } from 'preact'

interface Props {
  caption: ComponentChildren
  columns: string[]
  hide?: 'caption' | 'columns' // a part that only screen readers get
  class?: string
  tabIndex?: number // 0 lets keyboard users scroll a wide table
  footer?: ComponentChildren
  children: ComponentChildren // the rows
}

export function Table({ caption, columns, hide, class: extra = '', tabIndex, footer, children }: Props) {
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
      {footer && (
        <tfoot>
          <tr>
            <td colSpan={columns.length}>{footer}</td>
          </tr>
        </tfoot>
      )}
    </table>
  )
}
