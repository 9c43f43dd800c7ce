// Starts the S3 gateway: pools, zone record, first user, HTTP.

import { checkOptions, checkOverrides, type Logger, Options, SepiolaError } from '../base/mod.ts'
import type { Env } from '../env/mod.ts'
import type { Tracer } from '../trace/mod.ts'
import { defaultLimits, type StoreContext, type StoreLimits, sleep } from './bucket/context.ts'
import { isCode, S3Error } from './common/errors.ts'
import { MemoryBudget } from './common/memory-budget.ts'
import { ensurePools, type RgwRados } from './common/rados.ts'
import type { S3EventListener } from './events/mod.ts'
import { RgwCounters } from './gateway/counters.ts'
import { FaultPoint, type S3Fault } from './gateway/faults.ts'
import { Gateway } from './gateway/gateway.ts'
import { type InProcessRequest, type InProcessResponse, serveInProcess } from './gateway/in-process.ts'
import { RequestGate } from './gateway/request-gate.ts'
import { defaultHttpLimits, type HttpLimits } from './http/limits.ts'
import { fetchProviderJson as fetchJson } from './http/provider-json.ts'
import { HttpServer } from './http/server.ts'
import { Vault } from './http/vault.ts'
import type { UserStore } from './identity/users.ts'
import { MasterKeys } from './kms/master-keys.ts'
import { LogBatcher } from './logs/batcher.ts'
import { deliverLog } from './s3/logging.ts'
import { Store } from './store.ts'

export interface InitialUser {
  readonly uid: string
  readonly displayName: string
  readonly accessKey: string
  readonly secretKey: string
}

export interface RgwOptions {
  readonly env: Pick<Env, 'clock' | 'timers' | 'random' | 'isBackground' | 'digests'>
  readonly rados: RgwRados
  readonly host: string
  /** 0: a free one. 'none': it does not listen, and is asked by `answer` alone. */
  readonly port: number | 'none'
  /** PEM. HTTPS instead of HTTP. */
  readonly tls?: { readonly cert: string; readonly key: string } | undefined
  /** Default us-east-1. */
  readonly region?: string | undefined
  /** Host names below which buckets are addressed as BUCKET.NAME, beside localhost. */
  readonly domains?: readonly string[] | undefined
  readonly options?: Options | undefined
  readonly log: Logger
  /** Frees the port of a gateway that still waits for the cluster. */
  readonly givenUp?: AbortSignal | undefined
  /** Traces requests. With the same one in `rados`, their operations on objects are part of the traces. */
  readonly tracer?: Tracer | undefined
  /** Made when it is not there yet; its keys are those given here afterwards. */
  readonly initialUser?: InitialUser | undefined
  /** Whoever does not sign is the initial user, everywhere or for the objects of the buckets named; pages of other origins are not. */
  readonly unsignedIsInitialUser?: boolean | readonly string[] | undefined
  /** Users beside the first, made in the same way; they are no admins. */
  readonly users?: readonly InitialUser[] | undefined
  /** Buckets of the initial user's, made when they are not there. */
  readonly buckets?: readonly string[] | undefined
  /** Hears of every change in every bucket, at least once, and of each key in order. One that throws is called again. */
  readonly onEvent?: S3EventListener | undefined
  /** Called as each request comes, which waits for what it returns. */
  readonly beforeRequest?: (() => Promise<void> | undefined) | undefined
  readonly limits?: Partial<StoreLimits & HttpLimits> | undefined
}

export interface Rgw {
  /** http://host:port */
  readonly endpoint: string
  readonly users: UserStore
  readonly store: Store
  readonly counters: RgwCounters
  /** Answers a request that has come by another way than its port. */
  answer(request: InProcessRequest): Promise<InProcessResponse>
  /** Errors on demand, in place of those in force. @param onUse of one with `times`, before the request is answered. */
  setFaults(faults: readonly S3Fault[], onUse: (fault: S3Fault) => void): void
  /** It has made its first users and buckets. */
  readonly isReady: boolean
  /** Holds new requests back until `renew`, and ends its work once the others are answered. To be asked again until it says that it has. */
  comeToRest(): boolean
  /** Serves again, and remembers nothing: its pools have been put back to a state in which it had served. */
  renew(): void
  /** Lets requests under way end, completes the index, closes the port. */
  stop(): Promise<void>
  /** Cuts its HTTP connections at once, which do not go through the Env: for whoever kills the Env of a daemon in its own process. */
  abandon(): Promise<void>
}

