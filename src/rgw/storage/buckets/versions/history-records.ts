// Reads and replaces all records of a key's history (../history.ts), for the repair of a history that has lost some of them.
import { fromUtf8 } from '../../../../base/mod.ts'
import { isCode } from '../../../common/errors.ts'
import { allEntries, EVEN_IF_FULL, type WriteOp } from '../../../common/rados.ts'
import type { StoreContext } from '../context.ts'
import { decodeVersion, isNoteName, pairsOf, type Version } from '../history.ts'
import { historyName } from '../layout.ts'

export interface WholeHistory {
  /** The RADOS version from before the records were read. Undefined if the key has no history. */
  readonly version: number | undefined
  /** Every version of which a record or its copy is left. */
  readonly versions: readonly Version[]
  /** The version IDs by tag. They may outlast the records of their versions. */
  readonly ids: ReadonlyMap<string, string>
  /** All omap keys, except the notes of replication. */
  readonly names: ReadonlySet<string>
}

export async function readWholeHistory({ pools }: StoreContext, bucketId: string, key: string): Promise<WholeHistory> {
  const oid = historyName(bucketId, key)
  const stat = await pools.index.stat(oid).catch((error: unknown) => (isCode(error, 'ENOENT') ? undefined : Promise.reject(error)))
  const entries = stat ? await allEntries(pools.index, oid) : []
  const [versions, ids] = [new Map<string, Version>(), new Map<string, string>()]
  for (const [name, value] of entries) {
    if (name.startsWith('t')) ids.set(name.slice(1), fromUtf8(value))
    else if (!name.startsWith('q')) {
      const version = decodeVersion(value)
      versions.set(version.id, version)
    }
  }
  const names = new Set(entries.map(([name]) => name).filter((name) => !isNoteName(name)))
  return { version: stat?.version, versions: [...versions.values()], ids, names }
}

/** Whether a history has exactly the records that its versions need. */
export function isComplete({ versions, names }: WholeHistory): boolean {
  const needed = new Set(versions.flatMap(pairsOf).map(([name]) => name))
  return needed.size === names.size && [...needed].every((name) => names.has(name))
}

/** Writes only the records that differ. @returns false if the history has changed since it was read. */
export async function replaceHistory(
  { pools }: StoreContext,
  bucketId: string,
  key: string,
  { version, names }: WholeHistory,
  versions: readonly Version[],
): Promise<boolean> {
  const wanted = new Map(versions.toReversed().flatMap(pairsOf))
  const build = (op: WriteOp): void => {
    if (version === undefined) op.create({ exclusive: true })
    else op.assertExists().assertVersion(version)
    op.omapRmKeys([...names].filter((name) => !wanted.has(name))).omapSet([...wanted].filter(([name]) => !names.has(name)))
  }
  try {
    await pools.index.operate(historyName(bucketId, key), build, EVEN_IF_FULL)
    return true
  } catch (error) {
    if (isCode(error, 'EEXIST', 'ENOENT', 'ERANGE', 'EOVERFLOW')) return false
    throw error
  }
}
