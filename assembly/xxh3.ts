// XXH3 with 64 and 128 bits and seed 0, following the xxHash specification. The caller keeps the eight accumulators (64 bytes at `acc`).
// It passes 1024-byte blocks while at least one more byte follows. It then passes the rest, preceded in memory by the previous 64 bytes.
// biome-ignore-all lint/correctness/noPrecisionLoss: AssemblyScript has 64-bit integers
// biome-ignore-all lint/correctness/noPrecisionLoss: AssemblyScript has whole numbers of 64 bits
const P32_1: u64 = 0x9e3779b1
const P32_2: u64 = 0x85ebca77
const P32_3: u64 = 0xc2b2ae3d
const P64_1: u64 = 0x9e3779b185ebca87
const P64_2: u64 = 0xc2b2ae3d27d4eb4f
const P64_3: u64 = 0x165667b19e3779f9
const P64_4: u64 = 0x85ebca77c2b2ae63
const P64_5: u64 = 0x27d4eb2f165667c5
const MIX_1: u64 = 0x165667919e3779f9
const MIX_2: u64 = 0x9fb21c651e98df25
const SECRET_BYTES: usize = 192
const SECRET = memory.data<u8>([
  0xb8, 0xfe, 0x6c, 0x39, 0x23, 0xa4, 0x4b, 0xbe, 0x7c, 0x01, 0x81, 0x2c, 0xf7, 0x21, 0xad, 0x1c, 0xde, 0xd4, 0x6d, 0xe9, 0x83, 0x90, 0x97,
  0xdb, 0x72, 0x40, 0xa4, 0xa4, 0xb7, 0xb3, 0x67, 0x1f, 0xcb, 0x79, 0xe6, 0x4e, 0xcc, 0xc0, 0xe5, 0x78, 0x82, 0x5a, 0xd0, 0x7d, 0xcc, 0xff,
  0x72, 0x21, 0xb8, 0x08, 0x46, 0x74, 0xf7, 0x43, 0x24, 0x8e, 0xe0, 0x35, 0x90, 0xe6, 0x81, 0x3a, 0x26, 0x4c, 0x3c, 0x28, 0x52, 0xbb, 0x91,
  0xc3, 0x00, 0xcb, 0x88, 0xd0, 0x65, 0x8b, 0x1b, 0x53, 0x2e, 0xa3, 0x71, 0x64, 0x48, 0x97, 0xa2, 0x0d, 0xf9, 0x4e, 0x38, 0x19, 0xef, 0x46,
  0xa9, 0xde, 0xac, 0xd8, 0xa8, 0xfa, 0x76, 0x3f, 0xe3, 0x9c, 0x34, 0x3f, 0xf9, 0xdc, 0xbb, 0xc7, 0xc7, 0x0b, 0x4f, 0x1d, 0x8a, 0x51, 0xe0,
  0x4b, 0xcd, 0xb4, 0x59, 0x31, 0xc8, 0x9f, 0x7e, 0xc9, 0xd9, 0x78, 0x73, 0x64, 0xea, 0xc5, 0xac, 0x83, 0x34, 0xd3, 0xeb, 0xc3, 0xc5, 0x81,
  0xa0, 0xff, 0xfa, 0x13, 0x63, 0xeb, 0x17, 0x0d, 0xdd, 0x51, 0xb7, 0xf0, 0xda, 0x49, 0xd3, 0x16, 0x55, 0x26, 0x29, 0xd4, 0x68, 0x9e, 0x2b,
  0x16, 0xbe, 0x58, 0x7d, 0x47, 0xa1, 0xfc, 0x8f, 0xf8, 0xb8, 0xd1, 0x7a, 0xd0, 0x31, 0xce, 0x45, 0xcb, 0x3a, 0x8f, 0x95, 0x16, 0x04, 0x28,
  0xaf, 0xd7, 0xfb, 0xca, 0xbb, 0x4b, 0x40, 0x7e,
])

