// The requests that clients report as unanswered. They show a stall that the OSD does not know of, because the requests or the replies are
// lost. Every monitor keeps the reports in memory for a few seconds, and a client repeats its report for as long as its requests wait.
import type { pb } from '../../../../proto/mod.ts'
import type { OSDMap } from '../../../maps/mod.ts'
import { type Check, check, plural } from './result.ts'

const FRESH_MS = 5000
const REPORTS_MAX = 1000

interface Wait extends Pick<pb.ClientWait, 'osd' | 'count' | 'waitedMs'> {
  readonly client: string
  readonly atMs: number
}

export class ClientWaits {
  readonly #waits = new Map<string, Wait>()

  /** @param complaintMs the time from which a request to this OSD counts as slow. */
  take(client: string, { osd, count, waitedMs, nonce }: pb.ClientWait, complaintMs: number, atMs: number): void {
    const key = `${client} ${nonce} ${osd}`
    this.#waits.delete(key)
    if (count > 0 && waitedMs >= complaintMs && this.#waits.size < REPORTS_MAX) this.#waits.set(key, { client, osd, count, waitedMs, atMs })
  }
  expire(map: OSDMap | undefined, nowMs: number): void {
    for (const [key, { osd, atMs }] of this.#waits) if (nowMs - atMs > FRESH_MS || !map?.isUp(osd)) this.#waits.delete(key)
  }

  /** @param isExplained returns true for a wait whose cause has its own check. */
  healthCheck(isExplained: (client: string, osd: number) => boolean): Check | undefined {
    const waits = [...this.#waits.values()].filter(({ client, osd }) => !isExplained(client, osd)).sort((a, b) => b.waitedMs - a.waitedMs)
    const [oldest] = waits
    if (!oldest) return undefined
    const total = waits.reduce((sum, { count }) => sum + count, 0)
    const seconds = ({ waitedMs }: Wait): number => Math.floor(waitedMs / 1000)
    return check(
      'SLOW_OPS',
      'HEALTH_WARN',
      `${total} slow ops, oldest one blocked for ${seconds(oldest)} sec, ${oldest.client} gets no reply from osd.${oldest.osd}.`,
      waits.map((wait) => `${wait.client} has waited ${seconds(wait)} sec for osd.${wait.osd}, with ${plural(wait.count, 'request')}`),
      total,
    )
  }
}
