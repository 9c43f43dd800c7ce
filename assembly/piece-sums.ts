// XXH32, seed 0, of pieces of 4096 bytes, four pieces at a time: their rounds do not wait for one another, and each round's four lanes are one vector.
const PIECE: usize = 4096
const P1: u32 = 0x9e3779b1
const P2: u32 = 0x85ebca77
const P3: u32 = 0xc2b2ae3d

/** The primes as vectors. They are loaded from here once: V8 would build a constant anew in each round of a loop. */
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

/** `count`, a multiple of four, pieces at `from`; their sums, a u32 each, go to `to`. */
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
