// Name resolution for `locate`. It maps an S3 object, image, file or RADOS object to its RADOS objects, in steps that can be shown and
// rerun for timing.

import { STALLED } from '../base/log-lines.ts'
import { isInterruption, logFailure, processLog } from '../base/mod.ts'
import { unmountOnAbort } from '../cephfs/unmount-on-abort.ts'
import { absent, obstacleOfPools, type Rados, RadosError } from '../librados/mod.ts'
import { parseTarget, splitOffset, type Target } from './target.ts'

export interface Step {
  readonly what: string
  /** A description for display. */
  readonly text: string
  readonly details: Readonly<Record<string, unknown>>
  /** Repeats the read that a client performs at this step. */
  readonly run: (() => Promise<unknown>) | undefined
}
export interface ObjectRange {
  readonly pool: string
  readonly namespace: string
  readonly oid: string
  /** The snapshot ID, or 0 for the head. */
  readonly snap: number
  /** The byte range within the RADOS object. `at` is its offset in the S3 object, image or file. */
  readonly offset: number
  readonly length: number
  readonly at: number
  /** The name of the parent image, if the range belongs to a parent. */
  readonly of?: string
  /** True if the object is known not to exist. The range then reads as zeros, or from the parent whose range follows. */
  readonly absent?: boolean
}
export interface LocateResult {
  /** The full name of the target. */
  readonly name: string
  readonly size: number
  readonly steps: readonly Step[]
  /** The first ranges: at least as many as are to be shown. */
  readonly objects: readonly ObjectRange[]
  /** The total number of ranges. The ranges of a clone's parents are not counted. */
  readonly count: number
  close?(): Promise<void>
}
export interface LocateOptions {
  readonly fs: string | undefined
  readonly namespace: string
  readonly signal: AbortSignal
  readonly shown: number
  /** For an image or file without an offset, the byte at which the list of objects starts. */
  readonly from?: number
}
type TargetOf<D extends Target['kind']> = Extract<Target, { kind: D }>

const step = (what: string, text: string, details: Readonly<Record<string, unknown>>, run?: () => Promise<unknown>): Step => ({
  what,
  text,
  details,
  run,
})
const quoted = (text: string): string => JSON.stringify(text)

/**
 * Resolves a name. If it ends in something like +OFFSET, the whole text is tried as a name first. `target` is the interpretation that was
 * used.
 */
export async function locate(rados: Rados, text: string, options: LocateOptions): Promise<LocateResult & { readonly target: Target }> {
  const open = async (target: Target) => ({ ...(await resolveTarget(rados, target, options)), target })
  const target = parseTarget(text)
  if (target.kind === 'rados' || splitOffset(text) === undefined) return open(target)
  try {
    return await open(parseTarget(text, false))
  } catch (error) {
    const { code } = error as { code?: string }
    if (code !== 'ENOENT' && code !== 'EINVAL') throw error
    return open(target)
  }
}

export function resolveTarget(rados: Rados, target: Target, options: LocateOptions): Promise<LocateResult> {
  switch (target.kind) {
    case 'rados':
      return resolveRados(rados, target, options)
    case 's3':
      return resolveS3(rados, target)
    case 'rbd':
      return resolveRbd(rados, target, options)
    case 'cephfs':
      return resolveCephfs(rados, target, options)
  }
}

const STAT_TIMEOUT_MS = 5000

async function resolveRados(rados: Rados, { pool, oid }: TargetOf<'rados'>, { namespace, signal }: LocateOptions): Promise<LocateResult> {
  const io = await rados.openPool(pool, { namespace })
  const stat = await absent(io.stat(oid, { signal, timeoutMs: STAT_TIMEOUT_MS })).catch(async (error: unknown) => {
    if (!(error instanceof RadosError && error.code === 'ETIMEDOUT') || rados.protocol === 'ceph') throw error
    // The PG serves no reads, so its OSDs are asked directly.
    const { copies } = await rados.describeObject(pool, oid, { namespace, ...(signal && { signal }) })
    const stored = copies.find(({ state }) => state === 'ok')
    if (stored || copies.some(({ state }) => state === 'absent')) return stored
    const { osdMap } = rados
    const why = obstacleOfPools(
      osdMap,
      [...osdMap.pools.values()].filter(({ id }) => id === io.poolId),
    )
    throw why === undefined ? error : new RadosError('ETIMEDOUT', `${STALLED}: ${why}`, { cause: error })
  })
  const size = stat?.size ?? 0
  const about = { pool, pool_id: io.poolId, namespace, oid }
  return {
    name: `rados:${pool}/${oid}`,
    size,
    steps: [step('pool', `${pool} has ID ${io.poolId}`, about)],
    count: 1,
    objects: [{ pool, namespace, oid, snap: 0, offset: 0, length: size, at: 0, ...(stat ? {} : { absent: true }) }],
  }
}

