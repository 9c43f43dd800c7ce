// A simulated Ceph client on a simulated cluster: it finds the MDS in the monitors' maps, and sends it commands.
import { beforeAll, expect, test } from 'vitest'
import { errno, silentLogger, utf8 } from '../../../src/base/mod.ts'
import { type Codec, decode, encode } from '../../../src/ceph/encoding/mod.ts'
import { mdsMapTable } from '../../../src/ceph/maps/fsmap-table.ts'
import {
  COMMAND,
  COMMAND_REPLY,
  FS_MAP,
  FS_MAP_USER,
  MDS_MAP,
  type MessageKind,
  MON_SUBSCRIBE,
  SUBSCRIBE_ONCE,
} from '../../../src/ceph/mod.ts'
import { FileSystem } from '../../../src/cephfs/mod.ts'
import { cephKeyOf, formatKeyring } from '../../../src/msg/mod.ts'
import { KEY, type SimulatedCluster, startSimulated } from '../../fuzz/cluster/simulated.ts'
import type { Harness } from '../../fuzz/engine/target.ts'
import type { Context } from '../../sim/ceph-client/context.ts'
import { Credentials, Entity, type Exchange } from '../../sim/ceph-client/wire/cephx.ts'
import type { Address } from '../../sim/ceph-client/wire/encoding.ts'
import { Link, type ReceivedMessage } from '../../sim/ceph-client/wire/link.ts'

let simulated: SimulatedCluster
beforeAll(async () => {
  simulated = await startSimulated({ log: silentLogger } as Harness, { hasFiles: true })
})

function open(context: Context, entity: number, address: Address, authenticate: () => Exchange) {
  const received: ReceivedMessage[] = []
  const link = new Link(context, entity, address, { authenticate, onMessage: (one) => received.push(one), onRefused() {}, onReset() {} })
  return {
    send: <In>(kind: MessageKind & { front: Codec<unknown, In> }, front: NoInfer<In>) =>
      link.send({ ...kind, front: Buffer.from(encode(kind.front, front)) }),
    async next<T>(kind: MessageKind & { front: Codec<T, never> }) {
      const index = (): number => received.findIndex(({ type }) => type === kind.type)
      await simulated.runUntil(() => index() >= 0, 100_000)
      const { front, data } = received.splice(index(), 1)[0]!
      return { ...decode(kind.front, front.raw(front.left)), out: String(data) }
    },
  }
}

let clients = 0
async function clientWith(caps: Record<string, string>) {
  const { cluster, admin, run } = simulated
  const id = `c${++clients}`
  await run(
    admin.monCommand({ prefix: 'auth import' }, utf8(formatKeyring(new Map([[`client.${id}` as const, { key: KEY, caps }]]) as never))),
  )
  const settings = { id, key: cephKeyOf(KEY), monitors: [], secure: false, usesFiles: true, speedup: 1, count() {} }
  const context = { ...settings, env: cluster.world.process(id), nonce: 1, host: undefined }
  const credentials = new Credentials(context)
  const mon = open(context, Entity.mon, { ...cluster.monEndpoints[0]!, kind: 2, nonce: 0 }, () => credentials.withMonitor())
  const subscribe = (topic: string, flags = 0): void => mon.send(MON_SUBSCRIBE, { topics: [[topic, { flags }]] })
  const nextMdsMap = async () => decode(mdsMapTable, (await mon.next(MDS_MAP)).map)
  async function mds() {
    subscribe('mdsmap', SUBSCRIBE_ONCE)
    const session = open(context, Entity.mds, (await nextMdsMap()).daemons[0]![1].addrs[0]!, () => credentials.withService(Entity.mds))
    return (args: object) => {
      session.send(COMMAND, { parts: [JSON.stringify(args)] })
      return session.next(COMMAND_REPLY)
    }
  }
  return { mon, subscribe, nextMdsMap, mds }
}
const ADMIN = { mon: 'allow r', mds: 'allow *' }

