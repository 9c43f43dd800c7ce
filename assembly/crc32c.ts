// CRC-32C without carry-less multiplication, which WebAssembly lacks. The method is Sam Russell's "Chorba" (arXiv 2412.16398).
//
// x^209 + x^144 + x^54 + x^39 + x^14 + 1 is a multiple of the CRC polynomial. So is its eighth power, which has the same terms in bytes.
// A byte can therefore be dropped without changing the CRC, if it is XORed into the bytes 65, 155, 170, 195 and 209 positions later.
// This folds all data into its last bytes, one vector at a time. Only those last bytes need table lookups.
//
//   memory:   16 tables | the remainder after folding | zeros | data
const POLYNOMIAL: u32 = 0x82f63b78
const REACH: usize = 209
const TABLE: usize = 1024
const LEFT: usize = 16 * TABLE
const DATA: usize = LEFT + 1024
/** The minimum length for folding. Table lookups are faster for shorter data. */
const FOLD_MIN: usize = 320

/** Fills the tables. Table n holds the contribution of a byte that is followed by n bytes. @returns the address for the input data. */
export function prepare(): usize {
  for (let byte: u32 = 0; byte < 256; byte++) {
    let crc = byte
    for (let table: usize = 0; table < 16; table++) {
      for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? POLYNOMIAL : 0)
      store<u32>(table * TABLE + 4 * byte, crc)
    }
  }
  return DATA
}

function byTables(crc: u32, at: usize, end: usize): u32 {
  for (; at + 16 <= end; at += 16) {
    const rest =
      inline.always(ofWord(load<u32>(at, 4), 8)) ^ inline.always(ofWord(load<u32>(at, 8), 4)) ^ inline.always(ofWord(load<u32>(at, 12), 0))
    crc = rest ^ inline.always(ofWord(crc ^ load<u32>(at), 12))
  }
  for (; at + 4 <= end; at += 4) crc = inline.always(ofWord(crc ^ load<u32>(at), 0))
  for (; at < end; at++) crc = (crc >>> 8) ^ load<u32>(((crc ^ load<u8>(at)) & 255) << 2)
  return crc
}
/** Returns the contribution of a four-byte word that is followed by `following` bytes. */
function ofWord(word: u32, following: usize): u32 {
  const tables = following * TABLE
  return (
    load<u32>(tables + ((word & 255) << 2), 3 * TABLE) ^
    load<u32>(tables + ((word >>> 6) & 1020), 2 * TABLE) ^
    (load<u32>(tables + ((word >>> 14) & 1020), TABLE) ^ load<u32>(tables + ((word >>> 24) << 2)))
  )
}

/**
 * Folds earlier bytes into the vector at this offset in the data. The fifth and fourth preceding vectors are passed in registers, because a
 * load that spans two recent stores would stall until both have reached the cache.
 */
function fold(at: usize, fifth: v128, fourth: v128): v128 {
  const farthest = v128.xor(v128.load(at, DATA - 209), v128.load(at, DATA - 195))
  const far = v128.xor(v128.load(at, DATA - 170), v128.load(at, DATA - 155))
  const near = i8x16.shuffle(fifth, fourth, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30)
  const sum = v128.xor(v128.xor(v128.xor(farthest, far), v128.load(at, DATA)), near)
  v128.store(at, sum, DATA)
  return sum
}

/** Returns the CRC register after `length` bytes of data. The data is overwritten. */
export function update(crc: u32, length: usize): u32 {
  if (length < FOLD_MIN) return inline.always(byTables(crc, DATA, DATA + length))
  store<u32>(DATA, load<u32>(DATA) ^ crc)
  const end = (length - REACH) & ~15
  let at: usize = 0
  for (let a = i32x4.splat(0), b = a, c = a, d = a, e = a; at + 80 <= end; at += 80) {
    a = inline.always(fold(at, a, b))
    b = inline.always(fold(at + 16, b, c))
    c = inline.always(fold(at + 32, c, d))
    d = inline.always(fold(at + 48, d, e))
    e = inline.always(fold(at + 64, e, a))
  }
  for (; at < length; at += 16) {
    const sum = inline.always(fold(at, v128.load(at, DATA - 80), v128.load(at, DATA - 64)))
    if (at < end) continue
    // The last bytes receive the bytes before them, but are not folded into one another.
    v128.store(at - end, sum, LEFT)
    v128.store(at, i32x4.splat(0), DATA)
  }
  return byTables(0, LEFT, LEFT + length - end)
}