const secret = (at: usize): u64 => load<u64>(SECRET + at)
function high(a: u64, b: u64): u64 {
  const low = (a & 0xffffffff) * (b & 0xffffffff)
  const one = (a >> 32) * (b & 0xffffffff)
  const other = (a & 0xffffffff) * (b >> 32)
  const cross = (low >> 32) + (one & 0xffffffff) + other
  return (one >> 32) + (cross >> 32) + (a >> 32) * (b >> 32)
}
const fold = (a: u64, b: u64): u64 => (a * b) ^ high(a, b)
function avalanche(x: u64): u64 {
  x = (x ^ (x >> 37)) * MIX_1
  return x ^ (x >> 32)
}
function avalanche64(x: u64): u64 {
  x = (x ^ (x >> 33)) * P64_2
  x = (x ^ (x >> 29)) * P64_3
  return x ^ (x >> 32)
}

export function begin(acc: usize): void {
  store<u64>(acc, P32_3)
  store<u64>(acc, P64_1, 8)
  store<u64>(acc, P64_2, 16)
  store<u64>(acc, P64_3, 24)
  store<u64>(acc, P64_4, 32)
  store<u64>(acc, P32_2, 40)
  store<u64>(acc, P64_5, 48)
  store<u64>(acc, P32_1, 56)
}
function accumulate(acc: usize, stripe: usize, key: usize): void {
  for (let i: usize = 0; i < 64; i += 16) {
    const data = v128.load(stripe + i)
    const value = v128.xor(data, v128.load(key + i))
    const product = i64x2.extmul_low_i32x4_u(v128.shuffle<i32>(value, value, 0, 2, 0, 2), v128.shuffle<i32>(value, value, 1, 3, 1, 3))
    v128.store(acc + i, i64x2.add(v128.load(acc + i), i64x2.add(v128.shuffle<i64>(data, data, 1, 0), product)))
  }
}
export function blocks(acc: usize, from: usize, count: i32): void {
  for (let block = 0; block < count; block++) {
    for (let n: usize = 0; n < 16; n++) accumulate(acc, from + n * 64, SECRET + n * 8)
    for (let i: usize = 0; i < 64; i += 8) {
      const lane = load<u64>(acc + i)
      store<u64>(acc + i, (lane ^ (lane >> 47) ^ secret(SECRET_BYTES - 64 + i)) * P32_1)
    }
    from += 1024
  }
}

function merge(acc: usize, value: u64, at: usize): u64 {
  for (let i: usize = 0; i < 64; i += 16) value += fold(load<u64>(acc + i) ^ secret(at + i), load<u64>(acc + i, 8) ^ secret(at + i + 8))
  return avalanche(value)
}
/**
 * Finishes the hash, and stores the low and then the high half of the 128-bit result at `acc`. The low half is the 64-bit hash.
 * @param length the length of the last block, from 1 to 1024.
 */
export function end(acc: usize, from: usize, length: usize, total: u64): void {
  for (let n: usize = 0; n < (length - 1) / 64; n++) accumulate(acc, from + n * 64, SECRET + n * 8)
  accumulate(acc, from + length - 64, SECRET + SECRET_BYTES - 71)
  const low = merge(acc, total * P64_1, 11)
  const upper = merge(acc, ~(total * P64_2), SECRET_BYTES - 75)
  store<u64>(acc, low)
  store<u64>(acc, upper, 8)
}

