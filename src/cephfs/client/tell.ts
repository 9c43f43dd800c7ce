// Commands to a metadata server itself, as `ceph tell mds.NAME` sends them: sessions, journal, cache, scrub.
import { SepiolaError } from '../../base/mod.ts'
import type { Rados } from '../../librados/mod.ts'
import type { FSMap, MdsInfo } from '../../maps/mod.ts'
import { requestOnce } from '../../msg/mod.ts'
import { portOf } from './rados-port.ts'

export interface TellReply {
  /** 0, or a negative errno. */
  readonly code: number
  /** A sentence for people. */
  readonly text: string
  /** What was asked for, JSON. */
  readonly data: Uint8Array
}

const MAP_TIMEOUT_MS = 10_000
const TIMEOUT_MS = 300_000

/** The daemon that `who` names: "a", a rank "0" of the first file system, or "NAME:RANK" of another. */
export function findMds(map: FSMap, who: string): MdsInfo | undefined {
  const rank = /^(?:(.+):)?(\d+)$/.exec(who)
  const named = map.daemonByName(who)
  if (named || !rank) return named
  const fs = rank[1] === undefined ? map.filesystems[0] : map.fsByName(rank[1])
  return fs && map.holder(fs.fscid, Number(rank[2]))
}

/** The FSMap as the monitors have it now. @throws SepiolaError ETIMEDOUT. */
export function currentFsMap(rados: Rados): Promise<FSMap> {
  const port = portOf(rados)
  return new Promise((resolve, reject) => {
    let unsubscribe: (() => void) | undefined
    // It may be called in the turn of the subscription.
    const done = (): void => {
      timer.cancel()
      port.env.timers.soon(() => unsubscribe?.())
    }
    const timer = port.env.timers.after(MAP_TIMEOUT_MS, () => {
      done()
      reject(new SepiolaError('ETIMEDOUT', 'the monitors told of no file systems'))
    })
    unsubscribe = port.subscribeFsMap((map) => {
      done()
      resolve(map)
    })
  })
}

/**
 * Sends one command and waits for its answer.
 * @param command `{ prefix: 'session ls', ... }`.
 * @throws SepiolaError ENOENT (no such daemon), ECONNRESET (it has ended), ETIMEDOUT.
 */
export async function tellMds(rados: Rados, who: string, command: object, signal?: AbortSignal): Promise<TellReply> {
  const port = portOf(rados)
  const map = await currentFsMap(rados)
  const found = findMds(map, who)
  if (!found)
    throw new SepiolaError('ENOENT', `there is no mds.${who}: there is ${map.daemons.map((d) => `mds.${d.name}`).join(', ') || 'none'}`)
  const { addr, name } = found
  if (!addr) throw new SepiolaError('ENOENT', `mds.${name} has no address`)
  return requestOnce(port.env.timers, port.createMessenger, {
    who: `mds.${name}`,
    addr,
    peerType: 'mds',
    question: { type: 'MdsCommand', body: { tid: 1, cmd: JSON.stringify(command) } },
    answer: (message) =>
      message.type === 'MdsCommandReply' ? { code: message.body.rc, text: message.body.outs, data: message.data } : undefined,
    timeoutMs: TIMEOUT_MS,
    signal,
  })
}
