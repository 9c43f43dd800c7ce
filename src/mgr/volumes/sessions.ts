// Evicts sessions at the metadata server of a file system.
import { errorCodeOf, fromUtf8, SepiolaError } from '../../base/mod.ts'
import { tellMds } from '../../cephfs/mod.ts'
import { sleep } from '../../env/mod.ts'
import type { Rados } from '../../librados/mod.ts'

const POLL_MS = 50
const POLLS_MAX = 600

export interface MdsSession {
  readonly id: number
  readonly entity: string
  /** The address of the client's librados connection. */
  readonly inst: string
  readonly client_metadata: Readonly<Record<string, string>>
}

/** Resolves when the matching clients have been blocklisted and their sessions have ended. @throws SepiolaError. */
export async function evictSessions(
  rados: Rados,
  fs: string,
  matches: (session: MdsSession) => boolean,
  signal?: AbortSignal,
): Promise<void> {
  const tell = (command: object) => tellMds(rados, `${fs}:0`, command, signal)
  const list = async (): Promise<MdsSession[]> => {
    const { code, text, data } = await tell({ prefix: 'session ls' })
    if (code < 0) throw new SepiolaError(errorCodeOf(code), `cannot list the clients of '${fs}': ${text}`)
    return JSON.parse(fromUtf8(data)) as MdsSession[]
  }
  let left = (await list()).filter(matches)
  for (let polls = 0; left.length > 0; polls++) {
    if (polls === POLLS_MAX) throw new SepiolaError('ETIMEDOUT', `the clients of '${fs}' have not been evicted yet; check the monitors`)
    for (const { id } of left) await tell({ prefix: 'session evict', id })
    await sleep(rados.env.timers, POLL_MS)
    const ids = new Set(left.map(({ id }) => id))
    left = (await list()).filter(({ id }) => ids.has(id))
  }
}
