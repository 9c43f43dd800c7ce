// The messages of a Ceph client to an MDS in an open session, and in its reconnect after a failover. The samples were recorded from
// libcephfs (test/corpus), and are directed at inodes and caps that exist.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Codec, decode, encode, Reader, u64 } from '../../../src/ceph/encoding/mod.ts'
import {
  CapCode,
  CLIENT_CAP_RELEASE,
  CLIENT_CAPS,
  CLIENT_RECLAIM,
  CLIENT_RECONNECT,
  CLIENT_REPLY,
  CLIENT_REQUEST,
  CLIENT_SESSION,
  dentryStat,
  inodeLocks,
  inodeStat,
  type MessageKind,
  RequestCode,
  RequestFlag,
  requestArguments,
  SessionCode,
} from '../../../src/ceph/mod.ts'
import { currentFsMap } from '../../../src/cephfs/client/tell.ts'
import { Link, type Message } from '../../sim/ceph-client/wire/link.ts'
import { Draw } from '../engine/draw.ts'
import type { Target } from '../engine/target.ts'
import { mutateBytes } from '../mutate/bytes.ts'
import { cephClientOf } from './ceph-client.ts'
import { startSimulated } from './simulated.ts'

interface Input {
  readonly seed: number
  readonly failsOver: boolean
}
interface HeldCap {
  readonly ino: number
  readonly capId: number
  readonly seq: number
}

const [ANSWER_MS, PATIENCE_MS] = [20, 30_000]
/** The root, and the MDS's own directories. */
const FIXED_INOS = [1, 0x100, 0x600]
const NAMES = ['', 'file', 'other', 'dir', 'dir/file', '/snap', '/snap/file', '..', 'ceph.dir.layout', 'ceph.quota', 'user.a', '\udcff']

const file = join(import.meta.dirname, '../../corpus/ceph-wire/cephfs-messages.json')
const recorded = JSON.parse(readFileSync(file, 'utf8')) as { type: number; front: string; data?: string }[]
const recordedOf = <T>({ type, front: codec }: { type: number; front: Codec<T, never> }) =>
  recorded
    .filter((one) => one.type === type)
    .map(({ front, data = '' }) => ({ ...decode(codec, Buffer.from(front, 'hex')), data: Buffer.from(data, 'hex') }))
const requests = recordedOf(CLIENT_REQUEST)
const updates = recordedOf(CLIENT_CAPS).filter(({ op }) => op === CapCode.update || op === CapCode.flushSnap)

const message = <In>({ front: codec, ...kind }: MessageKind & { front: Codec<unknown, In> }, front: NoInfer<In>): Message => ({
  ...kind,
  front: Buffer.from(encode(codec, front)),
})

function anyMessage(draw: Draw, cap: HeldCap, flags: number): Message {
  const path = () => ({ ino: draw.pick([cap.ino, 1, 1, draw.pick(FIXED_INOS)]), text: draw.pick(NAMES) })
  const choice = draw.below(10)
  if (choice < 6) {
    const { data, ...request } = draw.pick(requests)
    const op = draw.chance(0.4) ? draw.pick(Object.values(RequestCode)) : request.head.op
    const args = draw.chance(0.4) ? Buffer.concat([mutateBytes(draw, Buffer.from(request.head.args))], 56) : request.head.args
    const head = { ...request.head, op, args, flags, made: cap.ino + draw.below(3), oldestTid: 0 }
    const releases = request.releases.map((release) => ({ ...release, ...cap }))
    return { ...message(CLIENT_REQUEST, { ...request, head, path: path(), path2: path(), releases }), data }
  }
  if (choice < 8) {
    const bits = draw.chance(0.5) ? { dirty: draw.below(1 << 16), wanted: draw.below(1 << 16), caps: draw.below(1 << 16) } : {}
    return {
      ...message(CLIENT_CAPS, { ...draw.pick(updates), ...cap, ...bits }),
      ...(draw.chance(0.2) && { middle: mutateBytes(draw, Buffer.alloc(4)) }),
    }
  }
  if (choice < 9) return message(CLIENT_CAP_RELEASE, { caps: [{ ...cap, issueSeq: cap.seq }] })
  return draw.chance(0.5) ? message(CLIENT_SESSION, { op: draw.below(14) }) : message(CLIENT_RECLAIM, { uuid: 'a', flags: draw.below(3) })
}

