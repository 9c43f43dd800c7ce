// Messages of Sepiola's own messenger after a correct handshake, to a monitor, an OSD and a metadata server.

import { MdsOp, type MessageName, messageTypes, OpCode, OpFlag, SessionOp } from '../../../proto/mod.ts'
import { silentLogger, utf8 } from '../../../src/base/mod.ts'
import { currentFsMap } from '../../../src/cephfs/client/tell.ts'
import type { Endpoint } from '../../../src/env/mod.ts'
import { encoded } from '../../../src/msg/frame.ts'
import { createMessenger, type Message } from '../../../src/msg/mod.ts'
import { checkText } from '../engine/defects.ts'
import type { Draw } from '../engine/draw.ts'
import type { Subject, Target } from '../engine/target.ts'
import { mutateBytes } from '../mutate/bytes.ts'
import { type Fields, mutateMessage } from '../mutate/protobuf.ts'
import { FUZZER, type SimulatedCluster, startSimulated } from './simulated.ts'

interface Sample {
  readonly type: MessageName
  readonly body: Fields
  readonly data?: Uint8Array
  /** Sent in place of the body's encoding. */
  readonly header?: Uint8Array
}
interface Peer {
  readonly type: 'mon' | 'osd' | 'mds'
  sample(draw: Draw): Sample
  addressOf(sample: Sample): Endpoint
  /** Sent unchanged before and after each input. */
  opening?(): Sample[]
  readonly closing?: Sample[]
}

const NONCE = 77
const ANSWER_MS = 50
const typeNames = Object.keys(messageTypes) as MessageName[]
const encodeBody = ({ type, body }: Sample): Uint8Array => messageTypes[type].codec.encode(body as never)

function mutated(draw: Draw, sample: Sample): Sample {
  if (draw.chance(0.08)) return { ...sample, header: mutateBytes(draw, encodeBody(sample)) }
  // Also the messages that only daemons may send.
  const type = draw.chance(0.12) ? draw.pick(typeNames) : sample.type
  return { ...sample, type, body: mutateMessage(draw, type, type === sample.type ? sample.body : {}) }
}

async function subjectOf(simulated: SimulatedCluster, peer: Peer): Promise<Subject<Sample[]>> {
  const { env, runUntil } = simulated
  const { monClient, options } = await simulated.connect()
  return {
    ...simulated.checks,
    generate: (draw) => [
      ...draw.list(0, 2, () => peer.sample(draw)),
      mutated(draw, peer.sample(draw)),
      ...draw.list(0, 1, () => peer.sample(draw)),
    ],
    async send(samples) {
      const answers: Message[] = []
      const dispatcher = { onMessage: (_session: unknown, message: Message) => void answers.push(message) }
      const messenger = createMessenger({
        env,
        self: FUZZER,
        nonce: NONCE,
        auth: { client: monClient },
        options,
        log: silentLogger,
        dispatcher,
      })
      const policy = peer.type === 'mds' ? 'lossless' : 'lossy'
      const session = messenger.connect({ addr: peer.addressOf(samples[0]!), peerType: peer.type, policy })
      async function sendAll(all: readonly Sample[] = []): Promise<void> {
        for (const one of all)
          session.sendEncoded(encoded(messageTypes[one.type].id, one.header ?? encodeBody(one), one.data && [one.data]))
        if (all.length > 0) await runUntil(() => session.closed, ANSWER_MS)
      }
      await sendAll(peer.opening?.())
      answers.length = 0
      await sendAll(samples)
      const bodies = answers.map(({ body }) => body as { result?: number; rc?: number; outs?: string; text?: string })
      for (const { outs, text } of bodies) checkText('the answer', outs ?? text ?? '')
      const isAccepted = !session.closed && bodies.length > 0 && bodies.every(({ result, rc }) => (result ?? rc ?? 0) >= 0)
      await sendAll(peer.closing)
      await simulated.run(messenger.close())
      return isAccepted
    },
  }
}

const json = JSON.stringify
const [a, b] = [utf8('a'), utf8('12345678')]
const tidOf = (draw: Draw): number => 1 + draw.below(1e9)

