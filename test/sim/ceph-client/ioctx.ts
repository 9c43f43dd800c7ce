// The I/O context of a pool. Each call sends the same request as the corresponding call of Ceph's librados.
import { errno } from '../../../src/base/mod.ts'
import { RadosError } from '../../../src/librados/mod.ts'
import { CephWatch, notify, type Watcher, type WatchHandlers } from './objecter/lingers.ts'
import type { Objecter } from './objecter/objecter.ts'
import { fold, hashOf } from './objecter/placement.ts'
import { CephReadOp, CephWriteOp, call, type Reads } from './operations.ts'
import { Entity } from './wire/cephx.ts'
import { addressText, HEAD, In, insist, NOTHING, type Out, out } from './wire/encoding.ts'
import { PoolOp, type PoolRequest } from './wire/mon-messages.ts'
import { BEGINNING, locatorBytes, OpFlag, positionBytes, type Reply, type Request, readPosition, type Step } from './wire/osd-messages.ts'
import type { Pool } from './wire/osdmap.ts'

export interface TimeoutOptions {
  /** rados_osd_op_timeout. 0 or absent means no timeout. */
  readonly timeoutMs?: number | undefined
}
export interface Holder {
  readonly client: string
  readonly addr: string
  readonly cookie: string
}
interface Owner {
  readonly objecter: Objecter
  poolOp(request: PoolRequest): Promise<Buffer>
}
type View = Pick<Request, 'pool' | 'namespace' | 'key' | 'snap' | 'context'>

const ALL_NAMESPACES = '\x01'
const onLock = (method: string, fields: Out): Step[] => [call('lock', method, out().section(1, 1, fields).done)]
const outputOf = ({ outputs: [output = NOTHING] }: Reply): In => new In(output)

export class CephIoCtx {
  readonly #owner: Owner
  readonly #view: View

  constructor(owner: Owner, view: Partial<View> & Pick<View, 'pool'>) {
    this.#owner = owner
    this.#view = { namespace: '', key: '', snap: HEAD, context: { seq: 0, snaps: [] }, ...view }
  }
  get namespace(): string {
    return this.#view.namespace
  }
  withNamespace = (namespace: string): CephIoCtx => this.#with({ namespace })
  withLocatorKey = (key: string): CephIoCtx => this.#with({ key })
  /** Snapshot 0 is the head. */
  withSnap = (snap: number): CephIoCtx => this.#with({ snap: snap || HEAD })
  withSnapContext = (context: View['context']): CephIoCtx => this.#with({ context })

