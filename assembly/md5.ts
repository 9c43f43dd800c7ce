// The MD5 block function (RFC 1321), for one message or for eight in parallel. Each MD5 step depends on the previous step, so a single
// message leaves most of the processor idle. Eight messages, in the lanes of two vectors, take little longer than one.
//
//   memory:   the 64 sines, each four times | the state: A of all lanes, then B, C and D | a block's words by lane | each lane's data
export const SINES: usize = 0
export const STATE: usize = 1024
const WORDS: usize = STATE + 128
export const DATA: usize = 2048
export const LANE_BYTES: usize = 16 << 10
/** The distance between lanes. The extra cache line keeps the lanes from competing for the same cache sets. */
export const LANE_STRIDE: usize = LANE_BYTES + 64

/** Returns the index of the block's word that step `n` uses. */
function wordOf(n: usize, round: i32): usize {
  return (round === 0 ? n : round === 1 ? 5 * n + 1 : round === 2 ? 3 * n + 5 : 7 * n) & 15
}

// --- one lane; `b` is computed last, so it is added last ---

function step(n: usize, a: u32, b: u32, c: u32, d: u32, block: usize, shift: u32, round: i32): u32 {
  const early = a + load<u32>(SINES + 16 * n) + load<u32>(block + 4 * inline.always(wordOf(n, round)))
  const sum =
    round === 0
      ? early + (d ^ (b & (c ^ d)))
      : round === 1
        ? early + (c & ~d) + (b & d)
        : round === 2
          ? early + (c ^ d ^ b)
          : early + (c ^ (b | ~d))
  return b + rotl<u32>(sum, shift)
}

/** Hashes `length` bytes of the first lane. The length must be a whole number of blocks. */
export function ofOne(length: usize): void {
  let a = load<u32>(STATE)
  let b = load<u32>(STATE + 32)
  let c = load<u32>(STATE + 64)
  let d = load<u32>(STATE + 96)
  for (let block = DATA; block < DATA + length; block += 64) {
    const a0 = a
    const b0 = b
    const c0 = c
    const d0 = d
    for (let n: usize = 0; n < 16; n += 4) {
      a = inline.always(step(n, a, b, c, d, block, 7, 0))
      d = inline.always(step(n + 1, d, a, b, c, block, 12, 0))
      c = inline.always(step(n + 2, c, d, a, b, block, 17, 0))
      b = inline.always(step(n + 3, b, c, d, a, block, 22, 0))
    }
    for (let n: usize = 16; n < 32; n += 4) {
      a = inline.always(step(n, a, b, c, d, block, 5, 1))
      d = inline.always(step(n + 1, d, a, b, c, block, 9, 1))
      c = inline.always(step(n + 2, c, d, a, b, block, 14, 1))
      b = inline.always(step(n + 3, b, c, d, a, block, 20, 1))
    }
    for (let n: usize = 32; n < 48; n += 4) {
      a = inline.always(step(n, a, b, c, d, block, 4, 2))
      d = inline.always(step(n + 1, d, a, b, c, block, 11, 2))
      c = inline.always(step(n + 2, c, d, a, b, block, 16, 2))
      b = inline.always(step(n + 3, b, c, d, a, block, 23, 2))
    }
    for (let n: usize = 48; n < 64; n += 4) {
      a = inline.always(step(n, a, b, c, d, block, 6, 3))
      d = inline.always(step(n + 1, d, a, b, c, block, 10, 3))
      c = inline.always(step(n + 2, c, d, a, b, block, 15, 3))
      b = inline.always(step(n + 3, b, c, d, a, block, 21, 3))
    }
    a += a0
    b += b0
    c += c0
    d += d0
  }
  store<u32>(STATE, a)
  store<u32>(STATE + 32, b)
  store<u32>(STATE + 64, c)
  store<u32>(STATE + 96, d)
}

// --- eight lanes ---

/** @param half 0 for the first four lanes, 16 for the others. */
function steps(n: usize, a: v128, b: v128, c: v128, d: v128, half: usize, shift: i32, round: i32): v128 {
  const early = i32x4.add(a, i32x4.add(v128.load(SINES + 16 * n), v128.load(WORDS + half + 32 * inline.always(wordOf(n, round)))))
  const sum =
    round === 0
      ? i32x4.add(early, v128.xor(d, v128.and(b, v128.xor(c, d))))
      : round === 1
        ? i32x4.add(i32x4.add(early, v128.andnot(c, d)), v128.and(b, d))
        : round === 2
          ? i32x4.add(early, v128.xor(v128.xor(c, d), b))
          : i32x4.add(early, v128.xor(c, v128.or(b, v128.not(d))))
  return i32x4.add(b, v128.or(i32x4.shl(sum, shift), i32x4.shr_u(sum, 32 - shift)))
}