export const monitor: Target<Sample[]> = async (harness) => {
  const simulated = await startSimulated(harness)
  const command = (args: object, tell = false): Sample => ({ type: 'MonCommand', body: { tid: 1, cmd: json(args), tell } })
  const beacon = {
    service: 'rgw',
    daemon: 'a',
    gid: 5,
    addr: '10.0.0.1:80/1',
    startMs: 1,
    metadata: { a: 'b' },
    status: { a: 'b' },
    counters: '{"rgw":{"req":1}}',
  }
  const samples: Sample[] = [
    ...['osdmap', 'monmap', 'fsmap', 'config', 'log-info'].map(
      (what): Sample => ({ type: 'MonSubscribe', body: { what: [{ what, start: 1 }] } }),
    ),
    ...['status', 'service dump', 'service perf', 'log last', 'versions'].map((prefix) => command({ prefix, format: 'json' })),
    command({ prefix: 'log last', num: 5 }),
    command({ prefix: 'mon_status' }, true),
    { type: 'MonGetVersion', body: { tid: 1, what: 'osdmap' } },
    { type: 'AuthGetTickets', body: { tid: 1, services: ['osd', 'mds'] } },
    {
      type: 'ClusterLog',
      body: { lastSeq: 1, entries: [{ who: FUZZER, stampMs: 1e12, seq: 1, level: 'info', channel: 'cluster', text: 'a' }] },
    },
    { type: 'ServiceBeacon', body: beacon },
    { type: 'ClientWait', body: { osd: 0, count: 1, waitedMs: 12_000, hostname: 'host', nonce: 1 } },
    { type: 'ClientPath', body: { peer: 'osd.0', state: 'silent', hostname: 'host' } },
  ]
  const subject = await subjectOf(simulated, {
    type: 'mon',
    sample: (draw) => draw.pick(samples),
    addressOf: () => simulated.cluster.monEndpoints[0]!,
  })
  return {
    ...subject,
    async probe() {
      await subject.probe()
      // These show what a client has reported.
      for (const prefix of ['service dump', 'service perf', 'log last', 'versions'])
        await simulated.run(simulated.admin.monCommand({ prefix, format: 'json' }))
    },
  }
}

export const osd: Target<Sample[]> = async (harness) => {
  const simulated = await startSimulated(harness, { osds: 3 })
  const map = simulated.admin.osdMap
  const { epoch } = map
  const pools = ['data', 'data', 'data', 'ec'].map((name) => map.poolByName(name)!.id)
  const oidOf = (name: string) => ({ name, hash: map.objectHash(name) })
  const [range, attr, pairs] = [{ offset: 2, length: 8 }, { name: 'a', value: a }, [{ key: 'a', value: a }]]
  const written = { ...range, dataLen: b.length }
  const steps: Partial<Record<keyof typeof OpCode, Fields>> = {
    read: range,
    sparseRead: range,
    zero: range,
    truncate: range,
    checksum: { ...range, max: 4, value: b.subarray(4) },
    write: written,
    writeFull: { ...written, offset: 0 },
    writeSame: { ...written, length: 16 },
    append: written,
    cmpExt: written,
    getXattr: attr,
    setXattr: attr,
    rmXattr: attr,
    cmpXattr: { ...attr, cmp: 1, cmpMode: 0 },
    omapGet: { after: '', max: 10, prefix: '' },
    omapGetKeys: { max: 10 },
    omapGetByKeys: { keys: ['a'] },
    omapSet: { pairs },
    omapCmp: { ...attr, pairs, cmp: 1 },
    omapRm: { keys: ['a'] },
    omapRmRange: { after: 'a', until: 'z' },
    omapSetHeader: { value: a },
    copyFrom: { src: oidOf('one'), srcPool: pools[0], version: 0 },
    rollback: { snap: 1 },
    setAllocHint: range,
    exec: { name: 'hello', method: 'say_hello', dataLen: b.length },
    watch: { cookie: 1, watchOp: 1, timeoutMs: 1000 },
    notify: { cookie: 1, timeoutMs: 10 },
    notifyAck: { cookie: 1, notifyId: 1 },
  }
  const stepNames = [...Object.keys(OpCode), ...Array(8).fill('write')] as (keyof typeof OpCode)[]
  function sample(draw: Draw, pool: number): Sample {
    const [tid, pg, oid] = [tidOf(draw), { pool, seed: 0 }, oidOf(draw.pick(['one', 'two']))]
    if (draw.chance(0.08)) return { type: 'PgList', body: { tid, epoch, pg, max: 10, cursor: utf8(json([0, '', 'a', 0])) } }
    if (draw.chance(0.04)) return { type: 'CopyQuery', body: { tid, epoch, pg, oid, byte: 1 } }
    if (draw.chance(0.04)) return { type: 'OsdCommand', body: { tid, epoch, pg, cmd: json({ prefix: 'query' }) } }
    const ops: Fields[] = draw
      .list(1, draw.pick([1, 1, 3]), () => draw.pick(stepNames))
      .map((name) => ({ code: OpCode[name], ...steps[name] }))
    const flags = ops.some(({ code }) => Number(code) >= OpCode.create && Number(code) <= OpCode.watch) ? OpFlag.write : OpFlag.read
    const body = { reqid: { client: FUZZER, incarnation: NONCE, tid }, epoch, pg, oid, ops, flags, mtimeMs: 1e12 }
    const snapshots = draw.chance(0.15) ? { snapSeq: 2, snaps: [2, 1] } : {}
    return { type: 'OsdOp', body: { ...body, ...snapshots }, data: Buffer.concat(ops.flatMap(({ dataLen }) => (dataLen ? [b] : []))) }
  }
  const primaryOf = (pool: number): Endpoint => map.addrOf(map.pgToUpActing({ pool, seed: 0 }).actingPrimary)!
  let pool = pools[0]!
  const subject = await subjectOf(simulated, {
    type: 'osd',
    sample: (draw) => sample(draw, pool),
    addressOf: ({ body }) => primaryOf(pools.find((id) => id === (body['pg'] as Fields | undefined)?.['pool']) ?? pools[0]!),
  })
  return {
    ...subject,
    generate(draw) {
      pool = draw.pick(pools)
      return subject.generate(draw)
    },
  }
}

