// CRC-64/NVME, folded in the same way as in crc32c.ts.
//
// The sum of x^410, x^343, x^325, x^284, x^261, x^233, x^207, x^108, x^96, x^50, x^3 and 1 is a multiple of the CRC polynomial. A byte can
// therefore be dropped, if it is XORed into the bytes 67, 85, 126, 149, 177, 203, 302, 314, 360, 407 and 410 positions later.
//
//   memory:   8 tables | the remainder after folding | zeros | folded data
const POLYNOMIAL: u64 = ((0x9a6c9329 as u64) << 32) | 0xac4bc9b5
const REACH: usize = 410
const TABLE: usize = 2048
const LEFT: usize = 8 * TABLE
const DATA: usize = LEFT + 1024
/** The minimum length for folding. Table lookups are faster for shorter data. */
const FOLD_MIN: usize = 640

/** Fills the tables. Table n holds the contribution of a byte that is followed by n bytes. @returns an address for the input. */
export function prepare(): usize {
  for (let byte: u32 = 0; byte < 256; byte++) {
    let crc = byte as u64
    for (let table: usize = 0; table < 8; table++) {
      for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? POLYNOMIAL : 0)
      store<u64>(table * TABLE + 8 * byte, crc)
    }
  }
  return DATA
}

/** Returns the contribution of a four-byte word that is followed by `following` bytes. */
function ofWord(word: u32, following: usize): u64 {
  const tables = following * TABLE
  return (
    load<u64>(tables + ((word & 255) << 3), 3 * TABLE) ^
    load<u64>(tables + ((word >>> 5) & 2040), 2 * TABLE) ^
    (load<u64>(tables + ((word >>> 13) & 2040), TABLE) ^ load<u64>(tables + ((word >>> 24) << 3)))
  )
}

function byTables(crc: u64, at: usize, end: usize): u64 {
  for (; at + 8 <= end; at += 8) {
    const word = crc ^ load<u64>(at)
    crc = inline.always(ofWord(word as u32, 4)) ^ inline.always(ofWord((word >>> 32) as u32, 0))
  }
  for (; at < end; at++) crc = (crc >>> 8) ^ load<u64>((((crc as u32) ^ load<u8>(at)) & 255) << 3)
  return crc
}

/** Returns the vector at this offset in the input, with the earlier bytes folded into it. */
function folded(from: usize, at: usize): v128 {
  const a = v128.xor(v128.xor(v128.load(at, DATA - 410), v128.load(at, DATA - 407)), v128.load(at, DATA - 360))
  const b = v128.xor(v128.xor(v128.load(at, DATA - 314), v128.load(at, DATA - 302)), v128.load(at, DATA - 203))
  const c = v128.xor(v128.xor(v128.load(at, DATA - 177), v128.load(at, DATA - 149)), v128.load(from + at))
  const near = v128.xor(v128.xor(v128.load(at, DATA - 126), v128.load(at, DATA - 85)), v128.load(at, DATA - 67))
  return v128.xor(v128.xor(v128.xor(a, b), c), near)
}

/** Returns the CRC register after `length` bytes at `from`. They are overwritten only if they are at the address from `prepare`. */
export function update(crc: u64, from: usize, length: usize): u64 {
  if (length < FOLD_MIN) return byTables(crc, from, from + length)
  store<u64>(DATA, load<u64>(from) ^ crc)
  store<u64>(DATA, load<u64>(from, 8), 8)
  const end = (length - REACH) & ~15
  let at: usize = 16
  for (; at < end; at += 16) v128.store(at, inline.always(folded(from, at)), DATA)
  // The last bytes receive the bytes before them, but are not folded into one another.
  for (; at < length; at += 16) {
    v128.store(at - end, inline.always(folded(from, at)), LEFT)
    v128.store(at, i32x4.splat(0), DATA)
  }
  return byTables(0, LEFT, LEFT + length - end)
}
