// Migrates the data of Sepiola's S3 gateway: master keys, identities and buckets.
import { hasCode } from '../../../backup/mod.ts'
import { isMasterKey, masterKeysOf, monitorsOf, notesOnMasterKey } from '../../../backup/shared.ts'
import { execute } from '../../../base/commands/ask.ts'
import { Options, SepiolaError, silentLogger } from '../../../base/mod.ts'
import { PoolType } from '../../../maps/mod.ts'
import { Store } from '../../../rgw/service/store.ts'
import { type Bucket, defaultLimits, ensurePools, gatewayApplication, gatewayPoolNames } from '../../../rgw/stored-format.ts'
import { Refusal } from '../../report.ts'
import { attempt, check, type Job, type Part, type Side } from '../job.ts'
import { roleOf } from '../pools/roles.ts'
import type { TargetPools } from '../pools/targets.ts'
import { EXTRA, MISSING, NAME_TAKEN } from '../report.ts'
import { type BucketContext, bucketDifference, copyBucket, dropBucket, readBucket, surveyBucket } from './bucket.ts'
import { GatewayRecords } from './records.ts'

const ALL = 'the S3 users and buckets'

/** A bucket whose record cannot be read is left behind. @returns the other buckets, and whether they are all. */
async function bucketsOf(job: Job, store: Store): Promise<{ buckets: Bucket[]; isWhole: boolean }> {
  const buckets = new Map<string, Bucket>()
  let isWhole = true
  for (const name of await store.buckets.names()) {
    try {
      const stored = await readBucket(store, name)
      // A bucket of the first release can only be listed after the upgrade that any gateway performs when it reads the record.
      const bucket = stored?.pendingBeside === false ? await store.buckets.find(name) : stored
      // A rename that has created the new record is as good as complete.
      if (bucket && (bucket.renamedTo === '' || !buckets.has(bucket.id))) buckets.set(bucket.id, bucket)
    } catch (error) {
      if (!hasCode(error, 'EIO')) throw error
      if (job.selection.hasBucket(name)) job.report.leave('bucket', `bucket ${name}`, `its record cannot be read: ${error.message}`)
      isWhole = false
    }
  }
  return { buckets: [...buckets.values()], isWhole }
}

/** Whether a gateway has created all its pools, so that opening the store changes nothing. */
function hasGateway({ rados, kind }: Side): boolean {
  return Object.values(gatewayPoolNames(kind)).every((name) => {
    const pool = rados.osdMap.poolByName(name)
    return pool !== undefined && (kind === 'sepiola' || Object.hasOwn(pool.application, gatewayApplication(kind)))
  })
}

/** Creates the gateway's pools if they are missing. Listings through this store never repair the index. */
async function storeOn({ rados }: Side): Promise<Store> {
  const limits = { ...defaultLimits, pendingStaleMs: Number.POSITIVE_INFINITY }
  return new Store({ env: rados.env, pools: await ensurePools(rados), options: new Options(), log: silentLogger, limits })
}

class BucketsMigration implements Part {
  readonly #job: Job
  readonly #targets: TargetPools
  readonly #from: Store
  readonly #prepared = new Map<string, Promise<unknown>>()

  constructor(job: Job, targets: TargetPools, from: Store) {
    this.#job = job
    this.#targets = targets
    this.#from = from
  }