export const mds: Target<Sample[]> = async (harness) => {
  const simulated = await startSimulated(harness, { hasFiles: true })
  const files = simulated.files!
  await simulated.run(files.mkdir('/home/d', { recursive: true }).then(() => files.writeFile('/home/f', 'data')))
  const [home, file] = await simulated.run(Promise.all(['/home', '/home/f'].map(async (path) => (await files.stat(path)).ino)))
  const address = (await simulated.run(currentFsMap(simulated.admin))).daemons[0]!.addr!
  const time = { sec: 1e9, nsec: 5 }
  const lock = { ino: file, rule: 1, type: 2, start: 0, length: 10, owner: 1, pid: 1 }
  const xattr = (path: string, name: string, value: string): [MdsOp, Fields] => [MdsOp.setxattr, { path, name, value: utf8(value) }]
  const requests: [MdsOp, Fields][] = [
    [MdsOp.lookup, { path: 'd/../f' }],
    [MdsOp.getattr, { path: 'f', mask: 1, snapid: 0 }],
    [MdsOp.getxattr, { path: 'f', name: 'ceph.file.layout' }],
    [MdsOp.listxattr, { path: 'f' }],
    [MdsOp.readdir, { after: 'a', max: 10, frag: 0 }],
    [MdsOp.lookupIno, { ino: file }],
    [MdsOp.lookupParent, {}],
    [MdsOp.statfs, {}],
    [MdsOp.lsSnap, { path: 'd' }],
    [MdsOp.getFileLock, { ino: file, lock }],
    [MdsOp.setFileLock, { ino: file, lock }],
    [
      MdsOp.create,
      { path: 'n', flags: 0o102, mode: 0o644, wanted: 0x3f0, layout: { stripeUnit: 65_536, stripeCount: 2, objectSize: 1 << 20 } },
    ],
    [MdsOp.open, { path: 'f', flags: 2, wanted: 0x3f0 }],
    [MdsOp.mkdir, { path: 'd/e', mode: 0o755 }],
    [MdsOp.mknod, { path: 'n', mode: 0o10644 }],
    [MdsOp.rmdir, { path: 'd/e' }],
    [MdsOp.unlink, { path: 'n' }],
    [MdsOp.link, { path: 'n', ino2: home, path2: 'f' }],
    [MdsOp.symlink, { path: 'n', name: 'd/../n' }],
    [MdsOp.rename, { path: 'd/n', ino2: home, path2: 'n' }],
    [MdsOp.setattr, { path: 'f', mask: 0x3f, mode: 0o600, setUid: 1, setGid: 1, size: 100, mtime: time, atime: time }],
    xattr('f', 'user.a', 'b'),
    xattr('d', 'ceph.quota.max_bytes', '1000'),
    xattr('d', 'ceph.dir.layout', 'stripe_unit=65536 stripe_count=2 object_size=131072'),
    [MdsOp.rmxattr, { path: 'f', name: 'user.a' }],
    [MdsOp.mkSnap, { path: 'd', name: 's' }],
    [MdsOp.renameSnap, { path: 'd', name: 's', path2: 't' }],
    [MdsOp.rmSnap, { path: 'd', name: 's' }],
  ]
  const cap = { ino: file, capId: 1, seq: 1, caps: 0x3f1, wanted: 0x3f0 }
  const others: Sample[] = [
    { type: 'ClientCaps', body: { op: 6, ...cap, dirty: 0x120, flushTid: 1, size: 10, maxSize: 1 << 22, mtime: time, ctime: time } },
    { type: 'ClientCapRelease', body: { caps: [cap] } },
    { type: 'ClientSession', body: { op: SessionOp.renewCaps, seq: 2, metadata: { hostname: 'a' } } },
    { type: 'ClientReconnect', body: { caps: [{ ...cap, path: 'home/f' }], locks: [lock], last: true } },
    { type: 'ClientSnapAck', body: { tid: 1 } },
  ]
  let sessions = 0
  return subjectOf(simulated, {
    type: 'mds',
    addressOf: () => address,
    opening: () => [
      { type: 'ClientSession', body: { op: SessionOp.requestOpen, seq: 1, radosAddr: `10.9.0.1:0/${++sessions}`, fs: 'cephfs' } },
    ],
    closing: [{ type: 'ClientSession', body: { op: SessionOp.requestClose, seq: 9 } }],
    sample(draw) {
      if (draw.chance(0.2)) return draw.pick(others)
      const [op, fields] = draw.pick(requests)
      return { type: 'ClientRequest', body: { tid: tidOf(draw), op, ino: home, stamp: time, ...fields } }
    },
  })
}
