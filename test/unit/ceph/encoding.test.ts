// Edge cases of the primitives of Ceph's encoding.
import { expect, test } from 'vitest'
import {
  AddrKind,
  addr,
  addrs,
  BadEncoding,
  decode,
  encode,
  list,
  SNAP_HEAD,
  s64,
  section,
  since,
  str,
  struct,
  u8,
  u32,
  u64,
  withDefault,
} from '../../../src/ceph/encoding/mod.ts'

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')

test('numbers of 64 bits keep their sign and the special values near 2^64', () => {
  for (const value of [0, -1, 2 ** 32, -(2 ** 32) - 1, Number.MAX_SAFE_INTEGER, -(2 ** 63)])
    expect(decode(s64, encode(s64, value))).toBe(value)
  expect(hex(encode(s64, SNAP_HEAD))).toBe('feffffffffffffff')
  expect(hex(encode(u64, decode(u64, new Uint8Array(8).fill(255))))).toBe('ffffffffffffffff')
})

test('sections of older and newer versions are read, unless they ask for a newer reader', () => {
  const older = struct({ part: section(1, 1, { a: u8 }), behind: str })
  const newer = struct({ part: section(2, 1, { a: u8, b: since(2, withDefault(u32, 7)) }), behind: str })
  expect(decode(older, encode(newer, { part: { a: 1, b: 2 }, behind: 'größe' }))).toEqual({ part: { a: 1 }, behind: 'größe' })
  expect(decode(newer, encode(older, { part: { a: 1 } }))).toEqual({ part: { a: 1, b: 7 }, behind: '' })
  expect(() => decode(older, encode(section(3, 2, {}), {}))).toThrow('requires encoding version 2')
})

test('input that is cut short, or counts more than it has, is refused', () => {
  const table = section(1, 1, { names: list(str) })
  const whole = encode(table, { names: ['a', 'bc'] })
  for (let length = 0; length < whole.length; length++) expect(() => decode(table, whole.subarray(0, length))).toThrow(BadEncoding)
  expect(() => decode(list(struct({})), encode(u32, -1))).toThrow('a list has 4294967295 items')
})

test.each([
  ['10.1.2.3', '10.1.2.3'],
  ['::1', '::1'],
  ['2001:DB8:0:0:0:0:0:7', '2001:db8::7'],
  ['::ffff:10.1.2.3', '10.1.2.3'],
  ['localhost', '127.0.0.1'],
])('the host %s is read back as %s', (host, read) => {
  const rest = { kind: AddrKind.v2, port: 6789, nonce: 0xffff_fffe }
  expect(decode(addrs, encode(addr, { ...rest, host }))).toEqual([{ ...rest, host: read }])
})
