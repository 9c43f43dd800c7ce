// A client without permissions tries every operation code and every message type on OSDs and monitors.
import { expect, test } from 'vitest'
import { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { type MessageName, messageTypes, OpCode } from '../../../proto/mod.ts'
import { type EntityName, errno, Options, silentLogger, utf8 } from '../../../src/base/mod.ts'
import { createMessenger, type Message, MonClient } from '../../../src/msg/mod.ts'
import { POOL, TestCluster } from '../osd/harness.ts'

const SECRET = 'what nobody may see'

test('every operation is refused, none changes or tells anything', async () => {
  const cluster = new TestCluster(5)
  await cluster.startAll()
  cluster.mon.createPool({ pgNum: 1, pgpNum: 1 })
  await cluster.waitClean()
  const admin = cluster.client('client.admin')
  expect(await cluster.world.run(admin.write('x', SECRET))).toBe(0)
  const codes = Object.entries(OpCode)
  expect(codes.length).toBeGreaterThan(20)
  for (const caps of [
    '',
    'allow rwx pool=other',
    'allow rwx namespace=n',
    'allow rwx object_prefix y',
    'allow rw tag rgw *=*',
    'nonsense',
  ]) {
    const client = cluster.client('client.none', caps)
    for (const [name, code] of codes) {
      const payload = utf8('mine')
      const op = { code, name: 'lock', method: 'list_locks', length: 4, dataLen: payload.length }
      const { result, data } = await cluster.world.run(client.op('x', [op], [payload]))
      // What OSDs ask of one another is nothing for clients, whatever they may do.
      const refusal = name === 'copyGet' ? errno.EINVAL : errno.EPERM
      expect(`${caps} ${name} ${result} ${data.length}`).toBe(`${caps} ${name} ${-refusal} 0`)
    }
    // Nor does one allowed step carry another along.
    const mixed = await cluster.world.run(
      client.op('y', [{ code: OpCode.read }, { code: OpCode.exec, name: 'lock', method: 'list_locks' }]),
    )
    if (!caps.includes('prefix y')) expect(mixed.result).toBe(-errno.EPERM)
    for (const [namespace, allNamespaces] of [
      ['', false],
      ['', true],
    ] as const) {
      const listing = { pool: POOL, place: 0, cursor: new Uint8Array(0), max: 10, namespace, allNamespaces }
      const reply = await cluster.world.run(client.objecter.list(listing))
      expect([caps, reply.result, reply.objects.length]).toEqual([caps, -errno.EPERM, 0])
    }
  }
  // A copy is a read of its source, too.
  const copier = cluster.client('client.copier', 'allow rw object_prefix y')
  const copy = { code: OpCode.copyFrom, src: { name: 'x', namespace: '' }, srcPool: POOL }
  expect((await cluster.world.run(copier.op('y', [copy]))).result).toBe(-errno.EPERM)
  expect(await cluster.world.run(copier.write('y', 'mine'))).toBe(0)
  const reader = cluster.client('client.reader', 'allow r, allow class-read')
  const readOnly: string[] = []
  for (const [name, code] of codes) {
    const { result } = await cluster.world.run(reader.op('x', [{ code, length: 4, dataLen: 4 }], [utf8('mine')]))
    if (result !== -errno.EPERM) readOnly.push(name)
  }
  expect(readOnly).toContain('read')
  for (const name of ['write', 'writeFull', 'append', 'remove', 'setXattr', 'omapSet', 'create', 'truncate']) {
    if (name in OpCode) expect(readOnly).not.toContain(name)
  }
  expect(await cluster.world.run(admin.read('x'))).toBe(SECRET)
})

test('every type of message is refused at OSDs and monitors, or ends the session', async () => {
  const cluster = new SimCluster({ seed: 3, mons: 1, osds: 1, store: 'memory', commitMs: 1, options: { osd_pool_default_size: 1 } })
  const { world } = cluster
  await cluster.mkfs()
  cluster.startAll()
  const admin = await world.run(cluster.connect('client.admin'), 60_000)
  await world.run(admin.createPool('p', { pgNum: 1 }), 60_000)
  const io = await world.run(admin.openPool('p'))
  await world.run(io.writeFull('x', utf8(SECRET)), 60_000)
  const made = await world.run(
    admin.monCommand({ prefix: 'auth get-or-create-key', entity: 'client.none', caps: ['osd', 'allow rwx pool=other'] }),
  )
  const secret = Uint8Array.from(Buffer.from(new TextDecoder().decode(made.out), 'base64'))
  const env = world.process('client.none')
  const common = { env, options: new Options(), log: silentLogger }
  const name = 'client.none' as EntityName
  const mon = new MonClient({ ...common, name, secret, monHosts: [{ host: '10.1.0.1', port: 6789 }] })
  await world.run(mon.start())
  let got: Message[] = []
  let resets = 0
  const messenger = createMessenger({
    ...common,
    self: name,
    auth: { client: mon },
    dispatcher: { onMessage: (_session, message) => void got.push(message), onReset: () => void resets++ },
  })
  const pg = { pool: 1, seed: 0 }
  const hash = admin.osdMap.objectHash('x', '')
  const oid = { name: 'x', namespace: '', snap: 0, hash }
  const epoch = admin.osdMap.epoch
  const told: string[] = []
  for (const peerType of ['osd', 'mon'] as const) {
    const addr = peerType === 'osd' ? (cluster.osds.get(0)?.addr ?? expect.fail('no osd.0')) : { host: '10.1.0.1', port: 6789 }
    for (const type of Object.keys(messageTypes) as MessageName[]) {
      got = []
      const before = resets
      const session = messenger.connect({ addr, peerType, policy: 'lossy' })
      session.send(type, {
        tid: 1,
        epoch,
        pg,
        oid,
        reqid: { client: name, incarnation: messenger.nonce, tid: 1 },
        ops: [{ code: OpCode.read }],
        cmd: JSON.stringify({ prefix: peerType === 'osd' ? 'config show' : 'auth ls' }),
        what: type === 'MonSubscribe' ? ['osdmap', 'fsmap', 'log'].map((what) => ({ what, start: 0 })) : 'osdmap',
        services: ['osd', 'mds'],
        max: 10,
        osd: 0,
        target: 0,
        queryEpoch: epoch,
        info: { pg },
        from: 'client.admin',
        to: 'client.admin',
        caps: type === 'MonForward' ? { mon: 'allow *' } : [],
      })
      await world.run(world.sleep(300))
      for (const message of got) {
        const { result, rc } = message.body as { result?: number; rc?: number }
        const code = result ?? rc
        // Its own tickets are a client's to have.
        if (message.type !== 'AuthTickets') expect(`${type} -> ${message.type} ${code}`).toMatch(/ (-1|-13)$/)
        expect(Buffer.from(message.data).includes(SECRET)).toBe(false)
        if (message.type !== 'AuthTickets') expect(message.data.length).toBe(0)
      }
      if (got.length > 0) told.push(`${peerType} ${type}`)
      else if (type !== 'MonSubscribe') expect(`${peerType} ${type} ${resets - before}`).toBe(`${peerType} ${type} 1`)
      session.close()
    }
  }
  expect(told).toEqual([
    'osd OsdOp',
    'osd PgList',
    'osd CopyQuery',
    'osd OsdCommand',
    'mon MonCommand',
    'mon MonGetVersion',
    'mon AuthGetTickets',
  ])
  expect(Buffer.from(await world.run(io.read('x'))).toString()).toBe(SECRET)
  expect(cluster.violations).toEqual([])
})
