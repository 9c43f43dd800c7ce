// An OSD's loans of blocks with wrong input, and the client's ways back to ordinary operations. The daemons are simulated, on block stores.
import { expect, test, vi } from 'vitest'
import { DATA, SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import { OpCode, pb } from '../../../../proto/mod.ts'
import { errno, fromUtf8, isBytes } from '../../../../src/base/mod.ts'
import type { Lease, Staging } from '../../../../src/librados/contract/local.ts'
import { type IoCtx, Rados } from '../../../../src/librados/mod.ts'
import { NativeOsds } from '../../../../src/librados/native/osds.ts'
import type { Objecter } from '../../../../src/librados/objecter/objecter.ts'
import type { WireOp } from '../../../../src/librados/ports/requests.ts'
import { type BlockStore, fsckBlockStore } from '../../../../src/store/mod.ts'
import { boot } from '../../../sim/scenario.ts'
import { stamped } from '../../../support/bytes.ts'
import { accountedBytes, blockFilesOf, withBlockFiles } from '../../../support/local-osds.ts'

const [BLOCK, MIB] = [4096, 1 << 20]
const EXPIRY_MS = 32_000
const [FIRST, SECOND] = [stamped(1, 16 * BLOCK), stamped(2, 20 * BLOCK + 5)]
const staging = (...loans: number[]): WireOp => ({ code: OpCode.writeStaged, loans })
const LEASING: WireOp = { code: OpCode.read, length: 1, leaseLength: 2 ** 40 }

/** Sends steps as they are. The loans in the replies are never renewed. */
class Client {
  readonly io: IoCtx
  readonly objecter: Objecter

  constructor(io: IoCtx) {
    this.io = io
    this.objecter = (io as unknown as { objecter: Objecter }).objecter
  }
  send(name: string, ops: WireOp[], ...data: Uint8Array[]) {
    const { poolId: pool, snapContext } = this.io
    return this.objecter.submit({ target: { pool, name, namespace: '', snap: 0 }, snapContext, ops, data, flags: 0 })
  }
  async resultOf(...request: Parameters<Client['send']>): Promise<number> {
    return (await this.send(...request)).result
  }
  /** @returns the ID of the loan, or 0. */
  async borrow(...request: Parameters<Client['send']>): Promise<number> {
    return pb.BlockLoan.decode((await this.send(...request)).results[0]?.value ?? new Uint8Array(0)).id
  }
  stage(data: Uint8Array): Promise<number> {
    return this.borrow('a', [{ code: OpCode.stage, dataLen: data.length }], data)
  }
}

class Site extends SimCluster {
  #clients = 0

  get osd() {
    return this.osds.get(0)!.daemon
  }
  async client(caps = 'allow rw', pool = 'data', localOsds = [0]): Promise<Client> {
    const name = `client.${caps.replaceAll(/\W/g, '-')}`
    const monitor = this.monitors.get('a')!
    const { out } = await monitor.command({ prefix: 'auth get-or-create-key', entity: name, caps: ['mon', 'allow *', 'osd', caps] })
    const env = withBlockFiles(this.world, this.world.process(`client.${++this.#clients}`))
    const rados = await Rados.connect({ monHosts: this.monHosts, name, key: fromUtf8(out).trim(), log: env.log }, { env })
    rados.useLocalOsds({ blockFiles: blockFilesOf(localOsds), mayStage: true })
    return new Client(await rados.openPool(pool))
  }
  async converge(): Promise<void> {
    for (let polls = 0; polls === 0 || (polls < 60 && this.unconverged); polls++) await this.world.sleep(500)
    expect(this.unconverged).toBeUndefined()
  }
  async restart(): Promise<void> {
    this.kill('osd.0', { powerLoss: false })
    this.start('osd.0')
    await this.converge()
  }
  async grow(id: number): Promise<void> {
    this.osdShapes.set(id, { host: `host-${id}`, bytes: 32 * MIB })
    await this.addOsd(id, (input) => this.insist({ prefix: 'auth import' }, { input }))
    await this.converge()
  }
}

/** After the story, no daemon has failed, every loan expires, and no block is leaked or damaged. */
async function simulate(story: (client: Client, site: Site) => Promise<void>): Promise<void> {
  const options = { osd_pool_default_size: 1, bluestore_block_size_bytes: 32 * MIB }
  const site = new Site({ seed: 1, mons: 1, osds: 1, store: 'block', commitMs: 0, logBytes: MIB, options })
  const { world } = site
  await site.mkfs()
  await boot(site, 'pool', (rados) => rados.createPool('data', { pgNum: 1 }))
  const before = await world.run(accountedBytes(site, 0))
  await world
    .run(
      site.client().then((client) => story(client, site)),
      300_000,
    )
    .finally(() => expect(site.violations).toEqual([]))
  await world.run(() => site.osd.loans.counters.active === 0, EXPIRY_MS)
  expect(await world.run(accountedBytes(site, 0))).toBe(before)
  site.kill('osd.0')
  expect((await world.run(fsckBlockStore(world.process('osd.0'), DATA))).errors).toEqual([])
}

async function expectData(io: IoCtx, name: string, ...parts: Uint8Array[]): Promise<void> {
  expect(Buffer.concat(parts).equals(await io.read(name))).toBe(true)
}
async function staged(io: IoCtx, ...pieces: Uint8Array[]): Promise<Staging> {
  const data = io.stage!('a')
  for (const piece of pieces) await data.append(piece)
  return data
}
const commit = (io: IoCtx, data: Staging): Promise<unknown> => io.operate('a', (op) => op.writeFull(data)).finally(() => data.release())
async function leased(io: IoCtx): Promise<Lease> {
  const [lease] = await io.operateRead('a', (op) => op.leaseOrRead(0, 1, MIB))
  return isBytes(lease) ? expect.fail('the object was not leased') : lease
}
async function expectLeased(lease: Lease, data: Buffer): Promise<void> {
  expect(data.subarray(5000).equals((await lease.read(5000, new Uint8Array(MIB))) as Uint8Array)).toBe(true)
  lease.release()
}

test('staged blocks serve only their client instance, only once, and only in whole blocks', () =>
  simulate(async (client, site) => {
    const [first, second] = [await client.stage(FIRST), await client.stage(SECOND)]
    const sameName = await site.client()
    sameName.objecter.updateLoans(0, { returned: [first, second] })
    expect(await sameName.resultOf('a', [staging(first)])).toBe(-errno.ESTALE)
    for (const ops of [[staging(first, first)], [staging(first), staging(first)], [staging(first, 0)], [staging(second + 1)]])
      expect(await client.resultOf('a', ops)).toBe(-errno.ESTALE)
    for (const ops of [[staging(second, first)], [staging(first), { code: OpCode.read }]])
      expect(await client.resultOf('a', ops)).toBe(-errno.EINVAL)
    expect(await client.resultOf('a', [staging(...Array(100_000).fill(first))])).toBe(-errno.EFBIG)
    expect(await client.resultOf('a', [{ code: OpCode.stat }])).toBe(-errno.ENOENT)

    expect(await Promise.all(['a', 'b'].map((name) => client.resultOf(name, [staging(first, second)])))).toEqual([0, -errno.ESTALE])
    client.objecter.updateLoans(0, { renewed: [first], returned: [first, first, second, 2 ** 60] })
    const lease = await client.borrow('a', [LEASING])
    expect(lease).toBeGreaterThan(0)
    expect(await client.resultOf('b', [staging(lease)])).toBe(-errno.ESTALE)
    await expectData(client.io, 'a', FIRST, SECOND)
  }))

test('a malformed stage is refused, and checksums from another process are ignored', () =>
  simulate(async (client) => {
    const [step, create] = [{ code: OpCode.stage, dataLen: FIRST.length }, { code: OpCode.create }]
    expect(await client.resultOf('a', [{ code: OpCode.stage }])).toBe(-errno.EINVAL)
    expect(await client.resultOf('a', [step, create], FIRST)).toBe(-errno.EINVAL)
    expect(await client.resultOf('a', [create, step], FIRST)).toBe(-errno.EOPNOTSUPP)
    const id = await client.borrow('a', [{ ...step, value: new Uint8Array(4 * 16) }], FIRST)
    expect(await client.resultOf('a', [staging(id)])).toBe(0)
    await expectData(client.io, 'a', FIRST)
  }))

test('a client without rights to every pool borrows nothing, and its data takes the ordinary way', () =>
  simulate(async (_, site) => {
    for (const caps of ['allow rw pool=data', 'allow rw object_prefix a', 'allow r, allow w pool=data']) {
      const client = await site.client(caps)
      await commit(client.io, await staged(client.io, FIRST, SECOND))
      await expectData(client.io, 'a', FIRST, SECOND)
      expect(await client.borrow('a', [LEASING])).toBe(0)
    }
    const reader = await site.client('allow r')
    await expect(staged(reader.io, FIRST)).rejects.toMatchObject({ code: 'EPERM' })
    expect(await reader.resultOf('a', [staging()])).toBe(-errno.EPERM)
    expect(site.osd.loans.counters).toEqual({ active: 0, leased_bytes: 0, staged_bytes: 0 })
  }))

test('a loan lasts while it is renewed, and otherwise expires', () =>
  simulate(async (client, { world, osd }) => {
    const { io } = client
    await io.writeFull('a', SECOND)
    const [lease, kept, forgotten] = [await leased(io), await staged(io, FIRST), await client.stage(FIRST)]
    await io.remove('a')
    await world.sleep(EXPIRY_MS)
    expect(osd.loans.counters.active).toBe(2)
    expect(await client.resultOf('a', [staging(forgotten)])).toBe(-errno.ESTALE)
    await commit(io, kept)
    await expectLeased(lease, SECOND)
    await world.sleep(100)
    expect(osd.loans.counters.active).toBe(0)
  }))

test('a staged write preserves a snapshot, whose lease outlasts its removal', () =>
  simulate(async ({ io }, site) => {
    await commit(io, await staged(io, SECOND))
    const snap = await io.createSelfManagedSnap()
    await commit(io.withSnapContext({ seq: snap, snaps: [snap] }), await staged(io, FIRST))
    await expect(staged(io.withSnap(snap), FIRST)).rejects.toMatchObject({ code: 'EROFS' })
    const lease = await leased(io.withSnap(snap))
    await io.removeSelfManagedSnap(snap)
    await site.converge()
    await expectLeased(lease, SECOND)
    await expectLeased(await leased(io), FIRST)
  }))

test('among any other steps, a staged write acts as an ordinary one, also in a replay', () =>
  simulate(async ({ io }, site) => {
    const { random } = site.world
    for (const name of ['a', 'b', 'source']) await io.writeFull(name, SECOND)
    const snap = await io.createSelfManagedSnap()
    const client = new Client(io.withSnapContext({ seq: snap, snaps: [snap] }))
    const src = { name: 'source', hash: site.osd.map.objectHash('source', '', '') }
    const carrying: number[] = [OpCode.writeFull, OpCode.writeFull, OpCode.write, OpCode.append]
    const codes = [...carrying, OpCode.truncate, OpCode.zero, OpCode.remove, OpCode.rollback, OpCode.copyFrom]
    for (let round = 1; round <= 80; round++) {
      const steps = Array.from({ length: 1 + random.below(4) }, (_, i) => {
        const [code, offset, length] = [random.pick(codes), random.below(50_000), 1 + random.below(50_000)]
        const data = stamped(4 * round + i, carrying.includes(code) ? length : 0)
        return { op: { code, offset, length, dataLen: data.length, snap, src, srcPool: io.poolId } as WireOp, data }
      })
      const send = (name: string): Promise<number> =>
        client.resultOf(
          name,
          steps.map(({ op }) => op),
          ...steps.map(({ data }) => data),
        )
      const expected = await send('b')
      for (const [i, { op, data }] of steps.entries())
        if (op.code === OpCode.writeFull) steps[i] = { op: staging(await client.stage(data)), data: Buffer.alloc(0) }
      expect(await send('a')).toBe(expected)
      if (round % 40 === 0) await site.restart()
      const [a, b] = await Promise.all(['a', 'b'].map((name) => io.read(name).catch(({ code }) => Buffer.from(code))))
      expect(Buffer.compare(a!, b!)).toBe(0)
    }
    await expectData(io.withSnap(snap), 'a', SECOND)
  }))

test('a client on another machine reads its lease through the OSD, after an overwrite and a removal', () =>
  simulate(async ({ io: local }, site) => {
    const { io } = await site.client('allow rw', 'data', [])
    await commit(local, await staged(local, SECOND))
    const ask = async (leaseOver: number) => (await io.operateRead('a', (op) => op.leaseOrRead(0, MIB, MIB, leaseOver)))[0]
    expect(SECOND.equals((await ask(SECOND.length)) as Uint8Array)).toBe(true)
    const [first, second, lost] = [(await ask(BLOCK)) as Lease, await leased(io), await leased(io)]
    expect(SECOND.equals(first.takeData())).toBe(true)
    await io.writeFull('a', FIRST)
    await expectLeased(first, SECOND)
    await io.remove('a')
    await io.writeFull('other', stamped(3, 8 * MIB))
    await expectLeased(second, SECOND)
    await site.restart()
    expect(await lost.read(0, new Uint8Array(MIB))).toBeUndefined()
    lost.release()
  }))

test.each([0, 100])('data that arrives with a remote lease is used only if it matches the stored checksums (offset %i)', (offset) =>
  simulate(async ({ io: local }, site) => {
    const client = await site.client('allow rw', 'data', [])
    await local.writeFull('a', SECOND)
    const received = async (changedByte?: number): Promise<Uint8Array> => {
      const { results, data } = await client.send('a', [{ ...LEASING, offset, length: MIB, leaseOver: BLOCK }])
      const bytes = Uint8Array.from(data[0]!)
      if (changedByte !== undefined) bytes[changedByte]! ^= 1
      const lease = client.objecter.local!.borrow(results[0]!.value!, offset, bytes)
      lease.release()
      return lease.takeData()
    }
    expect(SECOND.subarray(offset).equals(await received())).toBe(true)
    for (const at of [BLOCK, 19 * BLOCK]) expect(await received(at)).toHaveLength(0)
  }),
)

test('a reply with less data than it states is not a short read, and its request is sent again', () =>
  simulate(async ({ io }) => {
    await io.writeFull('a', FIRST)
    const { onMessage } = NativeOsds.prototype
    const shortened = vi.spyOn(NativeOsds.prototype, 'onMessage').mockImplementationOnce(function (this: NativeOsds, session, message) {
      onMessage.call(this, session, { ...message, data: message.data.subarray(1) })
    })
    await expectData(io, 'a', FIRST).finally(() => shortened.mockRestore())
  }))

test('the OSD reads a lease only for its client, only within its blocks, and only while they are intact', () =>
  simulate(async (client, site) => {
    await client.io.writeFull('a', stamped(1, 2 * MIB))
    const id = await client.borrow('a', [LEASING])
    const reading = (loan: number, offset = 0, length = BLOCK): WireOp[] => [{ code: OpCode.read, loans: [loan], offset, length }]
    expect(await client.resultOf('a', reading(id, MIB, MIB))).toBe(0)
    for (const offset of [1, 2 * MIB, 2 ** 52]) expect(await client.resultOf('a', reading(id, offset))).toBe(-errno.EINVAL)
    for (const length of [0, 1, 2 * MIB]) expect(await client.resultOf('a', reading(id, 0, length))).toBe(-errno.EINVAL)
    for (const other of [0, await client.stage(FIRST)]) expect(await client.resultOf('a', reading(other))).toBe(-errno.ESTALE)
    for (const caps of ['allow rw', 'allow r']) expect(await (await site.client(caps)).resultOf('a', reading(id))).toBe(-errno.ESTALE)

    const oid = { hash: site.osd.map.objectHash('a', '', ''), namespace: '', name: 'a', snap: 0 }
    const offset = await (site.osd.store as BlockStore).diskOffset(`${client.io.poolId}.0`, oid, 0)
    await client.io.remove('a')
    const file = await site.osd.env.disk.open(`${DATA}/block`, 'rw')
    await file.write(offset!, [new Uint8Array(BLOCK)])
    await file.close()
    expect(await client.resultOf('a', reading(id))).toBe(-errno.ESTALE)
  }))

test('after a restart, staged data is read back, or the write fails and changes nothing', () =>
  simulate(async ({ io }, site) => {
    // The new maps take the first free blocks.
    const [lost, intact] = [await staged(io, stamped(3, 4 * MIB)), await staged(io, stamped(4, MIB), SECOND)]
    await site.restart()
    await commit(io, intact)
    await io.writeFull('other', stamped(5, 8 * MIB))
    await expect(commit(io, lost)).rejects.toMatchObject({ code: 'EAGAIN' })
    await expectData(io, 'a', stamped(4, MIB), SECOND)
  }))

test('staged data reaches a new replica, and an erasure-coded pool uses no loans', () =>
  simulate(async ({ io }, site) => {
    const data = await staged(io, FIRST, SECOND)
    for (const id of [1, 2]) await site.grow(id)
    await site.insist({ prefix: 'osd pool set', pool: 'data', var: 'size', val: '3' })
    await site.insist({ prefix: 'osd erasure-code-profile set', name: 'small', profile: ['k=2', 'm=1'] })
    await site.insist({ prefix: 'osd pool create', pool: 'coded', pg_num: '1', pool_type: 'erasure', erasure_code_profile: 'small' })
    for (const id of [1, 2]) await site.insist({ prefix: 'osd primary-affinity', id, weight: 0 })
    await site.converge()
    await commit(io, data)
    const oid = { hash: site.osd.map.objectHash('a', '', ''), namespace: '', name: 'a', snap: 0 }
    for (const { daemon } of site.osds.values())
      expect(Buffer.concat([FIRST, SECOND]).equals(await daemon.store.read(`${io.poolId}.0`, oid, 0, MIB))).toBe(true)
    expect([io.leasing, io.stage]).toEqual(['remote', undefined])

    const coded = await site.client('allow rw', 'coded')
    await coded.io.writeFull('a', SECOND)
    expect(await coded.resultOf('a', [staging(await coded.stage(FIRST))])).toBe(-errno.ESTALE)
    expect(await coded.borrow('a', [LEASING])).toBe(0)
    await expectData(coded.io, 'a', SECOND)
  }))

test('staged data counts against the failsafe ratio, so the OSD keeps space for its own writes', () =>
  simulate(async (client, site) => {
    const loans: number[] = []
    for (let bytes = MIB; bytes >= BLOCK; bytes /= 4) {
      for (let id = -1; id !== 0; loans.push(id)) id = await client.stage(new Uint8Array(bytes))
      await site.world.sleep(1000)
    }
    const { cleanupBytes } = await site.osd.store.space()
    for (let n = 0; n < 20; n++) await site.insist({ prefix: n % 2 === 0 ? 'osd set' : 'osd unset', key: 'noout' })
    expect(site.osd.loans.counters.staged_bytes).toBeGreaterThan(28 * MIB)
    expect(cleanupBytes).toBeGreaterThan(0.02 * 32 * MIB)
    client.objecter.updateLoans(0, { returned: loans })
    await site.world.sleep(10_000)
    await commit(client.io, await staged(client.io, stamped(1, 8 * MIB)))
  }))

test('the leased bytes are limited, and further reads and uploads still work', () =>
  simulate(async (client, { osd, world }) => {
    await client.io.writeFull('a', new Uint8Array(16 * MIB))
    for (let n = 0; n < 2; n++) expect(await client.resultOf('a', Array(600).fill(LEASING))).toBe(0)
    expect(osd.loans.counters.leased_bytes).toBe(16 * 2 ** 30)
    expect(await client.stage(FIRST)).toBeGreaterThan(0)
    await world.sleep(EXPIRY_MS)
    ;(await leased(client.io)).release()
  }))
