// Brings one object of an image from one content to another. Blocks of zeros become holes.
import { forEachLimit, range } from '../../base/mod.ts'
import { objectBytes, objectToFile, type Striping } from '../../librados/mod.ts'
import type { Image } from '../../rbd/mod.ts'
import { BLOCK_BYTES, isZero, runsOf } from '../object-data.ts'

/** Writes the blocks of one object that differ between two contents, each of the full object size. @returns the bytes written. */
export async function writeDifferences(
  image: Image,
  { layout, size }: { readonly layout: Striping; readonly size: number },
  objectNo: number,
  before: Buffer | undefined,
  after: Buffer | undefined,
): Promise<number> {
  if (!before && !after) return 0
  const length = objectBytes(layout, objectNo, size)
  const blockOf = (content: Buffer, n: number): Buffer => content.subarray(n * BLOCK_BYTES, (n + 1) * BLOCK_BYTES)
  const changed = [...range(0, Math.ceil(length / BLOCK_BYTES))].flatMap((n) => {
    const isHole = !after || isZero(blockOf(after, n))
    const isSame = before && after ? blockOf(before, n).equals(blockOf(after, n)) : before ? isZero(blockOf(before, n)) : isHole
    return isSame ? [] : [{ n, isHole }]
  })
  const runs = runsOf(changed, (block, previous) => block.n === previous.n + 1 && block.isHole === previous.isHole)
  await forEachLimit(runs, 16, async (run) => {
    const { n, isHole } = run[0] as (typeof changed)[number]
    const start = n * BLOCK_BYTES
    for (const extent of objectToFile(layout, objectNo, start, Math.min(run.length * BLOCK_BYTES, length - start))) {
      if (isHole || !after) await image.discard(extent.offset, extent.length)
      else await image.write(extent.offset, after.subarray(start + extent.at, start + extent.at + extent.length))
    }
  })
  return changed.filter(({ isHole }) => !isHole).length * BLOCK_BYTES
}
