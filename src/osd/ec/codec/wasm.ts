// The WebAssembly module of the SIMD kernel. It is assembled from opcodes here, because the text format would need a toolchain. It exports:
//   dot(to, from, k, tables, length)   to = sum over j of c[j] * from[j], 64 bytes at a time. Each product uses two 16-entry
//                                      tables, one per nibble, in which i8x16.swizzle looks up 16 bytes at a time.
//   sum(to, from, k, length)           The same with every c[j] equal to 1.
// `from` points to k pointers, `tables` holds 32 bytes per j, and `length` is a multiple of 64.

const bytesOf = (value: number): number[] => {
  const out: number[] = []
  for (let rest = value; ; rest >>>= 7) {
    if (rest < 0x80) return [...out, rest]
    out.push((rest & 0x7f) | 0x80)
  }
}
const signed = (value: number): number[] => {
  const out: number[] = []
  for (let rest = value; ; rest >>= 7) {
    const byte = rest & 0x7f
    const done = (rest >> 7 === 0 && (byte & 0x40) === 0) || (rest >> 7 === -1 && (byte & 0x40) !== 0)
    if (done) return [...out, byte]
    out.push(byte | 0x80)
  }
}
const list = (items: readonly (readonly number[])[]): number[] => [...bytesOf(items.length), ...items.flat()]
const sized = (body: readonly number[]): number[] => [...bytesOf(body.length), ...body]
const section = (id: number, body: readonly number[]): number[] => [id, ...sized(body)]
const name = (text: string): number[] => sized([...text].map((c) => c.charCodeAt(0)))

const I32 = 0x7f
const V128 = 0x7b
const get = (local: number): number[] => [0x20, local]
const set = (local: number): number[] => [0x21, local]
const constant = (value: number): number[] => [0x41, ...signed(value)]
const add = [0x6a]
const shiftLeft = [0x74]
const loadI32 = [0x28, 2, 0]
const lessThan = [0x49]
const loadV = (offset: number): number[] => [0xfd, 0x00, 0, ...bytesOf(offset)]
const storeV = (offset: number): number[] => [0xfd, 0x0b, 0, ...bytesOf(offset)]
const zeroV = [0xfd, 0x0c, ...new Array<number>(16).fill(0)]
const swizzle = [0xfd, 0x0e]
const splat = [0xfd, 0x0f]
const and = [0xfd, 0x4e]
const xor = [0xfd, 0x51]
const shiftRight = [0xfd, 0x6d]
const loop = (body: readonly number[]): number[] => [0x03, 0x40, ...body, 0x0b]
const again = [0x0d, 0]

/** `at` runs over the length, `j` over the sources; `each` handles one source, whose 64 bytes begin at `source`. */
function overSources(length: number, at: number, j: number, source: number, sums: readonly number[], each: readonly number[]): number[] {
  const [to, from, k] = [0, 1, 2]
  return loop([
    ...sums.flatMap((sum) => [...zeroV, ...set(sum)]),
    ...constant(0),
    ...set(j),
    ...loop([
      ...get(from),
      ...get(j),
      ...constant(2),
      ...shiftLeft,
      ...add,
      ...loadI32,
      ...get(at),
      ...add,
      ...set(source),
      ...each,
      ...get(j),
      ...constant(1),
      ...add,
      ...set(j),
      ...get(j),
      ...get(k),
      ...lessThan,
      ...again,
    ]),
    ...sums.flatMap((sum, i) => [...get(to), ...get(at), ...add, ...get(sum), ...storeV(i * 16)]),
    ...get(at),
    ...constant(64),
    ...add,
    ...set(at),
    ...get(at),
    ...get(length),
    ...lessThan,
    ...again,
  ])
}

function dotBody(): number[] {
  const [tables, length, at, j, source, table] = [3, 4, 5, 6, 7, 8]
  const [low, high, mask, x] = [9, 10, 11, 12]
  const sums = [13, 14, 15, 16]
  const each = [
    ...get(tables),
    ...get(j),
    ...constant(5),
    ...shiftLeft,
    ...add,
    ...set(table),
    ...get(table),
    ...loadV(0),
    ...set(low),
    ...get(table),
    ...loadV(16),
    ...set(high),
    ...sums.flatMap((sum, i) => [
      ...get(source),
      ...loadV(i * 16),
      ...set(x),
      ...get(sum),
      ...get(low),
      ...get(x),
      ...get(mask),
      ...and,
      ...swizzle,
      ...xor,
      ...get(high),
      ...get(x),
      ...constant(4),
      ...shiftRight,
      ...swizzle,
      ...xor,
      ...set(sum),
    ]),
  ]
  const locals = list([
    [...bytesOf(4), I32],
    [...bytesOf(8), V128],
  ])
  return sized([...locals, ...constant(15), ...splat, ...set(mask), ...overSources(length, at, j, source, sums, each), 0x0b])
}

function sumBody(): number[] {
  const [length, at, j, source] = [3, 4, 5, 6]
  const sums = [7, 8, 9, 10]
  const each = sums.flatMap((sum, i) => [...get(source), ...loadV(i * 16), ...get(sum), ...xor, ...set(sum)])
  const locals = list([
    [...bytesOf(3), I32],
    [...bytesOf(4), V128],
  ])
  return sized([...locals, ...overSources(length, at, j, source, sums, each), 0x0b])
}

export const moduleBytes = (pages: number): Uint8Array<ArrayBuffer> =>
  Uint8Array.from([
    ...[0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00],
    ...section(
      1,
      list([
        [0x60, ...list(new Array<number[]>(5).fill([I32])), 0],
        [0x60, ...list(new Array<number[]>(4).fill([I32])), 0],
      ]),
    ),
    ...section(3, list([[0], [1]])),
    ...section(5, list([[0, ...bytesOf(pages)]])),
    ...section(
      7,
      list([
        [...name('memory'), 2, 0],
        [...name('dot'), 0, 0],
        [...name('sum'), 0, 1],
      ]),
    ),
    ...section(10, list([dotBody(), sumBody()])),
  ])
