import type { ComponentChildren, ComponentProps } from 'preact'
import { Captions } from '../components/Face'
import { NetworkDiagram } from '../components/NetworkDiagram'
import { useNarrow } from '../hooks/common'
import { lessonLayout } from '../model/layout'

type Props = Omit<ComponentProps<typeof NetworkDiagram>, 'layout'> & { captions: ComponentChildren }

/** The lesson's twelve nodes, with captions below them. */
export function NetworkStage({ captions, ...diagram }: Props) {
  const names = diagram.beliefs.nodes.map((n) => n.name)
  return (
    <>
      <div class="lesson-network">
        <NetworkDiagram you="you" {...diagram} layout={lessonLayout(names, useNarrow())} />
      </div>
      <Captions>{captions}</Captions>
    </>
  )
}
