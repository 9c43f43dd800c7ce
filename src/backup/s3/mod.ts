// The S3 gateway's data in a backup: buckets, identities and the other records, master keys, and the settings of its pools. All of it is
// read at one consistent cut (cut.ts).
import { pb } from '../../../proto/mod.ts'
import { compareUtf8, Options, requireLatestFormat, SepiolaError, silentLogger, utf8 } from '../../base/mod.ts'
import { absent, type IoCtx, type Rados } from '../../librados/mod.ts'
import { type OSDMap, type Pool, PoolFlag } from '../../maps/mod.ts'
import { isBucketName } from '../../rgw/mod.ts'
import { Store } from '../../rgw/store.ts'
import { decodeRecord, defaultLimits, ensurePools, type Pools, splitBucketName } from '../../rgw/stored.ts'
import { isGatewayPool } from '../pools/owners.ts'
import { decodeValue, RECORD_VERSION } from '../pools/records.ts'
import { restorePool, restoreQuotas, settingsOf } from '../pools/settings.ts'
import type { CaptureContext, DataKind, RestoreContext, RestoreStep, SectionReader } from '../section.ts'
import { BucketCapture } from './capture-bucket.ts'
import { type Cut, removeCuts, takeCut } from './cut.ts'
import { captureMasterKeys, restoreMasterKeys } from './master-keys.ts'
import { captureRecords, hasUserConflict, listRecords, restoreRecords } from './records.ts'
import { BucketRestore } from './restore-bucket.ts'

const POOLS = 's3/pools'
const FORMAT = 's3/format'
const BUCKET = 's3/bucket/'
const META_POOL = 'default.rgw.meta'

/** The store never repairs a pending entry, because it reads a snapshot or a bucket that it has just written. */
function storeOn({ env }: Rados, pools: Pools): Store {
  const limits = { ...defaultLimits, pendingStaleMs: Number.POSITIVE_INFINITY }
  return new Store({ env, pools, options: new Options(), log: silentLogger, limits })
}

/** Opens the gateway's pools without creating any. @throws SepiolaError ENOENT. */
function openPools(rados: Rados, cut?: Cut): Promise<Pools> {
  return ensurePools({
    openPool: async (name) => cut?.pool(name) ?? rados.openPool(name),
    createPool: (name) =>
      Promise.reject(new SepiolaError('ENOENT', `the S3 gateway's pool '${name}' does not exist; start a gateway first`)),
  })
}

/** Returns the gateway's pools, and the other pools that its storage classes use if a pool snapshot does not restrict them. */
async function poolsToCut(live: Store, map: OSDMap): Promise<Pool[]> {
  const ofClasses = new Set((await live.classes.all()).values())
  const mayCut = ({ application, flags, snapSeq }: Pool): boolean =>
    (flags & PoolFlag.poolSnaps) !== 0 || (snapSeq === 0 && Object.keys(application).every((name) => name === 'rgw'))
  const pools = [...map.pools.values()].filter((pool) => (isGatewayPool(pool) || ofClasses.has(pool.name)) && mayCut(pool))
  const { root, users, gc, index, data } = live.context.pools
  const lacking = [root, users, gc, index, data].find(({ poolId }) => !pools.some(({ id }) => id === poolId))
  if (lacking)
    throw new SepiolaError(
      'EINVAL',
      `cannot take a snapshot of the S3 gateway's pool '${lacking.poolName}', because images or a file system use it too`,
    )
  return pools
}

async function captureBuckets(context: CaptureContext, cut: Cut, store: Store, names: readonly string[]): Promise<void> {
  const read = async (name: string) => {
    const record = await absent(store.context.pools.buckets.read(name, { signal: context.signal }))
    return record && { record, bucket: decodeRecord(pb.RgwBucket, record, `the record of bucket '${name}'`) }
  }
  for (const name of names) {
    const found = await read(name)
    if (!found) continue
    // A rename that has created the new record is as good as complete. Any other has not been acknowledged.
    const { record, bucket } = found
    if (bucket.renamedTo !== '' && (await read(bucket.renamedTo))?.bucket.id === bucket.id) continue
    await context.section(BUCKET + name, (writer) => new BucketCapture(context, cut, store, bucket, writer).run(record))
  }
}

