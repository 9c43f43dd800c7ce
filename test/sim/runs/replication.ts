// The `replication` workload. Gateways write, tag and delete the same keys of a bucket that replicates to a second Sepiola and to a plain
// S3 server. The second destination is added during the run, with the existing versions. Lifecycle rules expire old versions. Gateways are
// killed in addition to the cluster's faults, and the targets have outages, lose responses and refuse some versions. The plain
// server sometimes omits an ETag, so that the copy has to be looked up. Clients also remove delete markers, and one key is written at
// both Sepiola sites, which replicate it to each other. At the end:
// - Every version is COMPLETED, and the queues are empty.
// - The second Sepiola has every acknowledged version, and the source's versions with their IDs, dates, order, data and tags.
// - Neither destination has a marker that a client has removed, or a duplicate of a marker.
// - The plain server received the versions of each key in order, unless it refused one, and has the source's current version.
import { SepiolaError } from '../../../src/base/mod.ts'
import type { Env } from '../../../src/env/mod.ts'
import { sleep } from '../../../src/env/mod.ts'
import { type LogSink, SimRandom } from '../../../src/env/sim/mod.ts'
import { isCode } from '../../../src/librados/mod.ts'
import { S3Error, s3ErrorOf } from '../../../src/rgw/common/errors.ts'
import { ensurePools } from '../../../src/rgw/common/rados.ts'
import { uploadOfBytes } from '../../../src/rgw/http/verified-body.ts'
import { replicationStatus, retryReplication } from '../../../src/rgw/service/admin/replication.ts'
import { startReplicator } from '../../../src/rgw/service/replicas/mod.ts'
import { storeReplica } from '../../../src/rgw/service/replicas/receive.ts'
import { Replicator } from '../../../src/rgw/service/replicas/replicator.ts'
import { Store } from '../../../src/rgw/service/store.ts'
import { defaultLimits, type StoreContext } from '../../../src/rgw/storage/buckets/context.ts'
import { clientVersionId, olderVersions } from '../../../src/rgw/storage/buckets/history.ts'
import { pendingEntries } from '../../../src/rgw/storage/buckets/index/index.ts'
import type { Bucket } from '../../../src/rgw/storage/buckets/layout.ts'
import { withSetting } from '../../../src/rgw/storage/buckets/settings.ts'
import type { MasterKeys } from '../../../src/rgw/storage/keys/master-keys.ts'
import { serviceCause } from '../../../src/rgw/workers/events/record.ts'
import { readReplica } from '../../../src/rgw/workers/replication/replica-record.ts'
import { afterChange, stateFor } from '../../../src/rgw/workers/replication/states.ts'
import { Targets } from '../../../src/rgw/workers/replication/targets.ts'
import type { SignedRequest, Transport } from '../../../src/s3/client/mod.ts'
import { documentAnswer, md5Of, type PlainAnswer, PlainS3, s3Failure } from '../clients/plain-s3.ts'
import { readData, STRIPE_BYTES, storeContext, withSteadyClock } from '../clients/s3-gateway.ts'
import { boot, CONVERGE_MS_MAX, clusterOf, FaultLanes, heal, makePool, planOf, reportFailure, runScenario, step } from '../scenario.ts'
import type { S3SeedResult } from './s3.ts'

const GATEWAYS = 2
const BUCKET = 'bucket'
/** Lifecycle rules remove the noncurrent versions of `old`. The plain server sometimes refuses a version of `picky`. */
const KEYS = ['a', 'b', 'c', 'old', 'picky']
const TWO_WAY_KEY = 'two-way'
const [FAR, PLAIN, NEAR] = ['far', 'plain', 'near'].map((target) => `arn:aws:s3:::${target}/${BUCKET}`) as [string, string, string]
const START_MS = 1e12
const limits = { ...defaultLimits, pendingStaleMs: 30_000 }
/** No object is encrypted. */
const keys = {} as MasterKeys

interface Sites {
  readonly near: Store
  readonly far: Store
}
interface Ledger {
  readonly counts: Record<string, number>
  /** The acknowledged versions. */
  readonly versions: { key: string; id: string; md5: string | undefined; site: keyof Sites }[]
  /** The markers whose removal has begun, and whether it was acknowledged. */
  readonly removals: Map<string, boolean>
  /** The number of unacknowledged tag changes of each version. */
  readonly doubts: Map<string, number>
  writes: number
}

