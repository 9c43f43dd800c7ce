// The generated codecs against protobufjs, which reads the same .proto files: the same bytes for the same messages, and the same messages for the same bytes.
import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import protobuf from 'protobufjs'
import { describe, expect, test } from 'vitest'
import { pb } from '../../../proto/mod.ts'
import { monApi } from '../../../src/mon/grpc/messages.ts'
import { seedsFor } from '../../support/seeds.ts'

const proto = join(import.meta.dirname, '../../../proto')
const root = new protobuf.Root()
root.resolvePath = (_origin, target) => join(proto, basename(target))
root.loadSync(readdirSync(proto).filter((file) => file.endsWith('.proto')))
root.resolveAll()
const types = (root.lookup('sepiola') as protobuf.Namespace).nestedArray.filter((one) => one instanceof protobuf.Type)

interface AnyCodec {
  new (): object
  encode(message: object): Uint8Array
  decode(bytes: Uint8Array): Record<string, unknown>
}
const codecs = pb as unknown as Readonly<Record<string, AnyCodec>>

/** Small repeatable numbers (mulberry32). */
function random(seed: number): (below: number) => number {
  let state = seed
  return (below) => {
    state = (state + 0x6d2b79f5) | 0
    let t = Math.imul(state ^ (state >>> 15), 1 | state)
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t
    return ((t ^ (t >>> 14)) >>> 0) % below
  }
}
const numbers = [0, 1, 127, 128, 16_383, 16_384, 2 ** 21 - 1, 2 ** 28, 2 ** 31, 2 ** 32 - 1]
const large = [...numbers, 2 ** 32, 2 ** 35 + 5, 2 ** 49 + 5, Number.MAX_SAFE_INTEGER]
const texts = [
  '',
  'a',
  'rbd_data.1234',
  'é',
  '日本',
  '\0',
  '🐙'.repeat(40),
  'x'.repeat(47),
  'x'.repeat(48),
  'x'.repeat(49),
  'x'.repeat(127),
  'y'.repeat(300),
]

const isDecimal = (field: protobuf.Field): boolean => field.options?.['jstype'] === 'JS_STRING'
const decimals = [...large.slice(1), 2n ** 53n + 1n, 0xffff_0000_0000_0001n, 2n ** 64n - 1n].map(String)

function anyOf(field: protobuf.Field, pick: (below: number) => number, depth: number): unknown {
  const one = <T>(list: readonly T[]): T => list[pick(list.length)] as T
  if (field.resolvedType) return messageOf(field.resolvedType as protobuf.Type, pick, depth + 1)
  if (isDecimal(field)) return one(decimals)
  if (field.type === 'string') return one(texts)
  if (field.type === 'bytes') return Buffer.alloc(one([0, 1, 31, 32, 33, 127, 128, 20_000]), pick(256))
  if (field.type === 'bool') return pick(2) === 1
  if (field.type === 'double') return one([0, 0.1, -3.5e9, Number.MAX_VALUE])
  if (field.type === 'sint32') return one([0, 1, -1, -110, 2 ** 31 - 1, -(2 ** 31)])
  if (field.type === 'int64') return one([...large, ...large.map((n) => -n || 0), -60, -2_082_844_800])
  return one(field.type === 'uint64' ? large : numbers)
}
function messageOf(type: protobuf.Type, pick: (below: number) => number, depth = 0): Record<string, unknown> {
  const message: Record<string, unknown> = {}
  for (const field of type.fieldsArray) {
    if (pick(3) === 0 || depth > 3) continue
    const value = (): unknown => anyOf(field, pick, depth)
    if (field.map)
      message[field.name] = Object.fromEntries(
        Array.from({ length: pick(3) }, () => [texts[pick(texts.length)], texts[pick(texts.length)]]),
      )
    else message[field.name] = field.repeated ? Array.from({ length: pick(4) }, value) : value()
  }
  return message
}
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')

