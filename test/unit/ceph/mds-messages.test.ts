// The tables of the CephFS messages against those that libcephfs 16 and a real MDS exchanged. Each is read and written again.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type Codec, decode, encode, Reader, Writer } from '../../../src/ceph/encoding/mod.ts'
import {
  CLIENT_CAP_RELEASE,
  CLIENT_CAPS,
  CLIENT_RECONNECT,
  CLIENT_REPLY,
  CLIENT_REQUEST,
  CLIENT_SESSION,
  CLIENT_SNAP,
  dentryStat,
  inodeStat,
  listingPage,
  plainRealms,
  RequestCode,
  timedRealms,
} from '../../../src/ceph/mod.ts'
import { coreRequest } from '../../../src/mds/ceph/mount/requests.ts'

const file = join(import.meta.dirname, '../../corpus/ceph-wire/cephfs-messages.json')
const recorded = JSON.parse(readFileSync(file, 'utf8')) as { type: number; version: number; front: string; data?: string }[]
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')
function recordedOf({ type }: { type: number }) {
  const found = recorded.filter((message) => message.type === type)
  expect(found.length).toBeGreaterThan(0)
  return found.map(({ version, front, data = '' }) => ({ version, front: Buffer.from(front, 'hex'), data: Buffer.from(data, 'hex') }))
}
function roundTrip<T>(codec: Codec<T, never>, bytes: Uint8Array): T {
  const value = decode(codec, bytes)
  expect(hex(encode(codec, value as never))).toBe(hex(bytes))
  return value
}

test.each(Object.entries({ CLIENT_REQUEST, CLIENT_CAPS, CLIENT_CAP_RELEASE, CLIENT_SNAP }))(
  '%s is written as it was recorded',
  (_, kind) => {
    for (const { front } of recordedOf(kind)) roundTrip<unknown>(kind.front, front)
  },
)

test('session messages and the reconnect are written as they were recorded', () => {
  for (const { version, front } of recordedOf(CLIENT_SESSION)) {
    if (version === 1) expect(decode(CLIENT_SESSION.front, front).metadata).toEqual([])
    else roundTrip(CLIENT_SESSION.front, front)
  }
  for (const { data } of recordedOf(CLIENT_RECONNECT)) expect(roundTrip(CLIENT_RECONNECT.data, data).caps.length).toBeGreaterThan(0)
})

test("a reply's trace, listing and realms are written as they were recorded", () => {
  for (const { front } of recordedOf(CLIENT_REPLY)) {
    const { op, hasDentry, hasTarget, trace, extra, realms } = roundTrip(CLIENT_REPLY.front, front)
    const [reader, writer] = [new Reader(trace), new Writer()]
    if (hasDentry) dentryStat.write(writer, dentryStat.read(reader))
    if (hasTarget) inodeStat.write(writer, inodeStat.read(reader))
    expect(hex(writer.finish())).toBe(hex(trace))
    if ((op === RequestCode.readdir || op === RequestCode.lsSnap) && extra.length > 0) roundTrip(listingPage, extra)
    const timed = roundTrip(plainRealms, realms).map((realm) => ({ ...realm, modified: { seconds: 5, nanoseconds: 6 }, changes: 7 }))
    expect(decode(timedRealms, encode(timedRealms, timed))).toEqual(timed)
  }
})

test('every recorded request has a translation, and every operation code has a translator', () => {
  for (const { front, data } of recordedOf(CLIENT_REQUEST))
    expect(coreRequest(1, decode(CLIENT_REQUEST.front, front), data)).toMatchObject({ tid: 1, op: expect.any(Number) })
  const translate = (op: number) =>
    coreRequest(1, decode(CLIENT_REQUEST.front, encode(CLIENT_REQUEST.front, { head: { op } })), Buffer.alloc(0))
  expect(Object.values(RequestCode).filter((op) => translate(op) === 'EOPNOTSUPP')).toEqual([])
  expect(translate(0x1234)).toBe('EOPNOTSUPP')
})
