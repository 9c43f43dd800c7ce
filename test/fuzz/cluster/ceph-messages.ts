// Messages of Ceph's protocol after a correct handshake. The samples were recorded from Ceph's own programs (test/corpus).
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { decode, encode, struct, u16, u64 } from '../../../src/ceph/encoding/mod.ts'
import { COMMAND, GET_POOL_STATS, LOG, MON_COMMAND, MON_SUBSCRIBE, OSD_OP, readOsdOp, STATFS } from '../../../src/ceph/mod.ts'
import { Target as Placement } from '../../sim/ceph-client/objecter/target.ts'
import { call } from '../../sim/ceph-client/operations.ts'
import { NOTHING } from '../../sim/ceph-client/wire/encoding.ts'
import { Link, type Message, type ReceivedMessage } from '../../sim/ceph-client/wire/link.ts'
import { FromMon, PoolOp, poolOp, SERVICE_BYTES } from '../../sim/ceph-client/wire/mon-messages.ts'
import { BEGINNING, FromOsd, OpFlag, osdOp, pgBytes, positionBytes, readReply, type Step } from '../../sim/ceph-client/wire/osd-messages.ts'
import { fromHex, readFrames, recording, sessions } from '../../unit/ceph/messenger/recorded.ts'
import { checkText } from '../engine/defects.ts'
import type { Draw } from '../engine/draw.ts'
import type { Harness, Target } from '../engine/target.ts'
import { mutateBytes } from '../mutate/bytes.ts'
import { mutateJson } from '../mutate/json.ts'
import { cephClientOf } from './ceph-client.ts'
import { startSimulated } from './simulated.ts'

interface Input {
  readonly osd?: number
  readonly messages: readonly Message[]
  /** The last message is a well-formed command, which must be answered. */
  readonly needsAnswer?: boolean
  /** Of the message whose answer decides whether the input was accepted. Default: all. */
  readonly tid?: number | undefined
}

const ANSWER_MS = 50
const COMMAND_MS = 30_000
const head = struct({ seq: u64, tid: u64, type: u16, priority: u16, version: u16 })

function recordedMessage({ hex }: { hex?: string }) {
  const frame = readFrames(fromHex(hex))[0]!
  return { ...decode(head, frame.head), front: Buffer.from(frame.front), data: Buffer.from(frame.data) }
}
const recorded = sessions
  .flatMap((name) => recording(name).frames)
  .filter(({ frame, from, leftOut }) => frame === 'MESSAGE' && from === 'client' && !leftOut)
  .map(recordedMessage)

function isRefusal(answer: ReceivedMessage): boolean {
  if (answer.type === FromOsd.reply) return readReply(answer).result < 0
  if (answer.type !== FromMon.commandAck) return false
  const result = answer.front.skip(SERVICE_BYTES).s32()
  checkText('the answer', String(answer.front.bytes()))
  return result < 0
}

async function start(harness: Harness, peer: 'mon' | 'osd') {
  const simulated = await startSimulated(harness, { osds: peer === 'osd' ? 3 : 1 })
  const client = await cephClientOf(simulated)
  let links = 0
  async function send({ osd, messages, needsAnswer, tid: judged }: Input): Promise<boolean> {
    const answers: ReceivedMessage[] = []
    let isClosed = false
    const { context, entity, address, authenticate } = client.approach(peer, ++links, osd)
    const close = (): void => void (isClosed = true)
    const link = new Link(context, entity, address, {
      authenticate,
      onRefused: close,
      onReset: close,
      onMessage: (one) => answers.push(one),
    })
    for (const message of messages) link.send(message)
    const isAnswered = (): boolean => answers.some(({ tid }) => tid === messages.at(-1)?.tid)
    await client.runUntil(() => isClosed || isAnswered(), needsAnswer ? COMMAND_MS : ANSWER_MS)
    link.close()
    if (needsAnswer && !isAnswered()) throw new Error('a command got no answer, so the client would send it again and again')
    return !answers.filter(isRefusal).some(({ tid }) => tid === (judged ?? tid)) && answers.length > 0 && !isClosed
  }
  return { simulated, rados: client.rados, send }
}

const mutateFront = (draw: Draw, message: Message): Message => ({
  ...message,
  ...(draw.chance(0.1) ? { version: draw.below(10), compat: draw.below(10) } : {}),
  front: mutateBytes(draw, message.front ?? NOTHING),
})