async function setRules({ buckets, index, replication }: Store, arns: readonly string[]): Promise<void> {
  const on = (name: string): string => `<${name}><Status>Enabled</Status></${name}>`
  const options = `<Status>Enabled</Status>${on('DeleteMarkerReplication')}${on('ExistingObjectReplication')}`
  const rules = arns.map((arn) => `<Rule>${options}<Destination><Bucket>${arn}</Bucket></Destination></Rule>`)
  const document = Buffer.from(`<ReplicationConfiguration>${rules.join('')}</ReplicationConfiguration>`)
  const change = (now: Bucket): Bucket => ({ ...withSetting(now, 'replication', document), replicationEpoch: now.replicationEpoch + 1 })
  const bucket = await buckets.update(BUCKET, change)
  await index.rejectOlderEpochs(bucket)
  await replication.startScan(bucket, false)
}

async function prepare({ near, far }: Sites): Promise<void> {
  const expiry = '<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>'
  const document = Buffer.from(
    `<LifecycleConfiguration><Rule><Status>Enabled</Status><Prefix>old</Prefix>${expiry}</Rule></LifecycleConfiguration>`,
  )
  for (const { users } of [near, far]) await users.create({ uid: 'owner', displayName: 'Owner' })
  await near.buckets.create(BUCKET, 'owner', 0, '', { versioning: 'Enabled', settings: [{ name: 'lifecycle', document }] })
  await far.buckets.create(BUCKET, 'owner', 0, '', { versioning: 'Enabled' })
  for (const [store, name, type] of [
    [near, 'far', 'sepiola'],
    [near, 'plain', 's3'],
    [far, 'near', 'sepiola'],
  ] as const) {
    const targets = new Targets(store)
    const common = { owner: 'owner', ownerId: (await targets.ownerId('owner')) ?? '', accessKey: 'a', secretKey: 's', region: 'r', ca: '' }
    await targets.add({ ...common, name, type, endpoint: `http://${name}.invalid` })
  }
  // The removal of a key's only version is not replicated, so each key begins with an object.
  for (const [store, key] of [...KEYS.map((key) => [near, key] as const), [near, TWO_WAY_KEY], [far, TWO_WAY_KEY]] as const) {
    const options = { metadata: { tags: [{ name: 't', value: '0' }] }, owner: 'owner' }
    await store.objects.put(await store.buckets.get(BUCKET), key, uploadOfBytes(Buffer.from(key)), options)
  }
  await setRules(near, [FAR])
  await setRules(far, [NEAR])
}

/** Performs one random client request. */
async function request(sites: Sites, ledger: Ledger, random: SimRandom): Promise<void> {
  const site = random.chance(0.15) ? 'far' : 'near'
  const { buckets, objects, multipart, versions } = sites[site]
  const key = site === 'far' ? TWO_WAY_KEY : random.pick([...KEYS, TWO_WAY_KEY])
  const [bucket, write] = [await buckets.get(BUCKET), String(++ledger.writes)]
  const written = ledger.versions.filter((version) => version.site === site)
  const markers = written.filter(({ key, id, md5 }) => !md5 && key !== 'old' && !ledger.removals.get(id)).slice(-3)
  const metadata = { tags: [{ name: 't', value: write }] }
  const recent = written.slice(-6).filter(({ md5 }) => md5)
  if (random.chance(0.25) && recent.length > 0) {
    const { key, id } = random.pick(recent)
    ledger.doubts.set(id, (ledger.doubts.get(id) ?? 0) + 1)
    await objects.updateHead(bucket, key, (head) => ({ ...head, metadata }), id)
    await versions.amend(bucket, key, id, afterChange)
    ledger.doubts.set(id, (ledger.doubts.get(id) ?? 0) - 1)
  } else if (random.chance(0.25) && markers.length > 0) {
    const { key, id } = random.pick(markers)
    ledger.removals.set(id, false)
    await objects.remove(bucket, key, undefined, { versionId: id })
    ledger.removals.set(id, true)
  } else if (random.chance(0.4))
    ledger.versions.push({ site, key, id: (await objects.remove(bucket, key)).versionId ?? '', md5: undefined })
  else {
    const data = Buffer.alloc(random.pick([100, 100, 3000, STRIPE_BYTES + 500]), `${write} `)
    const options = { metadata, owner: bucket.owner }
    const inParts = async () => {
      const uploadId = await multipart.create(bucket, key, options)
      const { etag } = await multipart.putPart(bucket, key, uploadId, 1, uploadOfBytes(data))
      return multipart.complete(bucket, key, uploadId, [{ number: 1, etag, checksums: new Map() }], {})
    }
    const { versionId: id = '' } = await (random.chance(0.2) ? inParts() : objects.put(bucket, key, uploadOfBytes(data), options))
    ledger.versions.push({ site, key, id, md5: md5Of(data) })
  }
}

