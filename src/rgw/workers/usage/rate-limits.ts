// Rate limits of buckets, as in Ceph: each gateway allows a bucket a number of requests and of bytes per minute.
//
// An allowance refills continuously. Bytes are counted when a request has ended, so a large transfer completes and delays later requests,
// by at most a minute. The gateway's first thread keeps the allowances.

import type { Clock } from '../../../env/mod.ts'
import { S3Error } from '../../common/errors.ts'
import type { Threads } from '../../common/threads/mod.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { parsedSetting, withSetting } from '../../storage/buckets/settings.ts'

export const rateNames = ['max_read_ops', 'max_write_ops', 'max_read_bytes', 'max_write_bytes', 'max_list_ops', 'max_delete_ops'] as const
type RateName = (typeof rateNames)[number]
/** Ceph's JSON format, which is also the stored format. 0 imposes no limit. */
export type RateLimit = Readonly<Record<RateName, number> & { enabled: boolean }>

const SETTING = 'ratelimit'
const MINUTE_MS = 60_000
const BUCKETS_MAX = 10_000
const NO_LIMIT = { ...Object.fromEntries(rateNames.map((name) => [name, 0])), enabled: false } as RateLimit

const stored = parsedSetting(SETTING, (document): RateLimit => ({ ...NO_LIMIT, ...JSON.parse(Buffer.from(document).toString()) }))
export const rateLimitOf = (bucket: Bucket): RateLimit => stored(bucket) ?? NO_LIMIT
export const withRateLimit = (bucket: Bucket, limit: RateLimit): Bucket => withSetting(bucket, SETTING, Buffer.from(JSON.stringify(limit)))

const isRead = (method: string): boolean => method === 'GET' || method === 'HEAD'

interface Spent {
  atMs: number
  readonly amounts: Map<RateName, number>
}

export class RateLimits {
  readonly #clock: Clock
  /** By bucket ID. */
  readonly #spent = new Map<string, Spent>()
  readonly #threads: Threads
  readonly #admit: (id: string, limit: RateLimit, method: string, action: string) => Promise<void>
  readonly #spend: (id: string, limit: RateLimit, name: RateName, bytes: number) => void

  constructor(clock: Clock, threads: Threads) {
    this.#threads = threads
    this.#admit = threads.onFirst('admit', this.#admitHere.bind(this))
    this.#spend = threads.toFirst('spend', this.#spendHere.bind(this))
    this.#clock = clock
  }

  /** Returns what a bucket has spent of its allowances, after refilling them. */
  #amounts(id: string, limit: RateLimit): Spent['amounts'] {
    const nowMs = this.#clock.monotonic()
    const spent = this.#spent.get(id) ?? { atMs: nowMs, amounts: new Map() }
    if (this.#spent.size >= BUCKETS_MAX && !this.#spent.has(id)) this.#spent.delete(this.#spent.keys().next().value as string)
    this.#spent.set(id, spent)
    for (const [name, amount] of spent.amounts as Spent['amounts'])
      spent.amounts.set(name, Math.max(0, Math.min(amount, 2 * limit[name]) - (limit[name] * (nowMs - spent.atMs)) / MINUTE_MS))
    spent.atMs = nowMs
    return spent.amounts
  }

  /** Counts a request. @param action as policies name it. @throws S3Error SlowDown. */
  admit(bucket: Bucket, method: string, action: string): Promise<void> | undefined {
    const limit = rateLimitOf(bucket)
    return limit.enabled ? this.#admit(bucket.id, limit, method, action) : undefined
  }
  async #admitHere(id: string, limit: RateLimit, method: string, action: string): Promise<void> {
    const kind = isRead(method) ? 'read' : 'write'
    // The bytes of a request that has ended may still be on their way.
    if (limit[`max_${kind}_bytes`] > 0) await this.#threads.settle()
    const amounts = this.#amounts(id, limit)
    const counted: RateName[] = [`max_${kind}_ops`]
    if (method === 'GET' && action.startsWith('s3:ListBucket')) counted.push('max_list_ops')
    if (action.startsWith('s3:DeleteObject')) counted.push('max_delete_ops')
    const exceeded = [...counted, `max_${kind}_bytes` as const].find(
      (name) => limit[name] > 0 && (amounts.get(name) ?? 0) + 1 > limit[name],
    )
    if (exceeded) throw new S3Error('SlowDown', `The bucket has reached its rate limit: ${exceeded} is ${limit[exceeded]} per minute.`)
    for (const name of counted) amounts.set(name, (amounts.get(name) ?? 0) + 1)
  }

  /** Returns the function that counts the bytes of a request, or undefined if the bucket has no rate limit. */
  meterOf(bucket: Bucket, method: string): ((sentBytes: number, receivedBytes: number) => void) | undefined {
    const limit = rateLimitOf(bucket)
    if (!limit.enabled) return undefined
    return (sentBytes, receivedBytes) => {
      const [name, bytes] = isRead(method) ? (['max_read_bytes', sentBytes] as const) : (['max_write_bytes', receivedBytes] as const)
      this.#spend(bucket.id, limit, name, bytes)
    }
  }
  #spendHere(id: string, limit: RateLimit, name: RateName, bytes: number): void {
    const amounts = this.#amounts(id, limit)
    amounts.set(name, (amounts.get(name) ?? 0) + bytes)
  }
}