async function resolveS3(rados: Rados, { bucket, key, offset }: TargetOf<'s3'>): Promise<LocateResult> {
  const [{ openStore, whereIsS3Object }, { clusterKindOf, gatewayPoolNames }] = await Promise.all([
    import('../rgw/mod.ts'),
    import('../rgw/stored-format.ts'),
  ])
  const { meta } = gatewayPoolNames(await clusterKindOf(rados))
  if (!rados.listPools().some(({ name }) => name === meta)) {
    throw new RadosError('ENOENT', "this cluster has no S3 objects because Sepiola's S3 gateway has never run in it")
  }
  const [, name = key, version] = /^(.+)\?versionId=(null|[01][0-9a-f]{37})$/s.exec(key) ?? []
  const found = await whereIsS3Object(await openStore(rados.env, rados), bucket, name, version)
  const { record, index, history, head, bucketId } = found
  const [records, indexes, data] = await Promise.all([
    rados.openPool(record.pool, { namespace: record.namespace }),
    rados.openPool(index.pool),
    rados.openPool(head.pool),
  ])
  if (offset !== undefined && offset >= head.size) {
    throw new RadosError('EINVAL', `offset ${offset} is past the end of s3://${bucket}/${key}, which is ${head.size} bytes long`)
  }
  const chosen = found.extents.filter(({ at, length }) => offset === undefined || (offset >= at && offset < at + length))
  return {
    name: `s3://${bucket}/${key}`,
    size: head.size,
    steps: [
      step(
        'bucket',
        `object ${record.oid} in ${record.pool} (namespace ${record.namespace}): the bucket ID is ${bucketId}`,
        { ...record, bucket_id: bucketId },
        () => records.read(record.oid),
      ),
      step(
        'index',
        `shard ${index.shard}, object ${index.oid} in ${index.pool}, omap key ${quoted(index.key)}${index.listed ? '' : ' (not listed yet)'}`,
        index,
        () => indexes.omapGetByKeys(index.oid, [index.key]),
      ),
      ...(history
        ? [
            step('versions', `object ${history.oid} in ${history.pool} points to version ${history.version}`, history, () =>
              indexes.omapGet(history.oid, { prefix: 'v', max: 1 }),
            ),
          ]
        : []),
      step(
        'head',
        `object ${head.oid} in ${head.pool}: its xattrs hold the size, the ETag ${head.etag} and ${head.parts > 0 ? `a manifest of ${head.parts} parts` : 'the tag of the tail objects'}`,
        head,
        () => data.getXattrs(head.oid),
      ),
    ],
    count: chosen.length,
    objects: chosen.map((extent) => ({ ...extent, namespace: '', snap: 0 })),
  }
}

async function resolveRbd(rados: Rados, { image, offset }: TargetOf<'rbd'>, { shown, from = 0 }: LocateOptions): Promise<LocateResult> {
  const { imageSpecName, parseImageSpec, whereInImage } = await import('../rbd/mod.ts')
  const spec = parseImageSpec(image)
  const io = await rados.openPool(spec.pool, { namespace: spec.namespace })
  const range = offset === undefined ? { offset: from } : { offset, length: 1 }
  const found = await whereInImage(io, spec.image, { snapshot: spec.snapshot, ...range, objectsMax: shown })
  if (offset !== undefined && offset >= found.size) {
    throw new RadosError('EINVAL', `offset ${offset} is past the end of rbd:${imageSpecName(spec)}, which is ${found.size} bytes long`)
  }
  const { pool } = spec
  const striped = found.stripeCount > 1 ? `, striped in units of ${found.stripeUnit} bytes over ${found.stripeCount} objects` : ''
  const map = found.objectMapObject
  return {
    name: `rbd:${imageSpecName(spec)}`,
    size: found.size,
    steps: [
      step('name', `object ${found.idObject} in ${pool} holds the image ID ${found.id}`, { pool, oid: found.idObject, id: found.id }, () =>
        io.read(found.idObject),
      ),
      step(
        'header',
        `object ${found.headerObject} in ${pool}, omap: the data is in objects of ${found.objectSize} bytes named ${found.prefix}.N in ${found.dataPool}${striped}`,
        {
          pool,
          oid: found.headerObject,
          object_size: found.objectSize,
          stripe_unit: found.stripeUnit,
          stripe_count: found.stripeCount,
          block_name_prefix: found.prefix,
          data_pool: found.dataPool,
        },
        () => io.omapGet(found.headerObject),
      ),
      ...(found.snapId === 0
        ? []
        : [step('snapshot', `${spec.snapshot} has ID ${found.snapId} in ${found.headerObject}`, { snap_id: found.snapId })]),
      ...(map
        ? [step('object map', `object ${map} in ${pool} records which data objects exist`, { pool, oid: map }, () => io.read(map))]
        : []),
    ],
    count: offset === undefined ? found.objects : found.extents.length,
    objects: found.extents.map(({ image: of, exists, objectNo: _, ...extent }) => ({
      ...extent,
      ...(of === `${pool}/${spec.image}${spec.snapshot === undefined ? '' : `@${spec.snapshot}`}` ? {} : { of }),
      ...(exists ? {} : { absent: true }),
    })),
  }
}

