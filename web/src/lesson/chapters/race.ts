// Derives the state of an attack from its run.
import { beliefsOf } from '../../model/beliefs'
import { branchesOf, type Branch } from '../../model/branches'
import { t } from '../../text/catalogue'
import type { Run } from '../useRun'

const racing = 1 // the step in which both sides mine
export const published = 2
export const hopeless = 5 // number of blocks behind at which the simulator ends the race

/** Describes the bet with an index. */
export const inTen = (bet: number): string =>
  [t('no attack wins'), t('two attacks in ten win'), t('five attacks in ten win')][bet]

export type Race = ReturnType<typeof raceOf>

/** `depth` is the number of confirmations that the shop waits for. */
export function raceOf({ scene, step, waiting, tipBefore }: Run, depth: number) {
  const fork = tipBefore(racing, 'you').height
  const [theirs, yours] = [tipBefore(published, 'ben'), tipBefore(published, 'you')]
  const [others, you] = [theirs.height - fork, yours.height - fork]
  const confirmations = scene.depth('COFFEE', theirs)
  const convinced = scene.nodes.filter((n) => n.name !== 'you' && scene.depth('BACK', n.tip) > 0).length
  const powers = scene.update!.nodes.map((n) => n.power)
  const share = Math.round((100 * powers[scene.info.names.indexOf('you')]) / powers.reduce((a, b) => a + b))
  const states = [
    'ready',
    !waiting ? 'racing' : you > others ? 'ahead' : 'lost',
    !waiting ? 'publishing' : convinced ? 'won' : 'lost',
  ] as const
  const paidAt = confirmations ? others - confirmations + 1 : 1 // position of the payment's block after the fork
  return {
    state: states[step],
    fork,
    others,
    you,
    depth,
    share,
    convinced,
    paidAt,
    paid: confirmations > 0,
    served: confirmations >= depth,
    secret: step < published,
  }
}

/** Returns the tree of an attack. Until it is published, the student's branch is drawn as a secret one. */
export function raceBranches({ scene, step }: Run): Branch[] {
  const nodes = scene.nodes.map((n) =>
    n.name === 'you' && step === racing ? { ...n, behaviour: 'double-spending' } : n,
  )
  const notes = { [scene.payment('COFFEE')]: t('you pay ben'), [scene.payment('BACK')]: t('you keep the coin') }
  return branchesOf(beliefsOf({ ...scene, nodes }, { common: ['ben'] }), { notes })
}
