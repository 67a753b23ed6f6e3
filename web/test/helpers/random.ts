import { createHash } from 'node:crypto'

/** Draws numbers that depend only on a seed. */
export class Random {
  private draws = 0

  constructor(private readonly seed: number) {}

  below(n: number): number {
    return createHash('sha256').update(`${this.seed} ${this.draws++}`).digest().readUInt32BE() % n
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)]
  }

  shuffle<T>(choices: readonly T[]): T[] {
    const left = [...choices]
    return choices.map(() => left.splice(this.below(left.length), 1)[0])
  }
}
