// Runs the gateway's tests on a real cluster, through Ceph's protocol, if SEPIOLA_TEST_CEPH_CONF names its ceph.conf.
//
// The cluster performs every operation, and so decides every guard, version and read. Each test's pools are namespaces of a shared pool,
// because creating six pools for each test would take too long. These pools are never deleted, so use a temporary cluster.
// The fault hooks of MemoryRados still apply, and its `pools` and `names`
// show the writes that the cluster has acknowledged.
import { randomUUID } from 'node:crypto'
import {
  type CallOptions,
  type CommandResult,
  type IoCtx,
  type ListOptions,
  type ListPage,
  Rados,
  type ReadOp,
  type WriteOp,
  type WriteResult,
} from '../../../src/librados/mod.ts'
import { MemoryIoCtx, MemoryRados, type SharedCluster } from '../../support/memory-ioctx.ts'
import { Writer } from '../../support/memory-ops.ts'
import type { MemoryPool } from '../../support/memory-state.ts'
import { CheckedRados, replay, stepsOf } from './checked-rados.ts'

/** Listing a namespace reads the whole pool, so later tests get a new one. */
const WRITES_PER_POOL = 3000
const GUARDS = ['assertExists', 'assertVersion', 'cmpXattr', 'omapCmp']

/** Separates the objects and master keys of one test from those of the others. */
interface Scope {
  readonly id: string
  readonly pool: Promise<IoCtx>
}

const conf = process.env['SEPIOLA_TEST_CEPH_CONF']
export const isOnCluster = conf !== undefined
let connection: Promise<Rados> | undefined
const connect = (): Promise<Rados> => (connection ??= Rados.connect({ conf: conf as string, protocol: 'ceph' }))

let sharedPool: Promise<IoCtx> | undefined
let writes = 0
async function newPool(): Promise<IoCtx> {
  const [rados, name] = [await connect(), `s3-tests-${randomUUID()}`]
  await rados.createPool(name, { pgNum: 1 })
  return rados.openPool(name)
}
function newScope(): Scope {
  if (!sharedPool || writes > WRITES_PER_POOL) [sharedPool, writes] = [newPool(), 0]
  return { id: randomUUID(), pool: sharedPool }
}

/** Returns a client of new, empty pools. */
export const testRados = (): MemoryRados => (conf ? new ClusterRados(newScope()) : new CheckedRados())

class ClusterRados extends MemoryRados {
  readonly scope: Scope

  constructor(scope: Scope, shared?: SharedCluster) {
    super(shared)
    this.scope = scope
  }
  override another(): MemoryRados {
    return new ClusterRados(this.scope, this.shared)
  }
  override async openPool(name: string, { namespace = '' }: { namespace?: string } = {}): Promise<MemoryIoCtx> {
    await super.openPool(name)
    return new ClusterIoCtx(this, this.pools.get(name) as MemoryPool, namespace, await this.scope.pool)
  }
  override async monCommand(args: Readonly<Record<string, unknown>>): Promise<CommandResult> {
    if (!String(args['prefix']).startsWith('config-key')) return super.monCommand(args)
    return (await connect()).monCommand({ ...args, key: `${this.scope.id}/${args['key']}` })
  }
}

class ClusterIoCtx extends MemoryIoCtx {
  readonly #rados: ClusterRados
  readonly #pool: MemoryPool
  readonly #real: IoCtx

  constructor(rados: ClusterRados, pool: MemoryPool, namespace: string, real: IoCtx) {
    super(rados, pool, namespace)
    this.#rados = rados
    this.#pool = pool
    this.#real = real.withNamespace(`${rados.scope.id}/${pool.name}/${namespace}`)
  }
  override withNamespace(namespace: string): MemoryIoCtx {
    return new ClusterIoCtx(this.#rados, this.#pool, namespace, this.#real)
  }
  override operate(oid: string, build: (op: WriteOp) => unknown, options?: CallOptions): Promise<WriteResult> {
    const steps = stepsOf(build)
    writes++
    return this.#rados.perform(this.notice(oid, 'write'), options, async () => {
      const result = await this.#real.operate(oid, (op) => replay(steps, op), options)
      const copy = new Writer(this.#pool, `${this.namespace}\u0000${oid}`, oid, this.#rados.discard?.(this.poolName, oid) ?? false)
      replay(
        steps.filter(([name]) => !GUARDS.includes(name)),
        copy,
      )
      copy.commit(Date.now())
      return result
    })
  }
  override operateRead<R extends readonly unknown[]>(
    oid: string,
    build: (op: ReadOp<[]>) => ReadOp<R>,
    options: CallOptions = {},
  ): Promise<R> {
    // The methods that are built on this one pass their own options too.
    const { signal, timeoutMs, unordered } = options
    return this.#rados.perform(this.notice(oid, 'read'), options, () =>
      this.#real.operateRead(oid, build, { signal, timeoutMs, unordered }),
    )
  }
  override async listPage(options: ListOptions = {}): Promise<ListPage> {
    const objects = await Array.fromAsync(this.#real.list(options), ({ oid }) => ({ oid, namespace: this.namespace }))
    return { objects, cursor: undefined }
  }
}
