// Plain pools in a backup: their settings, their objects in all namespaces, and the keys of the cluster's clients. Each object is read in
// one state, but the pool has no snapshot, because a pool snapshot would rule out images in it forever.
import { pb } from '../../../proto/mod.ts'
import { forEachLimit, SepiolaError } from '../../base/mod.ts'
import { absent, type RadosIoCtx } from '../../librados/mod.ts'
import { objectHash, type Pool } from '../../maps/mod.ts'
import { reverseBits } from '../../store/mod.ts'
import type { BackupRecord, CaptureContext, DataKind, RestoreContext, RestoreStep, SectionReader, SectionWriter } from '../section.ts'
import { isBackupSnapshot } from '../section.ts'
import { inOrder } from './ahead.ts'
import { captureClientKeys, planClientKeys } from './client-keys.ts'
import { createObject } from './create-object.ts'
import { contentOf, ObjectCopier } from './objects.ts'
import { isPlainObject, isPlainPool, strayFinder } from './owners.ts'
import { decodeValue, joinKey, splitKey } from './records.ts'
import { restorePool, restoreQuotas, settingsOf } from './settings.ts'

/** A section's first record has the settings. The others have the keys HASH, NAMESPACE, NAME, which is the order of a listing. */
const SECTION = 'pools/pool/'
const SETTINGS_KEY = joinKey('')
const OBJECTS_AT_A_TIME = 32

async function capturePool(context: CaptureContext, pool: Pool, writer: SectionWriter): Promise<void> {
  const { rados, signal } = context
  await writer.add({ key: SETTINGS_KEY, value: pb.BackupPool.encode(settingsOf(rados.osdMap, pool)), chunks: [] })
  const whole = await rados.openPool(pool.id)
  const copier = new ObjectCopier()
  const isStray = strayFinder(whole)
  let stray: string | undefined
  const captured = inOrder(whole.list({ allNamespaces: true, signal }), OBJECTS_AT_A_TIME, async ({ oid, namespace, locatorKey = '' }) => {
    if (!isPlainObject(pool, oid)) {
      if (stray === undefined && (await isStray({ oid, namespace }))) stray = oid
      return undefined
    }
    const position = reverseBits(objectHash(oid, namespace, locatorKey))
    const key = joinKey(position.toString(16).padStart(8, '0'), namespace, oid)
    const io = whole.withNamespace(namespace).withLocatorKey(locatorKey)
    return copier.capture(context, writer, { io, oid, key, fields: { locator: locatorKey }, isMutable: true })
  })
  for await (const one of captured) if (one) await writer.add(one.record)
  if (stray !== undefined)
    context.note(`objects of pool '${pool.name}' with names that are reserved for images, such as '${stray}', are not in the backup`)
}

async function* objectsOf(section: SectionReader, pool: RadosIoCtx) {
  for await (const { key, value, chunks } of section.records()) {
    const [, namespace = '', oid] = splitKey(key)
    if (oid === undefined) continue
    const object = decodeValue(pb.BackupRadosObject, value)
    yield { io: pool.withNamespace(namespace).withLocatorKey(object.locator), oid, object, chunks }
  }
}

function poolStep(context: RestoreContext, section: SectionReader, name: string): RestoreStep {
  const { rados, signal } = context
  return {
    name: `pool ${name}`,
    async conflicts() {
      const pool = await absent(rados.openPool(name))
      if (!pool || (await pool.list({ allNamespaces: true, pageSize: 1, signal })[Symbol.asyncIterator]().next()).done) return false
      for await (const stat of inOrder(objectsOf(section, pool), OBJECTS_AT_A_TIME, ({ io, oid }) => absent(io.stat(oid, { signal }))))
        if (stat) return true
      return false
    },
    async run(isResumed) {
      const saved = decodeValue(pb.BackupPool, ((await section.get(SETTINGS_KEY)) as BackupRecord).value)
      await restorePool(context, saved, name)
      const copier = new ObjectCopier()
      let kept = 0
      await forEachLimit(objectsOf(section, await rados.openPool(name)), OBJECTS_AT_A_TIME, async ({ io, oid, object, chunks }) => {
        if (!(await copier.admit(object.size, () => createObject(context, io, oid, contentOf(context, object, chunks))))) kept++
      })
      if (kept > 0 && !isResumed) context.note(`${kept} objects of pool '${name}' were created during the restore, and were not replaced`)
      await restoreQuotas(context, saved, name)
    },
  }
}

export const poolsKind: DataKind = {
  async capture(context) {
    await context.rados.waitForLatestOsdMap()
    for (const pool of [...context.rados.osdMap.pools.values()]) {
      if (pool.poolSnaps.some(({ name }) => !isBackupSnapshot(name)))
        context.note(`the snapshots of pool '${pool.name}' are not in the backup`)
      if (!isPlainPool(pool)) continue
      await context.section(SECTION + pool.name, async (writer) => {
        await capturePool(context, pool, writer)
        // The objects of a deleted pool read as absent.
        if (!context.rados.osdMap.pools.has(pool.id))
          throw new SepiolaError('ESTALE', `pool '${pool.name}' was deleted during the backup; run the backup again`)
      })
    }
    await captureClientKeys(context)
  },

  async plan(context) {
    const { selection } = context
    const pools = context.sections(SECTION).map((section) => ({ section, name: section.name.slice(SECTION.length) }))
    if (!selection) return [...pools.map(({ section, name }) => poolStep(context, section, name)), ...planClientKeys(context)]
    const chosen = pools.filter(({ name }) => selection.type === 'pool' && name === selection.name)
    return chosen.map(({ section, name }) => poolStep(context, section, selection.as ?? name))
  },
}
