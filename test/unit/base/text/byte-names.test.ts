// Names as strings behave as their bytes do.
import { isUtf8 } from 'node:buffer'
import { expect, test } from 'vitest'
import { pb } from '../../../../proto/mod.ts'
import { compareUtf8, decodeName, isName, isNameLonger, nameBytes, nameStartsWith } from '../../../../src/base/mod.ts'
import { Reader, Writer } from '../../../../src/ceph/encoding/mod.ts'
import { strHashRjenkins } from '../../../../src/crush/mod.ts'
import { objectHash } from '../../../../src/maps/placement.ts'
import { edgeCaseKeys } from '../../../support/utf8-edge-cases.ts'

const samples = edgeCaseKeys(1, 2000).map((bytes) => [bytes, decodeName(bytes)] as const)
const always = (holds: (bytes: Buffer, name: string, at: number) => boolean): void =>
  expect(samples.find(([bytes, name], at) => !holds(bytes, name, at))).toBeUndefined()

test('any bytes come back, and UTF-8 is its text', () => {
  always((bytes, name) => bytes.equals(nameBytes(name)) && isName(name))
  always((bytes, name) => (isUtf8(bytes) ? name === bytes.toString() : !name.isWellFormed()))
  expect(decodeName(Buffer.from('efbbbf80c3a900e282f0908280', 'hex'))).toBe('\ufeff\udc80é\0\udce2\udc82\u{10080}')
})

test('a string that has the bytes of another is no name', () => {
  expect(['\ud800', '\udc00', '\udc7f', '\udd00', '\udcc3\udca9', '\udc80\ud83d'].filter(isName)).toEqual([])
})

test('order, prefixes, lengths and placement are those of the bytes', () => {
  const others = (at: number) => [...samples.slice(Math.max(0, at - 5), at + 5), ...samples.filter((_, i) => i % 400 === at % 400)]
  always((bytes, name, at) => others(at).every(([b, other]) => Math.sign(compareUtf8(name, other)) === bytes.compare(b)))
  always((bytes, name, at) => others(at).every(([b, other]) => nameStartsWith(name, other) === (bytes.indexOf(b) === 0)))
  always(({ length }, name) => isNameLonger(name, length - 1) && !isNameLonger(name, length))
  always((bytes, name) => objectHash(name, name) === strHashRjenkins(Buffer.concat([bytes, Buffer.of(0x1f), bytes])))
})

test('both protocols carry the bytes themselves', () => {
  always((bytes, key) => {
    const sent = pb.KeyValue.encode({ key })
    return bytes.equals(sent.subarray(2)) && pb.KeyValue.decode(sent).key === key
  })
  always((bytes, name) => {
    const sent = new Writer().str(name).finish()
    return bytes.equals(sent.subarray(4)) && new Reader(sent).str() === name
  })
})