const mix = (from: usize, at: usize): u64 => fold(load<u64>(from) ^ secret(at), load<u64>(from, 8) ^ secret(at + 8))
/** Returns the 64-bit hash of up to 240 bytes. */
export function short64(from: usize, length: usize): u64 {
  if (length === 0) return avalanche64(secret(56) ^ secret(64))
  if (length <= 3) return avalanche64((secret(0) & 0xffffffff) ^ (secret(0) >> 32) ^ few(from, length))
  const last = from + length
  if (length <= 8) {
    let value = secret(8) ^ secret(16) ^ (<u64>load<u32>(last - 4) | ((<u64>load<u32>(from)) << 32))
    value = (value ^ rotl<u64>(value, 49) ^ rotl<u64>(value, 24)) * MIX_2
    value = (value ^ ((value >> 35) + length)) * MIX_2
    return value ^ (value >> 28)
  }
  if (length <= 16) {
    const a = secret(24) ^ secret(32) ^ load<u64>(from)
    const b = secret(40) ^ secret(48) ^ load<u64>(last - 8)
    return avalanche(<u64>length + bswap<u64>(a) + b + fold(a, b))
  }
  let sum = <u64>length * P64_1
  if (length <= 128) {
    for (let i: usize = 0; i <= (length - 1) >> 5; i++) sum += mix(from + i * 16, i * 32) + mix(last - i * 16 - 16, i * 32 + 16)
    return avalanche(sum)
  }
  for (let i: usize = 0; i < 8; i++) sum += mix(from + i * 16, i * 16)
  sum = avalanche(sum)
  for (let i: usize = 8; i < length >> 4; i++) sum += mix(from + i * 16, (i - 8) * 16 + 3)
  return avalanche(sum + mix(last - 16, 119))
}
function few(from: usize, length: usize): u64 {
  const ends = <u32>load<u8>(from + length - 1) | ((<u32>load<u8>(from)) << 16)
  return <u64>(ends | ((<u32>length) << 8) | ((<u32>load<u8>(from + (length >> 1))) << 24))
}

let one: u64 = 0
let two: u64 = 0
function mixTwo(a: usize, b: usize, at: usize): void {
  one = (one + mix(a, at)) ^ (load<u64>(b) + load<u64>(b, 8))
  two = (two + mix(b, at + 16)) ^ (load<u64>(a) + load<u64>(a, 8))
}
/** Stores the 128-bit hash of up to 240 bytes at `to`, low half first. */
export function short128(from: usize, length: usize, to: usize): void {
  const last = from + length
  if (length === 0) {
    one = avalanche64(secret(64) ^ secret(72))
    two = avalanche64(secret(80) ^ secret(88))
  } else if (length <= 3) {
    const value = few(from, length)
    one = avalanche64((secret(0) & 0xffffffff) ^ (secret(0) >> 32) ^ value)
    two = avalanche64((secret(8) & 0xffffffff) ^ (secret(8) >> 32) ^ <u64>rotl<u32>(bswap<u32>(<u32>value), 13))
  } else if (length <= 8) {
    const value = secret(16) ^ secret(24) ^ (<u64>load<u32>(from) | ((<u64>load<u32>(last - 4)) << 32))
    const factor = P64_1 + ((<u64>length) << 2)
    const low = value * factor
    two = high(value, factor) + (low << 1)
    one = low ^ (two >> 3)
    one = (one ^ (one >> 35)) * MIX_2
    one ^= one >> 28
    two = avalanche(two)
  } else if (length <= 16) {
    const a = secret(32) ^ secret(40) ^ load<u64>(from) ^ load<u64>(last - 8)
    const b = secret(48) ^ secret(56) ^ load<u64>(last - 8)
    let low = a * P64_1 + ((<u64>(length - 1)) << 54)
    const upper = high(a, P64_1) + b + (b & 0xffffffff) * (P32_2 - 1)
    low ^= bswap<u64>(upper)
    one = avalanche(low * P64_2)
    two = avalanche(high(low, P64_2) + upper * P64_2)
  } else {
    one = <u64>length * P64_1
    two = 0
    if (length <= 128) {
      for (let i = (length - 1) >> 5; <isize>i >= 0; i--) mixTwo(from + i * 16, last - i * 16 - 16, i * 32)
    } else {
      for (let i: usize = 0; i < 4; i++) mixTwo(from + i * 32, from + i * 32 + 16, i * 32)
      one = avalanche(one)
      two = avalanche(two)
      for (let i: usize = 4; i < length >> 5; i++) mixTwo(from + i * 32, from + i * 32 + 16, (i - 4) * 32 + 3)
      mixTwo(last - 16, last - 32, 103)
    }
    const low = one + two
    two = 0 - avalanche(one * P64_1 + two * P64_4 + <u64>length * P64_2)
    one = avalanche(low)
  }
  store<u64>(to, one)
  store<u64>(to, two, 8)
}