async function capture(context: CaptureContext): Promise<void> {
  const { rados, signal, snapshotName: prefix } = context
  await rados.waitForLatestOsdMap()
  if (!rados.osdMap.poolByName(META_POOL)) return
  const live = storeOn(rados, await openPools(rados))
  // Reading a bucket's record brings a bucket of an old release to the current layout.
  for (const name of await live.buckets.names()) await live.buckets.find(name)
  try {
    const list = async (at: Cut) => listRecords(await openPools(rados, at), signal)
    const { cut, listed } = await takeCut({ rados, signal, prefix, poolsOf: (map) => poolsToCut(live, map), list })
    const store = storeOn(rados, await openPools(rados, cut))
    const map = rados.osdMap
    await context.section(POOLS, async (writer) => {
      for (const pool of [...map.pools.values()].filter(isGatewayPool).sort((a, b) => compareUtf8(a.name, b.name)))
        await writer.add({ key: utf8(pool.name), value: pb.BackupPool.encode(settingsOf(map, pool)), chunks: [] })
    })
    const format = pb.BackupBucket.encode({ v: RECORD_VERSION, format: map.format })
    await context.section(FORMAT, (writer) => writer.add({ key: utf8('format'), value: format, chunks: [] }))
    await captureMasterKeys(context)
    await captureRecords(context, store.context.pools, listed.keys)
    await captureBuckets(context, cut, store, listed.buckets)
    await cut.checkIntact()
  } finally {
    await removeCuts(rados, prefix).catch((error: Error) =>
      context.note(`the snapshots of the S3 pools remain until the next backup: ${error.message}`),
    )
  }
}

/** The gateway's pools in the cluster that is being restored. A pool that exists is used as it is. */
class TargetPools {
  readonly #context: RestoreContext
  readonly #saved: SectionReader
  readonly #opened = new Map<string, Promise<IoCtx>>()

  constructor(context: RestoreContext, saved: SectionReader) {
    this.#context = context
    this.#saved = saved
  }

  readonly open = (name: string): Promise<IoCtx> => {
    const opened = this.#opened.get(name) ?? this.#ensure(name)
    this.#opened.set(name, opened)
    return opened
  }
  async #ensure(name: string): Promise<IoCtx> {
    const { rados } = this.#context
    const existing = await absent(rados.openPool(name))
    if (existing) return existing
    const record = await this.#saved.get(utf8(name))
    if (record) await restorePool(this.#context, decodeValue(pb.BackupPool, record.value), name)
    else await rados.createPool(name, { application: 'rgw' })
    return rados.openPool(name)
  }

  async withStore(act: (store: Store) => Promise<void>): Promise<void> {
    const store = storeOn(this.#context.rados, await ensurePools({ openPool: this.open, createPool: this.open }))
    await act(store).finally(() => store.stop())
  }
  async withEach(act: (saved: pb.BackupPool) => Promise<unknown>): Promise<void> {
    for await (const { value } of this.#saved.records()) await act(decodeValue(pb.BackupPool, value))
  }
}

function bucketStep(context: RestoreContext, pools: TargetPools, section: SectionReader, as: string | undefined): RestoreStep {
  const { rados, selection } = context
  const source = section.name.slice(BUCKET.length)
  const name = as ?? source
  return {
    name: `bucket ${name}`,
    conflicts: async () => (await absent(rados.openPool(META_POOL, { namespace: 'root' }).then((io) => io.stat(name)))) !== undefined,
    run: (isResumed) =>
      pools.withStore(async (store) => {
        if (selection) await restoreMasterKeys(context)
        await new BucketRestore(context, section, { store, name, poolFor: pools.open }).run(source, isResumed)
      }),
  }
}

async function plan(context: RestoreContext): Promise<RestoreStep[]> {
  const { rados, selection } = context
  const [saved] = context.sections(POOLS)
  if (!saved || (selection && selection.type !== 'bucket')) return []
  const pools = new TargetPools(context, saved)
  const buckets = context.sections(BUCKET)
  if (selection) {
    const { name, as } = selection
    const { tenant } = splitBucketName(name)
    if (as !== undefined && !(isBucketName(splitBucketName(as).name) && splitBucketName(as).tenant === tenant))
      throw new SepiolaError('EINVAL', `invalid bucket name '${as}': expected a valid S3 bucket name${tenant && ` after '${tenant}/'`}`)
    return buckets.filter((section) => section.name === BUCKET + name).map((section) => bucketStep(context, pools, section, as))
  }
  // The previous release would ignore what restricts a user of a newer format, such as a permissions boundary.
  const record = await context.sections(FORMAT)[0]?.get(utf8('format'))
  if (record) await requireLatestFormat(rados, decodeValue(pb.BackupBucket, record.value).format, 'restoring the S3 data of this backup')
  const identities: RestoreStep = {
    name: 'S3 users and settings',
    async conflicts() {
      const existing = await openPools(rados).catch((error) => (error?.code === 'ENOENT' ? undefined : Promise.reject(error)))
      return existing !== undefined && hasUserConflict(context, existing)
    },
    async run() {
      await pools.withEach(({ name }) => pools.open(name))
      await restoreMasterKeys(context)
      await pools.withStore((store) => restoreRecords(context, store.context.pools))
    },
  }
  const quotas: RestoreStep = {
    name: 'quotas of the S3 pools',
    conflicts: async () => false,
    run: () => pools.withEach((pool) => restoreQuotas(context, pool, pool.name)),
  }
  return [identities, ...buckets.map((section) => bucketStep(context, pools, section, undefined)), quotas]
}

export const s3Kind: DataKind = { capture, plan }