function reconnect(draw: Draw, cap: HeldCap): Message {
  const locks = encode(inodeLocks, { fcntl: [{ type: draw.below(5), start: BigInt(draw.below(9)), owner: 1n }] })
  const claim = { capId: cap.capId, issued: draw.below(1 << 16), wanted: draw.below(1 << 16), locks, pathBase: 1, path: draw.pick(NAMES) }
  const data = Buffer.from(
    encode(CLIENT_RECONNECT.data, { caps: [cap.ino, ...FIXED_INOS].map((ino) => [ino, claim] as const), realms: Buffer.alloc(5) }),
  )
  return { type: CLIENT_RECONNECT.type, version: 5, data: draw.chance(0.3) ? mutateBytes(draw, data) : data }
}

export const mds: Target<Input> = async (harness) => {
  const simulated = await startSimulated(harness, { hasFiles: true })
  const { admin, cluster, run } = simulated
  // A session that an input has broken holds the next input up for these times.
  for (const name of ['session_timeout', 'session_autoclose'])
    await run(admin.monCommand({ prefix: 'fs set', fs_name: 'cephfs', var: name, val: '4' }))
  await run(admin.monCommand({ prefix: 'config set', who: 'mds', name: 'mds_reconnect_timeout_ms', value: '4000' }))
  const client = await cephClientOf(simulated)
  let tids = 0

  async function connect(nonce: number) {
    const { addr } = (await run(currentFsMap(admin))).daemons.find(({ rank }) => rank === 0)!
    const { context, entity, address, authenticate } = client.approachMds(nonce, addr!)
    const state = { isOpen: false, isOver: false, replies: 0, cap: { ino: 1, capId: 0, seq: 0 } }
    const link = new Link(context, entity, address, {
      authenticate,
      onRefused() {},
      onReset: () => void (state.isOver = true),
      onMessage({ type, front }) {
        const bytes = front.raw(front.left)
        if (type === CLIENT_SESSION.type) {
          const { op } = decode(CLIENT_SESSION.front, bytes)
          state.isOpen ||= op === SessionCode.open
          state.isOver ||= op === SessionCode.close || op === SessionCode.reject
        } else if (type === CLIENT_CAPS.type) {
          const { op, ino, capId, seq, caps } = decode(CLIENT_CAPS.front, bytes)
          if (op === CapCode.revoke) link.send(message(CLIENT_CAPS, { op: CapCode.update, ino, capId, seq, caps }))
        } else if (type === CLIENT_REPLY.type && state.replies++ === 0) {
          const { hasDentry, hasTarget, trace } = decode(CLIENT_REPLY.front, bytes)
          const reader = new Reader(trace)
          if (hasDentry) dentryStat.read(reader)
          const { ino, cap } = hasTarget ? inodeStat.read(reader) : inodeStat.absent
          if (hasTarget) state.cap = { ino, capId: cap.capId, seq: cap.seq }
        }
      },
    })
    return { link, state }
  }

  return {
    ...simulated.checks,
    generate: (draw) => ({ seed: draw.below(1e9), failsOver: draw.chance(0.05) }),
    async send({ seed, failsOver }) {
      const draw = await Draw.of(seed)
      let { link, state } = await connect(seed + 1)
      link.send(message(CLIENT_SESSION, { op: SessionCode.requestOpen, features: encode(u64, draw.pick([0xffff, 0x3f_ffff])) }))
      const args = Buffer.concat([encode(requestArguments.open, { flags: 2, mode: 0o644 })], 56)
      link.send({ ...message(CLIENT_REQUEST, { head: { op: RequestCode.create, args }, path: { ino: 1, text: 'file' } }), tid: ++tids })
      await client.runUntil(() => state.replies > 0 || state.isOver, PATIENCE_MS)
      const { cap } = state
      const sendSome = (flags: number): void => {
        for (const one of draw.list(1, 6, () => anyMessage(draw, cap, flags)))
          link.send({ ...one, tid: ++tids, ...(draw.chance(0.15) && { front: mutateBytes(draw, one.front!) }) })
      }
      if (failsOver) {
        link.close()
        cluster.kill('mds.a')
        cluster.start('mds.a')
        await client.runUntil(() => cluster.mdss.get('a')?.state === 'up:reconnect', PATIENCE_MS)
        ;({ link, state } = await connect(seed + 1))
        if (draw.chance(0.7)) sendSome(RequestFlag.replay)
        link.send(reconnect(draw, cap))
        await client.runUntil(() => cluster.mdss.get('a')?.state === 'up:active', 10 * PATIENCE_MS)
      }
      sendSome(0)
      await client.runUntil(() => state.isOver, ANSWER_MS)
      const isAccepted = !state.isOver
      link.send(message(CLIENT_SESSION, { op: SessionCode.requestClose }))
      await client.runUntil(() => state.isOver, 1000)
      link.close()
      return isAccepted
    },
  }
}
