// The validators' votes as the nodes see them: one row of shields for each side of a cut or a conflict.
import type { Beliefs } from '../model/beliefs'
import { convictionsOf } from '../model/moment'
import { votesBySide, type SideVotes } from '../model/votes'
import { rich, t, tn } from '../text/catalogue'
import { capitalise, formatName, listParts } from '../text/format'
import { Caption, Shield } from './Face'

interface TalliesProps {
  beliefs: Beliefs
  accused?: string[] // marked among the voters; by default, the validators that each side has convicted
  standsAlone?: boolean // names the sides and a stall, which the lesson's drawing and text do otherwise
}

export function Tallies({ beliefs, accused, standsAlone }: TalliesProps) {
  const views = votesBySide(beliefs)
  return (
    <>
      {views.map((view, i) => (
        <Tally
          key={i}
          view={view}
          accused={accused ?? view.convicted?.map((c) => c.validator) ?? []}
          side={standsAlone && views.length > 1 && t('on {node}’s side', { node: formatName(view.node) })}
          namesStall={standsAlone}
        />
      ))}
    </>
  )
}

/** Shows the tallies, and why each convicted validator was convicted. Without validators, it is empty. */
export function Votes({ beliefs }: { beliefs: Beliefs }) {
  const reasons = new Map(convictionsOf(beliefs.moment).map((c) => [c.validator, `${c.validator} ${c.why}.`]))
  return (
    <div class="votes">
      <Tallies beliefs={beliefs} standsAlone />
      {reasons.size > 0 && <p class="error">{[...reasons.values()].join(' ')}</p>}
    </div>
  )
}

const maxShields = 10

interface TallyProps {
  view: SideVotes
  accused: string[]
  side?: string | false
  namesStall?: boolean
}

function Tally({ view, accused, side, namesStall }: TallyProps) {
  const { node, validators, final, votes, voters, stall, rival, quorum, too_few: counted } = view
  const few = validators.length <= maxShields
  const { height } = final
  const [count, all] = [voters.length, validators.length]
  const progress = height > 0 ? t('final up to block {height}', { height }) : t('no block is final yet')
  // The node explains a stall in English. Only the usual reason is translated.
  const reason =
    counted && quorum
      ? tn('{count} of {n} vote, {quorum} needed', '{count} of {n} votes, {quorum} needed', all, {
          count: votes?.voters.length ?? 0,
          quorum,
        })
      : stall
  const trouble = reason && namesStall ? t('finality is stalled: {reason}', { reason }) : reason
  const title = rival ? t('block {height} is final', { height }) : trouble || progress
  const names = listParts(voters).map((part) => (accused.includes(part) ? <em key={part}>{part}</em> : part))
  const shields = (
    <svg class="shields" viewBox={`0 0 ${24 * validators.length} 28`} aria-hidden="true">
      {validators.map((name, i) => (
        <Shield key={name} x={12 + 24 * i} y={14} empty={i >= voters.length} />
      ))}
    </svg>
  )
  if (voters.length === 0) {
    const place = side || t('on {node}', { node: formatName(node) })
    return <Caption title={capitalise(title)} detail={`${stall && !rival ? progress : ''} ${place}`} />
  }
  const from = counted ? rich('from {names}', { names }) : rich('votes from {names}', { names })
  const cast = few ? from : tn('{count} of {n} vote', '{count} of {n} votes', all, { count })
  return <Caption sign={few && shields} title={capitalise(title)} detail={[side && `${side}: `, cast]} />
}