  // --- objects ---
  operate(oid: string, build: (op: CephWriteOp) => unknown, patience?: TimeoutOptions): Promise<Reply> {
    const op = new CephWriteOp()
    build(op)
    return this.#run(this.request(oid, OpFlag.write, op.steps), patience)
  }
  async operateRead<Results extends unknown[]>(oid: string, build: (op: Reads<[]>) => Reads<Results>): Promise<Results> {
    const op = new CephReadOp<[]>()
    build(op)
    return op.results(await this.#run(this.request(oid, OpFlag.read, op.steps))) as Results
  }
  read = async (oid: string): Promise<Uint8Array> => (await this.operateRead(oid, (op) => op.read()))[0]
  writeFull = (oid: string, data: Uint8Array): Promise<Reply> => this.operate(oid, (op) => op.writeFull(data))
  append = (oid: string, data: Uint8Array): Promise<Reply> => this.operate(oid, (op) => op.append(data))
  rollback = (oid: string, snap: number): Promise<Reply> => this.operate(oid, (op) => op.rollback(snap))
  remove(oid: string, patience?: TimeoutOptions): Promise<Reply> {
    return this.#run(this.request(oid, OpFlag.write | OpFlag.fullTry, new CephWriteOp().remove().steps), patience)
  }
  /** Sent as a read, whatever the method does. */
  exec(oid: string, cls: string, method: string, input: Uint8Array): Promise<Reply> {
    return this.#run(this.request(oid, OpFlag.read, [call(cls, method, input)]))
  }
  copyFrom(oid: string, source: CephIoCtx, sourceOid: string): Promise<Reply> {
    const input = out().bytes(sourceOid).raw(locatorBytes(source.#view)).done
    return this.#run(this.request(oid, OpFlag.write, [{ code: 0x221a, args: out().u64(source.#view.snap).done, input }]))
  }
  async *list({ allNamespaces = false, pageSize = 1024 }): AsyncIterable<{ namespace: string; oid: string }> {
    const namespace = allNamespaces ? ALL_NAMESPACES : this.namespace
    for (let position = BEGINNING; !position.end; ) {
      const step = { code: 0x1505, args: out().u64(pageSize).u32(this.#owner.objecter.map.epoch).done, input: positionBytes(position) }
      const request = { ...this.request('', OpFlag.read | OpFlag.listing, [step]), namespace, hash: fold(position.hash, this.#pool.pgNum) }
      const page = outputOf(await this.#run(request)).section(1)
      position = readPosition(page)
      yield* page.list(() => ({ namespace: page.text(), oid: page.text(), key: page.text() }))
    }
  }

  // --- snapshots ---
  async createSelfManagedSnap(): Promise<number> {
    return new In(await this.#poolOp({ op: PoolOp.createOwnSnap })).s64()
  }
  removeSelfManagedSnap = (snap: number): Promise<unknown> => this.#poolOp({ op: PoolOp.deleteOwnSnap, snap })
  snapList = (): { id: number; name: string }[] => [...this.#pool.snaps].map(([id, name]) => ({ id, name }))
  snapRemove = (name: string): Promise<unknown> => this.#poolOp({ op: PoolOp.deleteSnap, name })
  async snapCreate(name: string): Promise<number> {
    await this.#poolOp({ op: PoolOp.createSnap, name })
    const made = this.snapList().find((snap) => snap.name === name)
    insist(made, `snapshot ${name} is missing from the map epoch that the reply names`)
    return made.id
  }

  // --- locks, watches ---
  lockExclusive(oid: string, name: string, { cookie }: { cookie: string }): Promise<Reply> {
    return this.#run(
      this.request(oid, OpFlag.write, onLock('lock', out().bytes(name).u8(1).bytes(cookie).bytes('').bytes('').time(0).u8(0))),
    )
  }
  unlock(oid: string, name: string, cookie: string): Promise<Reply> {
    return this.#run(this.request(oid, OpFlag.write, onLock('unlock', out().bytes(name).bytes(cookie))))
  }
  breakLock(oid: string, name: string, { client, cookie }: Holder): Promise<Reply> {
    const globalId = Number(client.slice('client.'.length))
    return this.#run(this.request(oid, OpFlag.write, onLock('break_lock', out().bytes(name).u8(Entity.client).u64(globalId).bytes(cookie))))
  }
  async lockInfo(oid: string, name: string): Promise<{ lockers: Holder[] }> {
    const info = outputOf(await this.#run(this.request(oid, OpFlag.read, onLock('get_info', out().bytes(name))))).section(1)
    const lockers = info.list(() => {
      const [who, how] = [info.section(1), info.section(1)]
      return { client: `client.${who.skip(1).s64()}`, cookie: who.text(), addr: addressText(how.skip(8).address()) }
    })
    return { lockers }
  }
  watch(oid: string, handlers: WatchHandlers, { timeoutMs }: { timeoutMs: number }): Promise<CephWatch> {
    return new CephWatch(this.#owner.objecter, this.request(oid, OpFlag.write, []), handlers, timeoutMs / 1000).begin()
  }
  async notify(oid: string, payload: Uint8Array, { timeoutMs }: { timeoutMs: number }): Promise<{ timeouts: Watcher[] }> {
    return { timeouts: await notify(this.#owner.objecter, this.request(oid, OpFlag.read, []), payload, timeoutMs / 1000) }
  }

  request(oid: string, flags: number, steps: readonly Step[]): Request {
    const { namespace, key } = this.#view
    const mtimeMs = flags & OpFlag.write ? this.#owner.objecter.context.env.clock.now() : 0
    return { ...this.#view, oid, hash: hashOf(namespace, key || oid), flags, steps, mtimeMs }
  }
  #run(request: Request, { timeoutMs }: TimeoutOptions = {}): Promise<Reply> {
    const { objecter } = this.#owner
    return new Promise((resolve, reject) => {
      const op = objecter.submit(request, (reply) => {
        const codes = request.steps.map(({ code }) => `0x${code.toString(16)}`)
        if (reply.result < 0) reject(RadosError.of(reply.result, `${codes} on '${request.oid}' returned ${reply.result}`))
        else resolve(reply)
      })
      if (timeoutMs) objecter.context.env.timers.after(timeoutMs, () => objecter.abort(op, errno.ETIMEDOUT))
    })
  }
  get #pool(): Pool {
    const pool = this.#owner.objecter.map.pools.get(this.#view.pool)
    if (!pool) throw new RadosError('ENOENT', `pool ${this.#view.pool} no longer exists`)
    return pool
  }
  #poolOp(request: PoolRequest): Promise<Buffer> {
    return this.#owner.poolOp({ ...request, pool: this.#view.pool })
  }
  #with(changes: Partial<View>): CephIoCtx {
    return new CephIoCtx(this.#owner, { ...this.#view, ...changes })
  }
}
