// Plain pools in a backup: their settings, their objects in all namespaces, their snapshots, and the keys of the cluster's clients. Each
// object is read in one state, but the backup takes no snapshot, because a pool snapshot would rule out images in the pool forever.
import { EMPTY_BYTES, SepiolaError } from '../../base/mod.ts'
import { type Pool, PoolFlag } from '../../maps/mod.ts'
import { allRepairs } from '../object-repair.ts'
import type { CaptureContext, DataKind, ReadContext, Repair, SectionReader, SectionWriter, Unreadable } from '../section.ts'
import { PoolCapture } from './capture.ts'
import { captureClientKeys, planClientKeys } from './client-keys.ts'
import { contentOf } from './objects.ts'
import { isPlainObject, isPlainPool } from './owners.ts'
import { findPlainRepair } from './repair.ts'
import { PoolRestore } from './restore.ts'
import { historiesOf, poolNameOf, SECTION } from './section.ts'

const selectedPools = ({ sections, selection }: ReadContext): SectionReader[] =>
  sections(SECTION).filter((section) => !selection || (selection.type === 'pool' && selection.name === poolNameOf(section)))

/** The flag `eio` fails every read of a pool. */
async function keepEarlier(context: CaptureContext, { name }: Pool, writer: SectionWriter): Promise<void> {
  let copy: Unreadable['copy'] = 'none'
  for await (const record of writer.previousRecords(EMPTY_BYTES)) {
    await writer.add(record)
    copy = 'earlier'
  }
  context.unreadable({ name: `rados:${name}/`, reason: "its pool has the flag 'eio'", copy })
}

export const poolsKind: DataKind = {
  async capture(context) {
    await context.rados.waitForLatestOsdMap()
    for (const pool of [...context.rados.osdMap.pools.values()]) {
      if (!isPlainPool(pool)) continue
      await context.section(SECTION + pool.name, async (writer) => {
        if (pool.flags & PoolFlag.eio) return keepEarlier(context, pool, writer)
        await new PoolCapture(context, pool, writer).run()
        // The objects of a deleted pool read as absent.
        if (!context.rados.osdMap.pools.has(pool.id))
          throw new SepiolaError('ESTALE', `pool '${pool.name}' was deleted during the backup; run the backup again`)
      })
    }
    await captureClientKeys(context)
  },

  async plan(context) {
    const { selection } = context
    const pools = selectedPools(context).map((section) => new PoolRestore(context, section, selection?.as ?? poolNameOf(section)))
    return [...pools, ...(!selection || selection.type === 'users' ? planClientKeys(context) : [])]
  },

  selects: ({ selection }, name) => selection?.type === 'pool' && name.startsWith(`rados:${selection.name}/`),

  sectionsOf: async (context) => selectedPools(context).map(({ name }) => name),

  async *contents(context) {
    for (const section of selectedPools(context)) {
      const pool = poolNameOf(section)
      for await (const { oid, namespace, head } of historiesOf(context, section)) {
        if (!head) continue
        const { object, chunks } = head
        yield {
          name: `rados:${pool}/${oid}`,
          type: 'object',
          size: object.size,
          modifiedMs: object.mtimeMs,
          path: ['rados', pool, ...(namespace === '' ? [] : [namespace]), oid],
          data: () => contentOf(context, object, chunks).data,
        }
      }
    }
  },

  async findRepair(context, entry) {
    if (entry.type !== 'rados') return undefined
    const pool = context.rados.osdMap.poolByName(entry.pool)
    const section = context.sections(SECTION).find((one) => poolNameOf(one) === entry.pool)
    if (!pool || !section || !isPlainObject(pool, entry.oid)) return undefined
    const repairs: (Repair | undefined)[] = []
    for (const object of entry.objects) repairs.push(await findPlainRepair(context, section, object))
    return allRepairs(repairs)
  },
}