export const monitor: Target<Input> = async (harness) => {
  const { simulated, rados, send } = await start(harness, 'mon')
  const { fsid } = simulated.admin
  const pool = simulated.admin.osdMap.poolByName('data')!.id
  const message = ({ type, version }: { type: number; version: number }, front: Uint8Array): Message => ({
    type,
    version,
    front: Buffer.from(front),
  })
  const built = [
    message(STATFS, encode(STATFS.front, { fsid, pool })),
    ...['mdsmap', 'mdsmap.1', 'fsmap', 'fsmap.user'].map((topic) =>
      message(MON_SUBSCRIBE, encode(MON_SUBSCRIBE.front, { topics: [[topic, {}]] })),
    ),
    message(GET_POOL_STATS, encode(GET_POOL_STATS.front, { fsid, pools: ['data'] })),
    message(LOG, encode(LOG.front, { fsid, entries: [{ id: 'fuzz', seq: 1, level: 1, text: 'a', channel: 'cluster' }] })),
    ...[PoolOp.createSnap, PoolOp.deleteSnap, PoolOp.createOwnSnap, PoolOp.deleteOwnSnap].map((op) =>
      poolOp(1, rados.monitors.fsid, { op, pool, name: 's', snap: 1 }),
    ),
  ]
  const commands = [
    { prefix: 'status', format: 'json' },
    { prefix: 'osd dump', epoch: 1 },
    { prefix: 'osd getmap' },
    { prefix: 'osd pool get', pool: 'data', var: 'size' },
    { prefix: 'log last', num: 3 },
    { prefix: 'log', logtext: ['a', 'b'] },
    { prefix: 'get_command_descriptions' },
    { prefix: 'mon_status' },
  ]
  const others = recorded.filter(({ type }) => type !== OSD_OP.type)
  return {
    send,
    ...simulated.checks,
    generate(draw) {
      const tid = 1 + draw.below(1e9)
      if (draw.chance(0.55)) return { messages: [{ ...mutateFront(draw, draw.pick(draw.pick([built, others]))), tid }] }
      const parts = [mutateJson(draw, draw.pick(commands), { max: 200_000 })]
      const kind = draw.pick([MON_COMMAND, MON_COMMAND, COMMAND])
      return { messages: [{ ...message(kind, encode<object>(kind.front, { fsid, parts })), tid }], needsAnswer: true }
    },
  }
}

async function osdTarget(harness: Harness, pools: string[]) {
  const { simulated, rados, send } = await start(harness, 'osd')
  const ios = await simulated.run(Promise.all(pools.map((name) => rados.openPool(name))))
  /** Operations on one object. */
  function operations(draw: Draw, oid: string, all: readonly { flags: number; steps: readonly Step[] }[]): Input {
    const io = draw.pick(ios)
    const { map } = rados.objecter
    const placement = new Placement()
    const messages = all.map(({ flags, steps }) => {
      const request = io.request(oid, flags, steps)
      placement.follow(map, map.pools.get(request.pool)!, request)
      return osdOp(request, { tid: 1 + draw.below(1e9), attempt: 0, epoch: map.epoch, pg: pgBytes(request.pool, placement) })
    })
    return { osd: placement.osd, messages }
  }
  return { send, ...simulated.checks, operations }
}

export const osd: Target<Input> = async (harness) => {
  const { operations, ...subject } = await osdTarget(harness, ['data', 'data', 'data', 'ec'])
  const kinds = (recording('operations.json') as unknown as { request: { hex: string } }[]).map(({ request }) => recordedMessage(request))
  const samples = [...kinds, ...kinds, ...recorded.filter(({ type }) => type === OSD_OP.type)].map((message) => {
    const { flags, steps } = readOsdOp(message)
    return { flags, steps: steps.map(({ code, args, input }): Step => ({ code, args: Buffer.from(args), input })) }
  })
  const write = { flags: OpFlag.write, steps: [{ code: 0x2202, args: Buffer.of(0, 0, 0, 0, 0, 0, 0, 0, 4), input: Buffer.from('data') }] }
  samples.push({ flags: OpFlag.read | OpFlag.listing, steps: [{ code: 0x1505, args: Buffer.of(9), input: positionBytes(BEGINNING) }] })
  function mutateStep(draw: Draw, step: Step): Step {
    const code = draw.chance(0.15) ? draw.pick([0x1200, 0x1300, 0x1500, 0x2200, 0x2300]) + draw.below(48) : step.code
    if (step.input?.length && draw.chance(0.4)) return { ...step, code, input: mutateBytes(draw, step.input) }
    return { ...step, code, args: mutateBytes(draw, (step.args ?? NOTHING).subarray(0, draw.pick([16, 28]))) }
  }
  return {
    ...subject,
    generate(draw) {
      const { flags, steps } = draw.pick(samples)
      const isInFront = draw.chance(0.25)
      const last = { flags, steps: isInFront ? steps : steps.map((step) => mutateStep(draw, step)) }
      const input = operations(draw, draw.pick(['one', 'two']), [...draw.list(0, 1, () => write), last])
      return isInFront ? { ...input, messages: input.messages.with(-1, mutateFront(draw, input.messages.at(-1)!)) } : input
    },
  }
}

/** Each scenario is a series of calls on one object: a mutated call follows those before it, and the next ones read what it stored. */
export const classes: Target<Input> = async (harness) => {
  const { operations, ...subject } = await osdTarget(harness, ['data'])
  const file = join(import.meta.dirname, '..', '..', 'corpus', 'ceph-classes', 'calls.json.gz')
  const groups = Object.values(JSON.parse(String(gunzipSync(readFileSync(file))))) as { cls: string; calls: string[][] }[][]
  return {
    ...subject,
    generate(draw) {
      const { cls, calls } = draw.pick(draw.pick(groups))
      const chosen = [calls[0]!, ...draw.list(3, 6, () => draw.pick(calls))]
      const mutatedAt = draw.below(chosen.length)
      const all = chosen.map(([method = '', hex = ''], n) => {
        const input = Buffer.from(hex, 'hex')
        return { flags: OpFlag.read | OpFlag.write, steps: [call(cls, method, n === mutatedAt ? mutateBytes(draw, input) : input)] }
      })
      const input = operations(draw, `object-${draw.below(1e9)}`, all)
      return { ...input, tid: input.messages[mutatedAt]?.tid }
    },
  }
}
