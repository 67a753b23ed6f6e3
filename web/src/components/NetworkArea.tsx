// The large area of a home page: the network diagram and, if a payment is selected, the chart of its depth.
import type { ComponentChildren } from 'preact'
import type { Layout } from '../model/layout'
import { t } from '../text/catalogue'

interface Props {
  layout: Layout // of the diagram, by which menus are placed
  chart?: ComponentChildren
  children: ComponentChildren
}

export function NetworkArea({ layout, chart, children }: Props) {
  return (
    <section
      class={chart ? 'net charted' : 'net'}
      style={{ '--w': layout.width, '--h': layout.height }}
      aria-label={t('Network')}
    >
      {children}
      {chart}
    </section>
  )
}