async function resolveCephfs(
  rados: Rados,
  { path, offset }: TargetOf<'cephfs'>,
  { fs, signal, shown, from = 0 }: LocateOptions,
): Promise<LocateResult> {
  if (rados.protocol === 'ceph')
    throw new RadosError(
      'EOPNOTSUPP',
      `'locate cephfs:${path}' is not supported on Ceph; use 'locate rados:POOL/OBJECT' for the file's objects`,
    )
  const [{ FileSystem, tellMds }, { dentryPlace }] = await Promise.all([import('../cephfs/mod.ts'), import('../mds/mod.ts')])
  const mounted = await FileSystem.mount(rados, { ...(fs === undefined ? {} : { fs }), signal })
  unmountOnAbort(mounted, signal)
  try {
    const found = await mounted.whereIs(path, offset === undefined ? { offset: from, objectsMax: shown } : { offset, length: 1 })
    if (offset !== undefined && offset >= found.size) {
      throw new RadosError('EINVAL', `offset ${offset} is past the end of cephfs:${path}, which is ${found.size} bytes long`)
    }
    const map = await new Promise<{ filesystems: readonly { name: string; metadataPool: number }[] }>((resolve) => {
      const stop = rados.subscribeFsMap((newest) => {
        rados.env.timers.soon(() => stop())
        resolve(newest)
      })
    })
    const chosen = fs === undefined ? map.filesystems[0] : map.filesystems.find(({ name }) => name === fs)
    const poolName = (id: number): string => rados.osdMap.pools.get(id)?.name ?? String(id)
    const metadata = await rados.openPool(poolName(chosen?.metadataPool ?? 0))
    const shapeOf = async (ino: number): Promise<{ frags: number[]; hasCephHash: boolean }> => {
      const { code, data } = await tellMds(rados, fs === undefined ? '0' : `${fs}:0`, { prefix: 'dump inode', number: String(ino) }, signal)
      return { frags: [], hasCephHash: false, ...(code < 0 ? {} : JSON.parse(new TextDecoder().decode(data))) }
    }
    const steps: Step[] = []
    for (const { name, parent, ino, kind } of found.dentries) {
      if (name === '.snap' || found.snapid !== 0) {
        steps.push(step('dentry', `${quoted(name)} in a snapshot: ${kind} with inode 0x${ino.toString(16)}`, { name, parent, ino, kind }))
        continue
      }
      const { frags, hasCephHash } = await shapeOf(parent)
      const { oid, key } = dentryPlace(parent, frags, name, hasCephHash)
      const stored = (await absent(metadata.omapGetByKeys(oid, [key]))) ?? new Map<string, Uint8Array>()
      const where = `directory object ${oid} in ${metadata.poolName}, omap key ${quoted(key)}`
      const journaled = stored.has(key) ? '' : ' (only in the MDS journal so far)'
      steps.push(
        step(
          'dentry',
          `${where}${journaled}: ${kind} with inode 0x${ino.toString(16)}`,
          { name, parent, ino, kind, pool: metadata.poolName, oid, key, journaled: !stored.has(key) },
          () => metadata.omapGetByKeys(oid, [key]).catch(logFailure(processLog, `cannot read ${oid}`, 'ENOENT')),
        ),
      )
    }
    const { layout } = found
    const data = layout ? poolName(layout.pool) : ''
    if (layout && found.kind === 'file') {
      steps.push(
        step(
          'layout',
          `objects of ${layout.objectSize} bytes named ${found.ino.toString(16)}.N in ${data}${layout.stripeCount > 1 ? `, striped in units of ${layout.stripeUnit} bytes over ${layout.stripeCount} objects` : ''}`,
          {
            object_size: layout.objectSize,
            stripe_unit: layout.stripeUnit,
            stripe_count: layout.stripeCount,
            pool: data,
            pool_namespace: layout.namespace,
          },
        ),
      )
    }
    return {
      name: `cephfs:${path}`,
      size: found.size,
      steps,
      count: offset === undefined ? found.objects : found.extents.length,
      objects: found.extents.map(({ index: _, ...extent }) => ({
        ...extent,
        pool: data,
        namespace: layout?.namespace ?? '',
        snap: found.snapid,
      })),
      close: () => mounted.unmount(),
    }
  } catch (error) {
    await mounted.unmount().catch(logFailure(processLog, 'cannot unmount the file system', isInterruption))
    throw error
  }
}