/** Transposes four words of four lanes. */
function turn(from: usize, to: usize): void {
  const first = v128.load(from)
  const second = v128.load(from + LANE_STRIDE)
  const third = v128.load(from + 2 * LANE_STRIDE)
  const fourth = v128.load(from + 3 * LANE_STRIDE)
  const low = i32x4.shuffle(first, second, 0, 4, 1, 5)
  const high = i32x4.shuffle(first, second, 2, 6, 3, 7)
  const otherLow = i32x4.shuffle(third, fourth, 0, 4, 1, 5)
  const otherHigh = i32x4.shuffle(third, fourth, 2, 6, 3, 7)
  v128.store(to, i64x2.shuffle(low, otherLow, 0, 2))
  v128.store(to, i64x2.shuffle(low, otherLow, 1, 3), 32)
  v128.store(to, i64x2.shuffle(high, otherHigh, 0, 2), 64)
  v128.store(to, i64x2.shuffle(high, otherHigh, 1, 3), 96)
}

function addTo(at: usize, value: v128): void {
  v128.store(at, i32x4.add(v128.load(at), value))
}

/** Hashes `length` bytes of each lane. The length must be a whole number of blocks. */
export function ofEight(length: usize): void {
  for (let block = DATA; block < DATA + length; block += 64) {
    for (let at: usize = 0; at < 64; at += 16) {
      inline.always(turn(block + at, WORDS + 8 * at))
      inline.always(turn(block + at + 4 * LANE_STRIDE, WORDS + 8 * at + 16))
    }
    let a = v128.load(STATE)
    let e = v128.load(STATE + 16)
    let b = v128.load(STATE + 32)
    let f = v128.load(STATE + 48)
    let c = v128.load(STATE + 64)
    let g = v128.load(STATE + 80)
    let d = v128.load(STATE + 96)
    let h = v128.load(STATE + 112)
    for (let n: usize = 0; n < 16; n += 4) {
      a = inline.always(steps(n, a, b, c, d, 0, 7, 0))
      e = inline.always(steps(n, e, f, g, h, 16, 7, 0))
      d = inline.always(steps(n + 1, d, a, b, c, 0, 12, 0))
      h = inline.always(steps(n + 1, h, e, f, g, 16, 12, 0))
      c = inline.always(steps(n + 2, c, d, a, b, 0, 17, 0))
      g = inline.always(steps(n + 2, g, h, e, f, 16, 17, 0))
      b = inline.always(steps(n + 3, b, c, d, a, 0, 22, 0))
      f = inline.always(steps(n + 3, f, g, h, e, 16, 22, 0))
    }
    for (let n: usize = 16; n < 32; n += 4) {
      a = inline.always(steps(n, a, b, c, d, 0, 5, 1))
      e = inline.always(steps(n, e, f, g, h, 16, 5, 1))
      d = inline.always(steps(n + 1, d, a, b, c, 0, 9, 1))
      h = inline.always(steps(n + 1, h, e, f, g, 16, 9, 1))
      c = inline.always(steps(n + 2, c, d, a, b, 0, 14, 1))
      g = inline.always(steps(n + 2, g, h, e, f, 16, 14, 1))
      b = inline.always(steps(n + 3, b, c, d, a, 0, 20, 1))
      f = inline.always(steps(n + 3, f, g, h, e, 16, 20, 1))
    }
    for (let n: usize = 32; n < 48; n += 4) {
      a = inline.always(steps(n, a, b, c, d, 0, 4, 2))
      e = inline.always(steps(n, e, f, g, h, 16, 4, 2))
      d = inline.always(steps(n + 1, d, a, b, c, 0, 11, 2))
      h = inline.always(steps(n + 1, h, e, f, g, 16, 11, 2))
      c = inline.always(steps(n + 2, c, d, a, b, 0, 16, 2))
      g = inline.always(steps(n + 2, g, h, e, f, 16, 16, 2))
      b = inline.always(steps(n + 3, b, c, d, a, 0, 23, 2))
      f = inline.always(steps(n + 3, f, g, h, e, 16, 23, 2))
    }
    for (let n: usize = 48; n < 64; n += 4) {
      a = inline.always(steps(n, a, b, c, d, 0, 6, 3))
      e = inline.always(steps(n, e, f, g, h, 16, 6, 3))
      d = inline.always(steps(n + 1, d, a, b, c, 0, 10, 3))
      h = inline.always(steps(n + 1, h, e, f, g, 16, 10, 3))
      c = inline.always(steps(n + 2, c, d, a, b, 0, 15, 3))
      g = inline.always(steps(n + 2, g, h, e, f, 16, 15, 3))
      b = inline.always(steps(n + 3, b, c, d, a, 0, 21, 3))
      f = inline.always(steps(n + 3, f, g, h, e, 16, 21, 3))
    }
    inline.always(addTo(STATE, a))
    inline.always(addTo(STATE + 16, e))
    inline.always(addTo(STATE + 32, b))
    inline.always(addTo(STATE + 48, f))
    inline.always(addTo(STATE + 64, c))
    inline.always(addTo(STATE + 80, g))
    inline.always(addTo(STATE + 96, d))
    inline.always(addTo(STATE + 112, h))
  }
}