const STARTUP_WAIT_MS = 5000
const STOP_GRACE_MS = 5000

/**
 * Resolves once it listens and its pools are there. Records are checked and the first user made as soon as the OSDs answer;
 * requests wait for that. @throws SepiolaError EBUSY for a port that is taken, EIO for pools that a newer version wrote.
 */
export async function startRgw(given: RgwOptions): Promise<Rgw> {
  checkOptions(given, {
    env: 'object',
    rados: 'object',
    host: 'string',
    port: 'number|string',
    tls: 'object',
    region: 'string',
    domains: 'string[]',
    options: 'object',
    log: 'object',
    givenUp: 'signal',
    tracer: 'object',
    initialUser: 'object',
    unsignedIsInitialUser: 'boolean|string[]',
    users: 'array',
    buckets: 'string[]',
    onEvent: 'function',
    beforeRequest: 'function',
    limits: 'object',
  })
  checkOverrides(given.limits, { ...defaultLimits, ...defaultHttpLimits }, 'limit')
  for (const user of [given.initialUser, ...(given.users ?? [])])
    checkOptions(user, { uid: 'string', displayName: 'string', accessKey: 'string', secretKey: 'string' }, 'user option')
  const { env, rados, host, region = 'us-east-1', log, tls, tracer } = given
  const options = given.options ?? new Options()
  const limits = { ...defaultLimits, ...defaultHttpLimits, ...given.limits }
  const counters = new RgwCounters()
  const memory = new MemoryBudget(env, limits.memoryBytesMax)
  const door = new RequestGate(given.beforeRequest)
  const wanted = given.port === 'none' ? 0 : given.port
  const shell = new HttpServer({ env, gateway: door, host, port: wanted, tls, log, limits, counters, tracer, memory })
  const port = given.port === 'none' ? 0 : await shell.listen()
  const freePort = (): void => void shell.stop(0)
  given.givenUp?.addEventListener('abort', freePort)
  try {
    given.givenUp?.throwIfAborted()
    const parts = {
      context: { env, pools: await ensurePools(rados), options, log, limits },
      faults: new FaultPoint(env.timers),
      region,
      memory,
    }
    let life = new GatewayInstance(given, parts, true)
    door.open(life.ready)
    await Promise.race([life.ready, sleep(env.timers, STARTUP_WAIT_MS)])
    const shown = host.includes(':') ? `[${host}]` : host
    log.info({ host, port, region }, 'S3 gateway is listening')
    return {
      endpoint: `${tls ? 'https' : 'http'}://${shown}:${port}`,
      get users() {
        return life.store.users
      },
      get store() {
        return life.store
      },
      counters,
      answer: (request) => serveInProcess(door, env.random, memory, request),
      setFaults: (next, onUse) => parts.faults.set(next, onUse),
      get isReady() {
        return life.isReady
      },
      comeToRest(): boolean {
        door.close()
        if (shell.requests === door.waiting) void life.stop()
        return life.hasStopped
      },
      renew(): void {
        life = new GatewayInstance(given, parts, false)
        door.open(life.ready)
      },
      async stop(): Promise<void> {
        life.giveUp()
        await shell.stop(STOP_GRACE_MS)
        await Promise.race([life.stop(), sleep(env.timers, STOP_GRACE_MS)])
      },
      async abandon(): Promise<void> {
        life.giveUp()
        await shell.stop(0)
      },
    }
  } catch (error) {
    await shell.stop(0)
    throw error
  } finally {
    given.givenUp?.removeEventListener('abort', freePort)
  }
}