test('each topic names the file system, and an unknown id gets a map without ranks', async () => {
  const { mon, subscribe, nextMdsMap } = await clientWith(ADMIN)
  for (const topic of ['fsmap.user', 'fsmap', 'mdsmap.1']) subscribe(topic, SUBSCRIBE_ONCE)
  expect((await mon.next(FS_MAP_USER)).map.filesystems).toEqual([{ fscid: 1, name: 'cephfs' }])
  expect((await mon.next(FS_MAP)).map).toMatchObject({ defaultFscid: 1, filesystems: [{ fscid: 1 }] })
  expect(await nextMdsMap()).toMatchObject({ name: 'cephfs', in: [0] })
  subscribe('mdsmap.9')
  expect(await nextMdsMap()).toMatchObject({ name: '', in: [] })
})

test.each(['allow service osd r', 'allow r fsname=other'])("a client with the mon caps '%s' is told of no file system", async (caps) => {
  const { mon, subscribe, nextMdsMap } = await clientWith({ mon: caps })
  for (const topic of ['fsmap.user', 'mdsmap.1']) subscribe(topic)
  expect((await mon.next(FS_MAP_USER)).map).toMatchObject({ defaultFscid: -1, filesystems: [] })
  expect(await nextMdsMap()).toMatchObject({ name: '', daemons: [] })
})

test.each(['allow rw', 'allow * path=/a', undefined])("the mds caps '%s' allow no command", async (caps) => {
  const tell = await (await clientWith({ mon: 'allow r', ...(caps && { mds: caps }) })).mds()
  for (const prefix of ['get_command_descriptions', 'client ls', 'version']) expect((await tell({ prefix })).result).toBe(-errno.EACCES)
})

test('every command that the MDS describes is one that it knows', async () => {
  const tell = await (await clientWith(ADMIN)).mds()
  const described = Object.values(JSON.parse((await tell({ prefix: 'get_command_descriptions' })).out)) as { sig: unknown[] }[]
  const prefixes = described.map(({ sig }) => sig.filter((word) => typeof word === 'string').join(' '))
  expect(prefixes.sort()).toEqual(JSON.parse((await tell({ prefix: 'help' })).out))
})

test.each([
  [{ prefix: 'client evict' }, 'needs a filter'],
  [{ prefix: 'client evict', filters: ['id=0'] }, "Invalid filter 'id=0'"],
  [{ prefix: 'client evict', filters: ['auth=admin'] }, "Invalid filter 'auth=admin'"],
  [{ prefix: 'client ls', filters: ['reconnecting=maybe'] }, 'true or false'],
  [{ prefix: 'client ls', cap_dump: true }, "no argument 'cap_dump'"],
  [{ prefix: 'respawn' }, 'unknown command'],
])('%j is refused', async (args, text) => {
  const tell = await (await clientWith(ADMIN)).mds()
  expect(await tell(args)).toMatchObject({ result: -errno.EINVAL, text: expect.stringContaining(text) })
})

test('an eviction ends the sessions that match every filter, and answers once they are blocklisted', async () => {
  const { admin, run, connect } = simulated
  const victim = await connect()
  await run(FileSystem.mount(victim))
  const tell = await (await clientWith(ADMIN)).mds()
  const list = async (...filters: string[]) =>
    JSON.parse((await tell({ prefix: 'client ls', filters })).out) as { id: number; inst: string }[]
  const [listed, ...others] = await list('auth_name=fuzz', 'state=open')
  expect([listed?.inst, others]).toEqual([`client.${listed?.id} ${victim.addr}`, []])
  await tell({ prefix: 'session evict', filters: ['auth_name=fuzz', 'client_metadata.root=/elsewhere'] })
  expect(await list()).toHaveLength(2)
  expect(await tell({ prefix: 'client evict', filters: [`id=${listed?.id}`] })).toMatchObject({ result: 0 })
  expect((await list()).map(({ id }) => id)).toEqual([expect.not.toSatisfy((id) => id === listed?.id)])
  expect(String(Buffer.from((await run(admin.monCommand({ prefix: 'osd blocklist ls' }))).out))).toContain(victim.addr)
})

test('a subscriber sees the next holder of the rank in up:reconnect, and later in up:active', async () => {
  const { subscribe, nextMdsMap } = await clientWith(ADMIN)
  subscribe('mdsmap')
  const [gid] = (await nextMdsMap()).daemons[0]!
  await simulated.run(simulated.admin.monCommand({ prefix: 'mds fail', role_or_gid: '0' }))
  const states: number[] = []
  while (states.at(-1) !== 13) states.push(...(await nextMdsMap()).daemons.filter(([other]) => other !== gid).map(([, { state }]) => state))
  expect(states).toContain(10)
})