async function receive(store: Store, key: string, given: SignedRequest['headers'], body: Uint8Array): Promise<PlainAnswer> {
  if (key === '') return documentAnswer('ReplicaProtocol', '<Version>2</Version>')
  const chunks = [body]
  const { replica, data } = await readReplica({ next: async () => chunks.pop() })
  const [headers, { signal }] = [new Map(Object.entries(given)), new AbortController()]
  try {
    const incoming = { store, keys, key, headers, signal, replica, data, permit() {}, cause: serviceCause('', '') }
    await storeReplica(incoming, await store.buckets.get(BUCKET))
    return { status: 200, headers: { 'x-amz-replication-status': 'REPLICA', etag: `"${replica.etag}"` } }
  } catch (error) {
    return s3Failure(s3ErrorOf(error).status, s3ErrorOf(error).code)
  }
}

/** Returns the versions of a key, oldest first. */
async function versionsOf(store: Store, key: string) {
  const bucket = await store.buckets.get(BUCKET)
  const found = []
  for (const version of (await olderVersions(store.context, bucket.id, key, '', 100_000)).versions.reverse()) {
    const id = clientVersionId(version)
    const data = version.marker ? undefined : await readData(store, bucket, key, id)
    const tag = data ? (await store.objects.open(bucket, key, undefined, undefined, id)).head.metadata?.tags?.[0]?.value : ''
    found.push({ version, id, tag, md5: data && md5Of(data), shown: `${id} ${version.entry?.mtimeMs} ${version.entry?.etag}` })
  }
  return found
}

/** @throws Error on a violation. */
async function checkKey({ near, far }: Sites, plain: PlainS3, ledger: Ledger, key: string): Promise<void> {
  const [own, replicas, copies] = [await versionsOf(near, key), await versionsOf(far, key), plain.keys.get(key) ?? []]
  const check = (holds: unknown, what: string): void => {
    if (!holds) throw new Error(`key ${key}: ${what}`)
  }
  for (const { id, md5 } of ledger.versions.filter((version) => version.key === key && !ledger.removals.has(version.id)))
    check(
      replicas.find((replica) => replica.id === id && replica.md5 === md5),
      `the acknowledged version ${id} has no replica`,
    )
  const shared = replicas.filter((replica) => own.some(({ id }) => id === replica.id))
  check(shared.map(({ shown }) => shown).join() === own.map(({ shown }) => shown).join(), 'the replicas differ in ID, date, ETag or order')
  check(!own.some(({ id }) => ledger.removals.get(id)), 'a removed marker has come back')
  check(key === 'old' || replicas.length === own.length, 'the second Sepiola has a stale marker')
  if (key === TWO_WAY_KEY) return
  const known = own.map(({ version }) => stateFor(version, PLAIN)?.remoteId)
  check(key === 'old' || copies.every(({ id, md5 }) => md5 || known.includes(id)), 'the plain server has a stale marker')
  for (const [n, { version, id, md5, tag }] of own.entries()) {
    for (const arn of [FAR, PLAIN])
      check(stateFor(version, arn)?.status === 'COMPLETED', `${id} is ${stateFor(version, arn)?.status} for ${arn}`)
    const copy = copies.find((one) => one.id === stateFor(version, PLAIN)?.remoteId)
    check(copy && copy.md5 === md5 && shared[n]?.md5 === md5, `a copy of ${id} is missing or has other data`)
    check(ledger.doubts.get(id) || (copy?.tag === tag && shared[n]?.tag === tag), `a copy of ${id} has outdated tags`)
  }
  check(copies.at(-1)?.md5 === own.at(-1)?.md5, 'the plain server has another current version')
  // A version that was written while the second destination was added can overtake the scan.
  const arrivals = own
    .filter(({ md5, version }) => md5 && !version.replication?.revision)
    .map(({ md5 }) => copies.findIndex((one) => one.md5 === md5))
  check(key === 'picky' || arrivals.every((at, n) => at > (arrivals[n - 1] ?? -1)), `the plain server received the order ${arrivals}`)
}

