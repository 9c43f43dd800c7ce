// XXH32 (seed 0) of 4096-byte pieces, four pieces at a time. Their rounds are independent, and each round's four lanes form one vector.
// biome-ignore-all lint/correctness/noPrecisionLoss: AssemblyScript has 64-bit integers
const PIECE: usize = 4096
const P1: u32 = 0x9e3779b1
const P2: u32 = 0x85ebca77
const P3: u32 = 0xc2b2ae3d

/** The address of the primes. They are loaded from memory once, because V8 would rebuild a vector constant in every loop iteration. */
const PRIMES: usize = 300 << 10

function round(lanes: v128, from: usize, p1: v128, p2: v128): v128 {
  const sum = i32x4.add(lanes, i32x4.mul(v128.load(from), p2))
  return i32x4.mul(v128.or(i32x4.shl(sum, 13), i32x4.shr_u(sum, 19)), p1)
}
function digest(lanes: v128): u32 {
  let hash: u32 =
    rotl<u32>(i32x4.extract_lane(lanes, 0), 1) +
    rotl<u32>(i32x4.extract_lane(lanes, 1), 7) +
    rotl<u32>(i32x4.extract_lane(lanes, 2), 12) +
    rotl<u32>(i32x4.extract_lane(lanes, 3), 18) +
    <u32>PIECE
  hash = (hash ^ (hash >>> 15)) * P2
  hash = (hash ^ (hash >>> 13)) * P3
  return hash ^ (hash >>> 16)
}

/** Hashes `count` pieces at `from`, and stores one u32 checksum per piece at `to`. `count` must be a multiple of four. */
export function sums(from: usize, count: i32, to: usize): void {
  store<u32>(PRIMES, P1)
  store<u32>(PRIMES + 4, P2)
  const p1 = v128.load32_splat(PRIMES)
  const p2 = v128.load32_splat(PRIMES + 4)
  const first = i32x4(P1 + P2, P2, 0, 0 - P1)
  for (let done = 0; done < count; done += 4) {
    let a = first
    let b = first
    let c = first
    let d = first
    for (const end = from + PIECE; from < end; from += 32) {
      a = round(a, from, p1, p2)
      b = round(b, from + PIECE, p1, p2)
      c = round(c, from + 2 * PIECE, p1, p2)
      d = round(d, from + 3 * PIECE, p1, p2)
      a = round(a, from + 16, p1, p2)
      b = round(b, from + PIECE + 16, p1, p2)
      c = round(c, from + 2 * PIECE + 16, p1, p2)
      d = round(d, from + 3 * PIECE + 16, p1, p2)
    }
    from += 3 * PIECE
    store<u32>(to, digest(a))
    store<u32>(to + 4, digest(b))
    store<u32>(to + 8, digest(c))
    store<u32>(to + 12, digest(d))
    to += 16
  }
}

const Q1: u64 = 0x9e3779b185ebca87
const Q2: u64 = 0xc2b2ae3d27d4eb4f
const Q3: u64 = 0x165667b19e3779f9
const Q4: u64 = 0x85ebca77c2b2ae63
const Q5: u64 = 0x27d4eb2f165667c5

function round64(lane: u64, word: u64): u64 {
  return rotl<u64>(lane + word * Q2, 31) * Q1
}
function merged(hash: u64, lane: u64): u64 {
  return (hash ^ round64(0, lane)) * Q1 + Q4
}

/** Returns the XXH64 (seed 0) of at least 32 bytes that are already in this module's memory. */
export function xxh64(from: usize, length: usize): u64 {
  const end = from + length
  let a = Q1 + Q2
  let b = Q2
  let c: u64 = 0
  let d = 0 - Q1
  for (; from + 32 <= end; from += 32) {
    a = inline.always(round64(a, load<u64>(from)))
    b = inline.always(round64(b, load<u64>(from, 8)))
    c = inline.always(round64(c, load<u64>(from, 16)))
    d = inline.always(round64(d, load<u64>(from, 24)))
  }
  let hash = rotl<u64>(a, 1) + rotl<u64>(b, 7) + rotl<u64>(c, 12) + rotl<u64>(d, 18)
  hash = merged(merged(merged(merged(hash, a), b), c), d) + <u64>length
  for (; from + 8 <= end; from += 8) hash = rotl<u64>(hash ^ round64(0, load<u64>(from)), 27) * Q1 + Q4
  if (from + 4 <= end) {
    hash = rotl<u64>(hash ^ (<u64>load<u32>(from) * Q1), 23) * Q2 + Q3
    from += 4
  }
  for (; from < end; from++) hash = rotl<u64>(hash ^ (<u64>load<u8>(from) * Q5), 11) * Q1
  hash = (hash ^ (hash >>> 33)) * Q2
  hash = (hash ^ (hash >>> 29)) * Q3
  return hash ^ (hash >>> 32)
}
