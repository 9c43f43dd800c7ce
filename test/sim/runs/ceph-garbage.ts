// The `ceph-garbage` workload. A client completes a valid handshake with a monitor or an OSD and then sends garbage. That may close only
// its own connection: no daemon may exit, and another client of the same daemons must keep its connections and its data.
import { fromUtf8, utf8 } from '../../../src/base/mod.ts'
import { type LogSink, SimRandom } from '../../../src/env/sim/mod.ts'
import type { CephIoCtx } from '../ceph-client/ioctx.ts'
import { Target } from '../ceph-client/objecter/target.ts'
import { CephReadOp, CephWriteOp, call } from '../ceph-client/operations.ts'
import type { CephRados } from '../ceph-client/rados.ts'
import { Credentials, Entity } from '../ceph-client/wire/cephx.ts'
import { type Address, NOTHING, out } from '../ceph-client/wire/encoding.ts'
import { Link, type Message } from '../ceph-client/wire/link.ts'
import * as toMon from '../ceph-client/wire/mon-messages.ts'
import { BEGINNING, OpFlag, osdOp, pgBytes, positionBytes, type Step } from '../ceph-client/wire/osd-messages.ts'
import type { Pool } from '../ceph-client/wire/osdmap.ts'
import { scrubAll } from '../checks/end-checks.ts'
import { CephClients } from '../clients/ceph-clients.ts'
import type { Counts } from '../job.ts'
import { boot, CONVERGE_MS_MAX, clusterOf, makePool, planOf, runScenario, step, type Verdict } from '../scenario.ts'

const POOL = 'data'
const ROUNDS = 20
const CONNECTIONS = 12
/** Daemons delay the close, so that a client that reconnects immediately does not spin. */
const ENDS_WITHIN_MS = 3000
/** A small budget for requests. A write of this size is admitted only if no garbage request has leaked budget. */
const BUDGET_BYTES = 1 << 20
const OPTIONS = { osd_client_message_size_cap_bytes: BUDGET_BYTES }
const MESSAGE_TYPES = [2, 5, 13, 15, 17, 19, 41, 42, 43, 49, 50, 58, 61, 97]

const noise = (random: SimRandom, bytesMax: number): Buffer => Buffer.from(random.bytes(1 + random.below(bytesMax)))
/** Overwrites a few runs of bytes, often with extreme values. */
function spoiled(random: SimRandom, bytes: Uint8Array = NOTHING): Buffer {
  const copy = Buffer.from(bytes)
  for (let n = copy.length > 0 ? random.below(3) : 0; n > 0; n--) {
    const at = random.below(copy.length)
    copy.fill(random.pick([0, 1, 0x7f, 0xff, random.below(256)]), at, Math.min(copy.length, at + random.pick([1, 1, 4, 8])))
  }
  return copy
}

interface Garbage {
  /** The input is certainly invalid, so the connection must close. Other garbage may happen to be valid, or get an error reply. */
  readonly mustEnd?: true
  send(link: Link, random: SimRandom, right: () => Message): void
}
const kinds: Readonly<Record<string, Garbage>> = {
  bytes: { mustEnd: true, send: (link, random) => link.sendBytes(random.bytes(96 + random.below(2000))) },
  cutMessage: {
    mustEnd: true,
    send(link, random, right) {
      const { front = NOTHING, ...message } = right()
      link.send({ ...message, front: front.subarray(0, random.below(front.length >> 1)) })
    },
  },
  frame: {
    send: (link, random) =>
      link.sendFrame({ tag: random.below(24), segments: Array.from({ length: 1 + random.below(4) }, () => noise(random, 80)) }),
  },
  message: {
    send: (link, random) =>
      link.send({ type: random.pick(MESSAGE_TYPES), version: random.below(10), front: noise(random, 300), data: noise(random, 50) }),
  },
  spoiledMessages: {
    send(link, random, right) {
      for (const one of Array.from({ length: 8 }, right))
        link.send({ ...one, front: spoiled(random, one.front), data: spoiled(random, one.data) })
    },
  },
  oddRequests: {
    send(link, _random, right) {
      for (const one of Array.from({ length: 20 }, right)) link.send(one)
    },
  },
}

function everyStep(): Step[] {
  const data = utf8('some data')
  const [writes, reads] = [new CephWriteOp(), new CephReadOp<[]>()]
  writes.create().write(data, 3).writeFull(data).writeSame(data, 0, 18).append(data).truncate(5).zero(1, 2).remove().rollback(1)
  writes.setXattr('a', 'b').rmXattr('a').cmpXattr('a', 'eq', 'b').cmpExt(data, 0).assertVersion(1)
  writes.omapSet([['a', 'b']])
  writes.omapRmKeys(['a']).omapRmRange('a', 'b').omapSetHeader(data).omapClear().omapCmp('a', 'eq', 'b')
  reads.stat().read().sparseRead().getXattrs().omapGet({ max: 9 }).omapGetHeader()
  return [
    ...writes.steps,
    ...reads.steps,
    call('lock', 'lock', out().section(1, 1, out().bytes('l').u8(1).zeros(21)).done),
    { code: 0x220f, args: out().u64(1).u64(0).u8(3).done }, // watch
    { code: 0x1206, input: out().u32(1).u32(1).bytes(data).done }, // notify
    { code: 0x1505, args: out().u64(9).done, input: positionBytes(BEGINNING) }, // listing
  ]
}