/** All that a gateway remembers of its pools, and its work in the background. */
class GatewayInstance {
  readonly store: Store
  readonly ready: Promise<Gateway>
  isReady = false
  hasStopped = false
  readonly #logs: LogBatcher
  #isGivenUp = false
  #stopping: Promise<void> | undefined

  /** @param isFirst the zone, the first users and their buckets may be missing. */
  constructor(
    given: RgwOptions,
    { context, faults, region, memory }: { context: StoreContext; faults: FaultPoint; region: string; memory: MemoryBudget },
    isFirst: boolean,
  ) {
    const { env, options, log } = context
    const store = new Store(context, { region, memory })
    const keys = new MasterKeys(env.random, given.rados, new Vault(options))
    const logs = new LogBatcher(context, (batch) => deliverLog({ store, keys, region }, batch))
    const prepare = async (): Promise<Gateway> => {
      for (;;) {
        try {
          if (isFirst) await ensureRecords(store, given)
          this.isReady = true
          store.gc.start()
          store.lifecycle.start()
          await store.events.start(given.onEvent)
          const domains = [...new Set([...(given.domains ?? []), 'localhost'])]
          const unsigned = given.unsignedIsInitialUser ? given.initialUser?.accessKey : undefined
          const unsignedIn = typeof given.unsignedIsInitialUser === 'object' ? given.unsignedIsInitialUser : undefined
          return new Gateway({ fetchJson, store, keys, logs, region, domains, options, unsigned, unsignedIn, faults })
        } catch (error) {
          if (this.#isGivenUp || !(error instanceof SepiolaError && error.retriable)) throw error
          log.warn({ err: error.message }, 'waiting for the cluster')
          await sleep(env.timers, 500)
        }
      }
    }
    this.store = store
    this.#logs = logs
    this.ready = prepare()
    this.ready.catch((error: unknown) => log.error({ err: String(error) }, 'the gateway cannot serve'))
  }

  /** It waits for the cluster no longer. */
  giveUp(): void {
    this.#isGivenUp = true
  }
  /** What was acknowledged is complete afterwards. */
  stop(): Promise<void> {
    if (this.#stopping) return this.#stopping
    this.#stopping = this.#logs.stop().then(async () => {
      await this.store.stop()
      this.hasStopped = true
    })
    this.#stopping.catch(() => {}) // nobody may be waiting
    return this.#stopping
  }
}

async function ensureRecords(store: Store, given: RgwOptions): Promise<void> {
  await store.checkZone()
  if (given.initialUser) await ensureUser(store.users, given.initialUser, true)
  for (const user of given.users ?? []) await ensureUser(store.users, user, false)
  await ensureBuckets(store, given)
}

/** Whoever has the access key by now, whatever the user's name is, keeps it. */
async function ensureUser(users: UserStore, { uid, displayName, accessKey, secretKey }: InitialUser, admin: boolean): Promise<void> {
  const holder = await users.byAccessKey(accessKey)
  if (holder?.keys.some((key) => key.accessKey === accessKey && key.secretKey === secretKey)) return
  if (holder) return void (await users.addKey(holder.uid, { accessKey, secretKey }))
  try {
    await users.create({ uid, displayName, accessKey, secretKey, admin })
  } catch (error) {
    if (!isCode(error, 'EEXIST')) throw error
    await users.addKey(uid, { accessKey, secretKey })
  }
}

/** One that somebody else has is left to them. */
async function ensureBuckets({ buckets, users, context }: Store, { buckets: names = [], initialUser }: RgwOptions): Promise<void> {
  const owner = names.length > 0 && initialUser ? await users.byAccessKey(initialUser.accessKey) : undefined
  for (const name of owner ? names : []) {
    try {
      if (!(await buckets.find(name))) await buckets.create(name, owner?.uid ?? '', 0)
    } catch (error) {
      if (!(error instanceof S3Error)) throw error
      if (error.code !== 'BucketAlreadyOwnedByYou') context.log.warn({ bucket: name, err: error.message }, 'a bucket could not be made')
    }
  }
}
