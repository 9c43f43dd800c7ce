// Recorded traffic between Ceph's own clients and OSDs: decoded, re-encoded, and replayed to Sepiola's OSDs.
import { expect, test } from 'vitest'
import { decode, encode, struct, u16, u64 } from '../../../../src/ceph/encoding/mod.ts'
import {
  type CephMessage,
  notifyReplies,
  OSD_OP,
  OSD_OP_REPLY,
  readOsdOp,
  StepCode,
  WATCH_EVENT,
  watchEvent,
  writeOsdOpReply,
} from '../../../../src/ceph/mod.ts'
import { fromHex, hex, readFrames, recording, sessions } from '../../ceph/messenger/recorded.ts'
import { cleanCluster } from '../harness.ts'
import { HandClient } from './client.ts'
import { readReply, writeOp } from './wire.ts'

const header = struct({ seq: u64, tid: u64, type: u16, priority: u16, version: u16 })
function messageOf(frame: { hex?: string }): CephMessage {
  const { head, front, data } = readFrames(fromHex(frame.hex))[0]!
  return { ...decode(header, head), front, middle: new Uint8Array(0), data }
}
const messagesOf = (session: string): CephMessage[] =>
  recording(session)
    .frames.filter(({ frame, leftOut }) => frame === 'MESSAGE' && !leftOut)
    .map(messageOf)
function exchangesOf(session: string): (readonly [CephMessage, CephMessage])[] {
  const all = messagesOf(session)
  const requests = all.filter(({ type }) => type === OSD_OP.type)
  return requests.map((request) => [request, all.find(({ type, tid }) => type === OSD_OP_REPLY.type && tid === request.tid)!])
}

test('every recorded operation and reply is written again byte for byte', () => {
  const kinds = recording('operations.json') as unknown as Record<'request' | 'reply', { hex: string }>[]
  const exchanges = [
    ...kinds.map(({ request, reply }) => [messageOf(request), messageOf(reply)] as const),
    ...sessions.flatMap(exchangesOf),
  ]
  expect(exchanges.length).toBeGreaterThan(140)
  for (const [request, reply] of exchanges) {
    const op = readOsdOp(request)
    expect(hex(writeOp(op))).toBe(hex(request.front))
    expect(op.steps.map(({ input }) => hex(input)).join('')).toBe(hex(request.data))
    const answer = readReply(reply)
    // The bytes do not tell a step that was not run from one without output.
    const ran = answer.result < 0 ? answer.answers.findLastIndex(({ result }) => result.rval !== 0) + 1 : op.steps.length
    expect
      .soft(hex(writeOsdOpReply(op, { ...answer, answers: answer.answers.slice(0, ran) })), `${op.name} ${op.tid}`)
      .toBe(hex(reply.front))
  }
})

test('every recorded event of a watch is written again byte for byte', () => {
  const events = sessions.flatMap(messagesOf).filter(({ type }) => type === WATCH_EVENT.type)
  expect(events).toHaveLength(12)
  for (const { front, data } of events) {
    expect(hex(encode(watchEvent, decode(watchEvent, front)))).toBe(hex(front))
    if (data.length > 0) expect(hex(encode(notifyReplies, decode(notifyReplies, data)))).toBe(hex(data))
  }
})

test("the recorded operations of python3-rados get Ceph's results and outputs", async () => {
  const cluster = await cleanCluster({ pgNum: 8, pool: { snapSeq: 2 } })
  const client = new HandClient(cluster)
  // Earlier recordings had left these.
  for (const name of ['a', 'greeting']) await cluster.world.run(cluster.client().write(name, 'x'))
  const SNAPSHOT_BEFORE_TID = 38
  for (const [request, reply] of exchangesOf('sessions/python-rados.json')) {
    const op = readOsdOp(request)
    if (op.tid === SNAPSHOT_BEFORE_TID) {
      cluster.mon.makePoolSnap('s')
      await cluster.world.run(200)
    }
    const [ours, theirs] = [await client.ask({ ...op, epoch: cluster.mon.map.epoch }), readReply(reply)]
    const shown = (data: Uint8Array): string | number => (op.steps[0]!.code === StepCode.notify ? data.length : hex(data))
    expect.soft([ours.result, shown(ours.data)], `tid ${op.tid}`).toEqual([theirs.result, shown(theirs.data)])
  }
})