/** A daemon, and a generator of requests that it can decode but whose values may be absurd. */
interface Victim {
  readonly peer: 'mon' | 'osd'
  readonly address: Address
  right(): Message
}
function aMonitor({ context, monitors: { fsid } }: CephRados, random: SimRandom): Victim {
  const number = (): number => random.pick([0, 1, 2 ** 31, 2 ** 53, -1])
  const requests = [
    () => toMon.subscribe(new Map([[random.pick(['osdmap', 'monmap', 'log-info', 'none']), { from: number(), once: random.chance(0.5) }]])),
    () => toMon.getVersion(number()),
    () => toMon.auth(spoiled(random, new Credentials(context).renewal())),
    () =>
      toMon.command(1, fsid, { prefix: random.pick(['osd dump', 'osd getmap', 'pg map']), epoch: random.pick([number(), [], null, 'x']) }),
    () => toMon.poolOp(1, fsid, { op: random.pick(Object.values(toMon.PoolOp)), pool: 0x55555555, snap: number() }),
  ]
  return { peer: 'mon', address: { ...random.pick(context.monitors), kind: 2, nonce: 0 }, right: () => random.pick(requests)() }
}
function anOsd({ objecter: { map } }: CephRados, io: CephIoCtx, random: SimRandom): Victim {
  const request = io.request(`scrap-${random.below(4)}`, random.pick([OpFlag.read, OpFlag.write]), [])
  const target = new Target()
  target.follow(map, map.pools.get(request.pool) as Pool, request)
  const known = everyStep()
  const aStep = (): Step => {
    const { code, args = NOTHING, input } = random.pick(known)
    const other = random.pick([0x1200, 0x1300, 0x1500, 0x2200, 0x2300]) + random.below(48)
    return { code: random.chance(0.2) ? other : code, args: spoiled(random, Buffer.concat([args], 28)), input: spoiled(random, input) }
  }
  const right = (): Message => {
    const steps = Array.from({ length: random.pick([0, 1, 1, 1, 2, 3]) }, aStep)
    return osdOp({ ...request, steps }, { tid: random.u32(), attempt: 0, epoch: map.epoch, pg: pgBytes(request.pool, target) })
  }
  return { peer: 'osd', address: map.addresses[target.osd] as Address, right }
}

export async function runGarbageSeed(
  seed: number,
  { log }: { log?: LogSink } = {},
): Promise<Verdict & { operations: Counts; faultCounts: Counts }> {
  const random = new SimRandom(seed, 'plan')
  const plan = { ...planOf(seed, random, { snapshots: false, coordination: false, changePgNum: false, plain: true }), options: OPTIONS }
  const cluster = clusterOf(seed, plan, log)
  const { world } = cluster
  const clients = new CephClients(cluster)
  const faultCounts: Record<string, number> = {}
  const operations = { ended: 0, answered: 0 }

  const pester = async (rados: CephRados, { peer, address, right }: Victim): Promise<void> => {
    const [name, garbage] = random.pick(Object.entries(kinds))
    // With the same nonce, an OSD would close each connection when the next one arrives.
    const context = { ...rados.context, nonce: random.u32(), secure: random.chance(0.5) }
    const what = `${peer}.${name}`
    let ended = false
    const link: Link = new Link(context, Entity[peer], address, {
      authenticate: () => (peer === 'mon' ? new Credentials(context).withMonitor() : rados.monitors.credentials.withOsd()),
      onRefused: () => cluster.violation(`${address.host} refused a valid handshake`),
      onReady() {
        cluster.countFault(faultCounts, what)
        garbage.send(link, random, right)
      },
      onMessage: () => operations.answered++,
      onReset() {
        ended = true
        operations.ended++
      },
    })
    await world.sleep(ENDS_WITHIN_MS)
    if (garbage.mustEnd && !ended) cluster.violation(`${address.host} did not close the connection after ${what}`)
    link.close()
  }
  const rounds = async (): Promise<void> => {
    const bystander = await (await clients.connect('client.bystander')).openPool(POOL)
    const rados = await clients.connect('client.garbage', { count: () => {} })
    const io = await rados.openPool(POOL)
    const pestering: Promise<void>[] = []
    const kept = Array.from({ length: 6 }, (_, i) => `kept-${i}`)
    for (let round = 0; round < ROUNDS; round++) {
      for (let n = 0; n < CONNECTIONS; n++) pestering.push(pester(rados, n % 2 ? aMonitor(rados, random) : anOsd(rados, io, random)))
      await Promise.all([world.sleep(100), ...kept.map((oid) => bystander.append(oid, utf8('x')))])
    }
    await Promise.all(pestering)
    for (const oid of kept)
      if (fromUtf8(await bystander.read(oid)) !== 'x'.repeat(ROUNDS)) cluster.violation(`${oid} does not read back as written`)
    await bystander.writeFull('scrap-0', new Uint8Array(BUDGET_BYTES))
    await bystander.createSelfManagedSnap()
    if (clients.counts['resets'] || clients.counts['idsReclaimed']) cluster.violation('another client has lost a connection')
  }
  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'pool', (rados) => makePool(cluster, rados, POOL, plan))
    await world.run(rounds(), 120_000)
    await step(cluster, 'convergence', () => cluster.unconverged === undefined, CONVERGE_MS_MAX)
    await world.run(scrubAll(cluster), 240_000)
  }
  return {
    ...(await runScenario(seed, cluster, scenario, () => [...clients.waiting, cluster.describe()].join('\n'))),
    operations,
    faultCounts,
  }
}