export async function runReplicationSeed(
  seed: number,
  { log, plain = false }: { log?: LogSink; plain?: boolean } = {},
): Promise<S3SeedResult> {
  const random = new SimRandom(seed, 'plan')
  const plan = planOf(seed, random, { snapshots: false, coordination: false, changePgNum: false, plain })
  const cluster = clusterOf(seed, plan, log)
  const { world } = cluster
  const ledger: Ledger = { counts: {}, versions: [], removals: new Map(), doubts: new Map(), writes: 0 }
  const count = (what: string): void => void (ledger.counts[what] = (ledger.counts[what] ?? 0) + 1)
  const [server, network, running] = [
    new PlainS3(() => START_MS + Math.floor(world.nowMs)),
    new SimRandom(seed, 'targets'),
    new Set<string>(),
  ]
  let [lives, writers, stopped, awayTarget, hasBothRules] = [0, 0, false, '', false]

  const transportTo = (url: string, env: Env, sites: Sites): Transport => ({
    close() {},
    async exchange({ method, target, headers, body, signal }) {
      const { pathname, searchParams } = new URL(target, url)
      const key = pathname.slice(`/${BUCKET}/`.length)
      const cut = (): never => {
        count('cutRequests')
        throw new SepiolaError('ECONNRESET', 'the connection was reset', { retriable: true })
      }
      await sleep(env.timers, network.below(80))
      signal?.throwIfAborted()
      if (url === awayTarget) cut()
      let answer: PlainAnswer
      const creates = method === 'PUT' || method === 'POST' || (method === 'DELETE' && searchParams.size === 0)
      if (!url.includes('plain')) answer = await receive(url.includes('far') ? sites.far : sites.near, key, headers, body as Uint8Array)
      else if (!stopped && key === 'picky' && creates && network.chance(0.5)) answer = s3Failure(403, 'AccessDenied')
      else answer = server.answer(method, key, searchParams, headers, body as Uint8Array)
      if (url.includes('plain') && method === 'PUT' && searchParams.size === 0 && answer.headers && network.chance(0.2)) {
        const { etag: _, ...others } = answer.headers
        answer = { ...answer, headers: others }
        count('omittedEtags')
      }
      count(answer.status < 300 ? 'delivered' : 'refused')
      await sleep(env.timers, network.below(80))
      if (!stopped && network.chance(0.03)) cut()
      async function* content(): AsyncGenerator<Uint8Array> {
        yield Buffer.from(answer.body ?? '')
      }
      return { status: answer.status, headers: { ...answer.headers, 'x-amz-request-id': '1' }, body: content(), discard() {} }
    },
  })
  /** The second site has pools of its own in the same cluster, so it suffers the same faults. */
  const sitesOf = async (process: string): Promise<Sites> => {
    const env = world.process(process)
    const rados = await cluster.connect(process, env)
    const steady = withSteadyClock(env, world, START_MS + env.random.below(2000))
    const openTransport: StoreContext['openTransport'] = ({ url }) => transportTo(url, env, sites)
    const open = async (prefix: string): Promise<Store> => {
      const named = (name: string): string => (prefix ? `${prefix}${name.endsWith('.data') ? 'data' : 'records'}` : name)
      const pools = await ensurePools({
        createPool: (name) => rados.createPool(named(name), { pgNum: 1, size: plan.size }),
        openPool: (name) => rados.openPool(named(name)),
      })
      return new Store({ ...storeContext(steady, pools), limits, openTransport })
    }
    const sites: Sites = { far: await open('far.'), near: await open('') }
    return sites
  }
  const isAnswer = (error: unknown): boolean =>
    error instanceof S3Error ||
    isCode(error, 'ENOSPC', 'EDQUOT', 'ETIMEDOUT') ||
    (plan.faults.includes('unreadable') && isCode(error, 'EIO'))

  const live = async (process: string): Promise<void> => {
    const sites = await sitesOf(process)
    const { near: store } = sites
    const own = new SimRandom(seed, process)
    const repeat = async (work: () => Promise<unknown>, pauseMsMax: number): Promise<void> => {
      while (!stopped && running.has(process)) {
        await work().catch((error) => (isAnswer(error) ? count(error.code) : Promise.reject(error)))
        await world.sleep(own.float() * pauseMsMax)
      }
    }
    const chore = async (): Promise<unknown> => {
      if (own.chance(0.3)) return retryReplication(store, BUCKET)
      if (!hasBothRules && own.chance(0.3)) return setRules(store, [FAR, PLAIN]).then(() => (hasBothRules = true))
      return store.lifecycle.process(await store.buckets.get(BUCKET), store.context.env.clock.now() + 7 * 86_400_000)
    }
    for (const site of [store, sites.far]) startReplicator({ store: site, keys, region: '' }, async () => ({ Replicator }))
    await Promise.all([repeat(() => request(sites, ledger, own), 800), repeat(chore, 3000)])
    if (running.has(process)) writers++
  }
  const born = (): void => {
    const process = `client.gateway${lives++}`
    running.add(process)
    cluster.clients.push(process)
    live(process).catch(reportFailure(cluster, process))
  }
  world.onDeath((process) => {
    if (running.delete(process) && !stopped) world.scheduler.after(500, undefined, 'world', born)
  })

  const finish = async (): Promise<void> => {
    const sites = await sitesOf('client.checker')
    const { near } = sites
    if (!hasBothRules) await setRules(near, [FAR, PLAIN])
    // The pending entry of a killed gateway can stand for a version that is not queued yet.
    for (let isBusy = true; isBusy; await world.sleep(3000)) {
      isBusy = false
      for (const site of [near, sites.far]) {
        await retryReplication(site, BUCKET)
        isBusy ||= (await Array.fromAsync(pendingEntries(site.context, (await site.buckets.get(BUCKET)).id))).length > 0
        isBusy ||= (await replicationStatus(site, BUCKET)).some(({ pending, failed, scanning }) => pending + failed > 0 || scanning)
      }
    }
    for (const key of [...KEYS, TWO_WAY_KEY]) await checkKey(sites, server, ledger, key)
  }

  const lanes = new FaultLanes(cluster, random)
  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'buckets', async (rados) => {
      // The pool that faults are aimed at.
      await makePool(cluster, rados, `default.rgw.${random.pick(['buckets.data', 'buckets.index', 'log'])}`, plan)
      await prepare(await sitesOf('client.maker'))
      cluster.kill('client.maker')
    })
    for (let n = 0; n < GATEWAYS; n++) born()
    for (let n = 0; n < plan.faultLanes; n++) lanes.startRandom(plan.faults, plan.faultGapMsMax)
    lanes.startEvery(5000, () => running.size > 0 && cluster.kill(random.pick([...running])))
    lanes.startEvery(4000, () => (awayTarget = random.pick(['', '', 'http://far.invalid', 'http://plain.invalid', 'http://near.invalid'])))
    const end = world.nowMs + plan.workloadMs
    await step(cluster, 'workload', () => world.nowMs >= end, plan.workloadMs + 1000)
    await lanes.end()
    heal(cluster)
    ;[stopped, awayTarget] = [true, '']
    await step(cluster, 'convergence', () => cluster.unconverged === undefined && writers === GATEWAYS, CONVERGE_MS_MAX)
    let checked = false
    finish().then(() => (checked = true), reportFailure(cluster, 'the final check'))
    await step(cluster, 'final check', () => checked, CONVERGE_MS_MAX + limits.pendingStaleMs)
  }
  const verdict = await runScenario(seed, cluster, scenario, () => `faults ${plan.faults.join(' ')}`)
  const operations = { ...ledger.counts, versions: ledger.versions.length, removedMarkers: ledger.removals.size, gateways: lives }
  return { ...verdict, operations, faultCounts: lanes.counts }
}
