// Narrows the damage in an object's data down to a range of whole blocks, so that a user can rewrite that range alone.
import { SepiolaError } from '../../base/mod.ts'

const BLOCK_BYTES = 4096
const READ_BYTES_MAX = 1 << 20

/** Returns the smallest range that contains every unreadable block, or undefined if all data can be read. */
export async function damagedRange(
  read: (offset: number, length: number) => Promise<unknown>,
  size: number,
): Promise<{ offset: number; length: number } | undefined> {
  const isIntact = (from: number, to: number): Promise<boolean> =>
    read(from * BLOCK_BYTES, (to - from) * BLOCK_BYTES).then(
      () => true,
      (error: unknown) => (error instanceof SepiolaError && error.code === 'EIO' ? false : Promise.reject(error)),
    )
  /** Finds the first or the last bad block in [from, to) by bisection. */
  const search = async (from: number, to: number, isLast: boolean): Promise<number | undefined> => {
    if (to <= from || ((to - from) * BLOCK_BYTES <= READ_BYTES_MAX && (await isIntact(from, to)))) return undefined
    if (to - from === 1) return from
    const middle = Math.floor((from + to) / 2)
    const [low, high] = [() => search(from, middle, isLast), () => search(middle, to, isLast)]
    return isLast ? ((await high()) ?? low()) : ((await low()) ?? high())
  }
  const blocks = Math.ceil(size / BLOCK_BYTES)
  const first = await search(0, blocks, false)
  if (first === undefined) return undefined
  const last = (await search(first + 1, blocks, true)) ?? first
  return { offset: first * BLOCK_BYTES, length: Math.min(size, (last + 1) * BLOCK_BYTES) - first * BLOCK_BYTES }
}