  /** Runs a step with the target's store, which is undefined if it does not exist and may not be created. */
  async #withTarget(creates: boolean, act: (context: BucketContext) => Promise<void>): Promise<void> {
    const job = this.#job
    if (job.report.has(ALL)) return
    await attempt(job, 'bucket', ALL, async () => {
      const to = creates || hasGateway(job.to) ? await storeOn(job.to) : undefined
      const preparePool = (recorded: string): Promise<unknown> => {
        const prepared = this.#prepared.get(recorded) ?? this.#preparePool(to, recorded)
        this.#prepared.set(recorded, prepared)
        return prepared
      }
      await act({ job, table: job.ledger.table('buckets'), from: this.#from, to, preparePool }).finally(() => to?.stop())
    })
  }

  /** A pool that a user has given to a bucket or a storage class keeps its settings. */
  async #preparePool(to: Store | undefined, recorded: string): Promise<void> {
    if (!to || recorded === '') return
    const { rados, kind } = this.#job.from
    const pool = rados.osdMap.poolByName(this.#from.context.pools.currentName(recorded))
    if (pool && roleOf(kind, pool) === 'plain') await this.#targets.ensure(pool)
    await to.context.pools.ensure(to.context.pools.currentName(recorded))
  }

  async #selected(): Promise<Bucket[]> {
    return (await bucketsOf(this.#job, this.#from)).buckets.filter(({ name }) => this.#job.selection.hasBucket(name))
  }
  #recordsOf({ to }: BucketContext): GatewayRecords {
    return new GatewayRecords(this.#job, this.#from.context.pools, to?.context.pools)
  }

  survey(): Promise<void> {
    return this.#withTarget(false, async (context) => {
      const strangers = await this.#recordsOf(context).strangers()
      if (strangers.length > 0)
        throw new Refusal(`the target has other S3 users with the IDs ${strangers.join(', ')}; rename them with 'sepiola user rename'`)
      for (const bucket of await this.#selected())
        await attempt(this.#job, 'bucket', `bucket ${bucket.name}`, () => surveyBucket(context, bucket))
    })
  }

  /** Calls `act` for each master key that the target lacks or has with another value. */
  async #forMasterKeys(act: (name: string, value: string, isTaken: boolean) => Promise<unknown>): Promise<void> {
    const [ours, theirs] = await Promise.all([masterKeysOf(this.#job.from), masterKeysOf(this.#job.to)])
    for (const [name, value] of ours) if (isMasterKey(name) && theirs.get(name) !== value) await act(name, value, theirs.has(name))
  }
  /** The target's gateway encrypts new objects with keys of its own. */
  #copyMasterKeys(): Promise<void> {
    const job = this.#job
    return this.#forMasterKeys((key, val, isTaken) =>
      attempt(job, 's3-record', `master key ${key}`, async () => {
        if (isTaken) throw new Refusal(NAME_TAKEN)
        if (job.writes) await execute(monitorsOf(job.to), { prefix: 'config-key set', key, val })
        for (const note of notesOnMasterKey(val)) job.report.note(note)
        job.report.totals.copied['s3-record']++
      }),
    )
  }

  /** The target's gateway creates its pools with its own defaults. */
  #noteDataPool(): void {
    const { from, to, report } = this.#job
    const [ours, theirs] = [from, to].map(({ rados, kind }) => rados.osdMap.poolByName(gatewayPoolNames(kind).data)?.type)
    if (ours === PoolType.erasure && theirs !== PoolType.erasure)
      report.note(
        `the S3 data is erasure-coded at the source; for that, pool '${gatewayPoolNames(to.kind).data}' must exist before the first run`,
      )
  }

  copy(): Promise<void> {
    const job = this.#job
    return this.#withTarget(job.writes, async (context) => {
      // A gateway of the previous release would ignore what restricts a user or a bucket of a newer format.
      if (this.#from.context.pools.format.isOpen) await context.to?.context.pools.format.require('migrating S3 data from this cluster')
      if (job.writes) await context.to?.checkZone()
      this.#noteDataPool()
      await this.#copyMasterKeys()
      await this.#recordsOf(context).copy()
      const { buckets, isWhole } = await bucketsOf(job, this.#from)
      // An unreadable record may be that of any bucket, because buckets can be renamed.
      for (const [id, entry] of isWhole ? await Array.fromAsync(context.table.entries()) : [])
        if (job.selection.hasBucket(entry.name) && !buckets.some((bucket) => bucket.id === id))
          await attempt(job, 'bucket', `bucket ${entry.name} (removed)`, () => dropBucket(context, id, entry))
      for (const bucket of buckets.filter(({ name }) => job.selection.hasBucket(name)))
        await attempt(job, 'bucket', `bucket ${bucket.name}`, () => copyBucket(context, bucket))
      // The source may have created a key for an object that was copied.
      if (job.writes) await this.#copyMasterKeys()
    })
  }

  compare(): Promise<void> {
    const job = this.#job
    return this.#withTarget(false, async (context) => {
      await this.#forMasterKeys(async (name, _value, isTaken) =>
        job.report.compared('s3-record', `master key ${name}`, isTaken ? 'its value differs' : MISSING),
      )
      await this.#recordsOf(context).compare()
      const buckets = await this.#selected()
      for (const bucket of buckets) await check(job, 'bucket', `bucket ${bucket.name}`, () => bucketDifference(context, bucket))
      for await (const [, { name, id }] of context.table.entries()) {
        const isExtra =
          job.selection.hasBucket(name) && !buckets.some((bucket) => bucket.name === name) && !job.report.has(`bucket ${name} (removed)`)
        if (isExtra && (await readBucket(context.to, name))?.id === id) job.report.compared('bucket', `bucket ${name}`, EXTRA)
      }
    })
  }
}

/** @throws SepiolaError ENOENT for a named bucket that does not exist. */
export async function bucketParts(job: Job, targets: TargetPools): Promise<Part[]> {
  const named = job.selection.named('bucket')
  if (!job.selection.all('buckets') && named.length === 0) return []
  const from = hasGateway(job.from) ? await storeOn(job.from) : undefined
  const { meta } = gatewayPoolNames(job.from.kind)
  if (!from && job.from.rados.osdMap.poolByName(meta))
    job.report.leave('bucket', ALL, "some of the gateway's pools are missing at the source; start a gateway there")
  for (const name of named)
    if (!from || !(await from.buckets.names()).includes(name)) throw new SepiolaError('ENOENT', `the source has no bucket '${name}'`)
  return from ? [new BucketsMigration(job, targets, from)] : []
}
