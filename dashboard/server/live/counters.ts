// Polls the counters of all OSDs that are up. Each OSD has at most one pending request and a round has a short deadline, so a paused OSD
// blocks no other.
import { isInterruption, logFailure, type OsdPerfDump, processLog } from '../../../src/base/mod.ts'
import { withDeadline } from '../../../src/env/mod.ts'
import { timers } from '../../../src/env/node/timers.ts'
import type { Rados } from '../../../src/librados/mod.ts'
import type { Reading, Span } from './rates.ts'

const ROUND_MS = 700
const SILENT_MS = 1500
const TIMEOUT_MS = 5000

interface PollState {
  isOpen: boolean
  unansweredSinceMs?: number
  /** A late reply is used in the next round. */
  fresh?: Reading
  last?: Reading
  /** The last time at which the OSD was down or did not exist. A new process has done all its work since then. */
  absentAtMs?: number
}

export class Counters {
  readonly #osds = new Map<number, PollState>()
  #lastRoundMs: number | undefined

  isSilent(osd: number): boolean {
    const sinceMs = this.#osds.get(osd)?.unansweredSinceMs
    return sinceMs !== undefined && performance.now() - sinceMs > SILENT_MS
  }

  async round(rados: Rados): Promise<Span[]> {
    const nowMs = performance.now()
    const answers = rados.osdMap.osds.map(async ({ id, up, addr }) => {
      const asked = this.#osds.get(id) ?? { isOpen: false, absentAtMs: this.#lastRoundMs }
      this.#osds.set(id, asked)
      if (!up) {
        asked.unansweredSinceMs = undefined
        asked.absentAtMs = nowMs
      } else if (!asked.isOpen) await read(rados, id, addr?.nonce ?? 0, asked)
    })
    this.#lastRoundMs = nowMs
    await withDeadline(timers, { ms: ROUND_MS }, Promise.all(answers))
    return [...this.#osds].flatMap(([osd, asked]) => takeSpan(osd, asked) ?? [])
  }
}

async function read(rados: Rados, id: number, nonce: number, asked: PollState): Promise<void> {
  asked.isOpen = true
  asked.unansweredSinceMs ??= performance.now()
  const answer = await rados
    .tellOsd(id, { prefix: 'perf dump' }, { timeoutMs: TIMEOUT_MS })
    .catch(logFailure(processLog, `cannot read the counters of osd.${id}`, isInterruption, 'ENXIO'))
  asked.isOpen = false
  if (!answer) return
  const { osd, pools, recovery_from } = answer.json as OsdPerfDump
  asked.fresh = { osd, pools, recovery_from, nonce, atMs: performance.now() }
  asked.unansweredSinceMs = undefined
}

function takeSpan(osd: number, asked: PollState): Span | undefined {
  const { last, fresh, absentAtMs } = asked
  if (!fresh) return undefined
  asked.last = fresh
  asked.fresh = asked.absentAtMs = undefined
  const fromMs = absentAtMs !== undefined && absentAtMs < fresh.atMs ? absentAtMs : last?.atMs
  if (fromMs === undefined) return undefined
  return { osd, before: last?.nonce === fresh.nonce ? last : undefined, after: fresh, seconds: (fresh.atMs - fromMs) / 1000 }
}
