// Limits how many payments the page learns of, so that its cost does not grow with the traffic. It is a token bucket: a
// burst arrives whole, and of a steady stream the page gets the newest few with each update.

const burst = 100
const perSecond = 8
const least = 2 // the limit also applies to the user's own payments and to double spends, so it must not reach 0

export class PaymentQuota {
  private tokens = burst
  private refilledAt = 0 // in ms

  /** Returns how many payments to ask for. */
  available(now: number): number {
    this.tokens = Math.min(burst, this.tokens + (Math.max(0, now - this.refilledAt) / 1000) * perSecond)
    this.refilledAt = now
    return Math.max(least, Math.floor(this.tokens))
  }

  spend(payments: number): void {
    this.tokens = Math.max(0, this.tokens - payments)
  }
}
