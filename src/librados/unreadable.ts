// Lists the RADOS objects that cannot be read. The monitors know which PGs have such objects, and each PG's primary knows their names.
import { ask } from '../base/commands/ask.ts'
import type { DamagedPgs } from '../base/commands/replies.ts'
import { forEachLimit, pgIdString, SepiolaError } from '../base/mod.ts'
import type { Rados } from './client.ts'
import { isCode } from './pool/errors.ts'

export interface UnreadableObject {
  readonly pgid: string
  readonly namespace: string
  readonly oid: string
  /** The ID of the clone, or 0 for the head. */
  readonly snap: number
  /** `unreadable` if every replica is damaged, and `unfound` if no running OSD has the current version. */
  readonly state: 'unreadable' | 'unfound'
  /** The part of the data that contains all damage. A length of 0 means the whole object. */
  readonly offset: number
  readonly length: number
}
/** The reply to `pg PGID list_unreadable`. */
export interface PgDamage {
  readonly objects: readonly Omit<UnreadableObject, 'pgid'>[]
  /** Whether the PG has more such objects than it can list. */
  readonly more: boolean
  readonly last_deep_scrub_ms: number
  readonly scrub: { readonly pending: boolean; readonly possible: boolean; readonly objects: number }
}
export interface UnreadableObjects {
  readonly objects: readonly UnreadableObject[]
  readonly more: boolean
  /** The PGs that did not answer. */
  readonly silent: readonly string[]
}

const TIMEOUT_MS = 10_000
const PGS_AT_A_TIME = 64

/** @throws RadosError ETIMEDOUT, EACCES, or EINVAL if the monitors run an earlier release. */
export function damagedPgs(rados: Pick<Rados, 'monCommand'>, signal: AbortSignal): Promise<DamagedPgs> {
  return ask(
    rados,
    { prefix: 'pg ls-unreadable' },
    { signal, timeoutMs: TIMEOUT_MS, explain: ({ outs }) => `cannot list the PGs that have unreadable objects: ${outs}` },
  )
}

/** A key without any OSD capabilities gets EPERM, and a key with too few gets EACCES. */
export const isDenied = (error: unknown): boolean => isCode(error, 'EACCES') || isCode(error, 'EPERM')

/** Returns undefined if the PG is not active or does not answer in time. @throws RadosError EACCES, EPERM. */
export async function damageOfPg(rados: Pick<Rados, 'tellPg'>, pgid: string, signal: AbortSignal): Promise<PgDamage | undefined> {
  try {
    return (await rados.tellPg(pgid, { prefix: 'list_unreadable' }, { signal, timeoutMs: TIMEOUT_MS })).json as PgDamage
  } catch (error) {
    signal.throwIfAborted()
    if (!(error instanceof SepiolaError) || isDenied(error)) throw error
    return undefined
  }
}

/** Collects the lists of these PGs, in their order. */
export async function unreadableObjects(
  rados: Pick<Rados, 'tellPg'>,
  pgids: readonly string[],
  signal: AbortSignal,
): Promise<UnreadableObjects> {
  const replies = new Map<string, PgDamage | undefined>()
  await forEachLimit(pgids, PGS_AT_A_TIME, async (pgid) => void replies.set(pgid, await damageOfPg(rados, pgid, signal)))
  return {
    objects: pgids.flatMap((pgid) => replies.get(pgid)?.objects.map((object) => ({ ...object, pgid })) ?? []),
    more: pgids.some((pgid) => replies.get(pgid)?.more),
    silent: pgids.filter((pgid) => !replies.get(pgid)),
  }
}

/**
 * Asks the PGs again. A search for an object's owner ends with this check, because it finds a wrong owner or none for an object that was
 * removed meanwhile.
 * @returns `kept`, the objects that are still listed or whose PG is silent or lists only a part of its damage, and `clones`, the newly
 * listed clones to which a write has left the damage of a head.
 */
export async function stillUnreadable<T extends UnreadableObject>(
  rados: Pick<Rados, 'tellPg' | 'waitForLatestOsdMap' | 'osdMap'>,
  objects: readonly T[],
  signal: AbortSignal,
): Promise<{ kept: T[]; clones: UnreadableObject[] }> {
  const keyOf = ({ namespace, oid, snap }: PgDamage['objects'][number]): string => JSON.stringify([namespace, oid, snap])
  const cleared = new Set<T>()
  const clones: UnreadableObject[] = []
  await forEachLimit(
    Map.groupBy(objects, ({ pgid }) => pgid),
    PGS_AT_A_TIME,
    async ([pgid, own]) => {
      const reply = await damageOfPg(rados, pgid, signal)
      if (!reply || reply.more) return
      const listed = new Set(reply.objects.map(keyOf))
      for (const object of own) if (!listed.has(keyOf(object))) cleared.add(object)
      const known = new Set(own.map(keyOf))
      for (const object of reply.objects) {
        const head = keyOf({ ...object, snap: 0 })
        if (!known.has(keyOf(object)) && known.has(head) && !listed.has(head)) clones.push({ ...object, pgid })
      }
    },
  )
  if (cleared.size > 0) await rados.waitForLatestOsdMap()
  // After a split, another PG may list the object.
  const hasMoved = ({ pgid, namespace, oid }: T): boolean => {
    const pg = rados.osdMap.objectToPg(Number.parseInt(pgid, 10), { name: oid, namespace })
    return pg !== undefined && pgIdString(pg) !== pgid
  }
  return { kept: objects.filter((object) => !cleared.has(object) || hasMoved(object)), clones }
}

/** Returns the unreadable objects that the monitors know of. Ceph and earlier releases keep no such list, so it is empty there. */
export async function knownUnreadable(
  rados: Pick<Rados, 'monCommand' | 'tellPg'> & { readonly protocol?: string },
  signal: AbortSignal,
  isWanted: (pgid: string) => boolean = () => true,
): Promise<readonly UnreadableObject[]> {
  if (rados.protocol === 'ceph') return []
  const { pgs } = await damagedPgs(rados, signal).catch((error: unknown) => (isCode(error, 'EINVAL') ? { pgs: [] } : Promise.reject(error)))
  return (await unreadableObjects(rados, pgs.map(({ pgid }) => pgid).filter(isWanted), signal)).objects
}