describe('the generated codecs', () => {
  test('write and read every message as protobufjs does', () => {
    expect(types.length).toBeGreaterThan(200)
    for (const [i, type] of types.entries()) {
      const codec = codecs[type.name] as AnyCodec
      for (const seed of seedsFor({ short: 3, long: 20 })) {
        const message = messageOf(type, random(1000 * i + seed))
        const expected = type.encode(message).finish()
        expect(hex(codec.encode(message)), `${type.name} ${seed}`).toBe(hex(expected))
        const read = codec.decode(expected)
        expect(hex(codec.encode(read)), `${type.name} ${seed}, read`).toBe(hex(expected))
        const plain = type.toObject(type.decode(expected), { longs: Number })
        for (const [name, value] of Object.entries(plain)) {
          const exact = isDecimal(type.fields[name]!) ? message[name] : value
          if (typeof value !== 'object') assert.equal(read[name], exact, `${type.name} ${seed} ${name}`)
        }
      }
    }
  })
  test('a message without fields has what protobuf gives it', () => {
    expect(pb.PgId.decode(new Uint8Array(0))).toEqual(new pb.PgId({ pool: 0, seed: 0 }))
    expect(pb.PgId.decode(new Uint8Array(0)).shard).toBeNull()
  })
  test('fields of a later version are passed over, whatever they are', () => {
    const later = protobuf
      .parse(
        'syntax = "proto3"; message Later { uint32 epoch = 1; uint64 a = 900; string b = 901; fixed32 c = 902; double d = 903; uint64 version = 2; }',
      )
      .root.lookupType('Later')
    const bytes = later.encode({ epoch: 7, version: 9, a: 2 ** 40, b: 'text', c: 1, d: 2 }).finish()
    expect(pb.Eversion.decode(bytes)).toEqual(new pb.Eversion({ epoch: 7, version: 9 }))
  })
  test('bytes that are no such message are refused or read, and never run past their end', () => {
    const pick = random(7)
    for (const type of types) {
      const bytes = type.encode(messageOf(type, pick)).finish()
      const codec = codecs[type.name] as AnyCodec
      for (let at = 0; at < Math.min(bytes.length, 60); at++) {
        const cut = Buffer.from(bytes.subarray(0, at))
        let theirs = true
        try {
          type.decode(cut)
        } catch {
          theirs = false
        }
        if (theirs) assert.doesNotThrow(() => codec.decode(cut), `${type.name} cut at ${at}`)
        else assert.throws(() => codec.decode(cut), RangeError, `${type.name} cut at ${at}`)
        const changed = Buffer.from(bytes)
        changed[at] = pick(256)
        try {
          codec.decode(changed)
        } catch (error) {
          expect(error).toBeInstanceOf(RangeError)
        }
      }
    }
  })
  test('a message keeps its bytes when others follow, also after an encoding failure and a large message', () => {
    const first = pb.ObjectId.encode({ name: 'a'.repeat(100), hash: 5 })
    const before = hex(first)
    const broken = {
      oid: { name: 'x' },
      get version(): never {
        throw new Error('no version')
      },
    }
    expect(() => pb.PgLogEntry.encode(broken)).toThrow('no version')
    for (const length of [65_530, 65_531, 65_532, 65_533, 200_000]) {
      expect(pb.ObjectId.decode(pb.ObjectId.encode({ name: 'b'.repeat(length) })).name).toHaveLength(length)
    }
    expect(pb.ObjectId.decode(pb.ObjectId.encode({ name: 'c' })).name).toBe('c')
    expect(hex(first)).toBe(before)
  })
})

test('the gRPC server, which uses protobufjs, sends maps as the generated codecs would', () => {
  const pick = random(7)
  for (let round = 0; round < 50; round++) {
    const update = pb.MapUpdate.decode(pb.MapUpdate.encode(messageOf(root.lookupType('MapUpdate'), pick)))
    const sent = pb.MapUpdate.decode(monApi.subscribeMaps.responseSerialize(update))
    expect(hex(pb.MapUpdate.encode(sent))).toBe(hex(pb.MapUpdate.encode(update)))
  }
})
