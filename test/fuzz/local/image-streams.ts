// The streams of `rbd export`, `export-diff` and `merge-diff`, as Ceph's rbd wrote them.
import { SepiolaError } from '../../../src/base/mod.ts'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { MemoryRados } from '../../support/memory-ioctx.ts'
import { accepts } from '../engine/defects.ts'
import { cutAt } from '../engine/exchange.ts'
import type { Target } from '../engine/target.ts'
import { mutateBytes } from '../mutate/bytes.ts'
import { corpusFiles } from './corpus.ts'

interface Input {
  readonly use: 'import' | 'import-diff' | 'merge-diff'
  readonly bytes: Uint8Array
  readonly cuts: number[]
}

/** Most of a stream is image data, which no parser looks at. */
const HEAD_BYTES = 200
/** Shrinking or removing an image takes an operation for each object that it could have, as in Ceph. A stream may declare terabytes. */
const OPERATIONS_MAX = 5000
/** Without an object map, whose size also follows from the declared size. */
const FEATURES = { features: ['layering'] } as const

export const target: Target<Input> = () => {
  const [images, diffs] = [corpusFiles('rbd', '.export2.gz'), corpusFiles('rbd', '.diff.gz')]
  async function* streamOf(bytes: Uint8Array, cuts: number[] = []): AsyncGenerator<Uint8Array> {
    yield* cutAt(bytes, cuts)
  }
  async function apply({ use, bytes, cuts }: Input): Promise<unknown> {
    const stream = streamOf(bytes, cuts)
    if (use === 'merge-diff') return Array.fromAsync(RBD.mergeDiffs(stream, streamOf(diffs[0]!)), ({ length }) => length)
    const rados = new MemoryRados()
    let operations = 0
    rados.fault = () => {
      if (++operations > OPERATIONS_MAX) throw new SepiolaError('EDQUOT', 'the image is larger than this target allows')
    }
    await rados.createPool('rbd')
    const io = await rados.openPool('rbd')
    if (use === 'import') return RBD.importImage(io, 'image', stream, FEATURES)
    await RBD.create(io, 'image', 1 << 20, FEATURES)
    const image = await Image.open(io, 'image')
    return RBD.importDiff(image, stream).finally(() => image.close())
  }
  return {
    generate(draw) {
      const use = draw.pick(['import', 'import-diff', 'merge-diff'])
      const sample = draw.pick(use === 'import' ? images : diffs)
      const end = draw.pick([HEAD_BYTES / 4, HEAD_BYTES, HEAD_BYTES, sample.length])
      return { use, bytes: Buffer.concat([mutateBytes(draw, sample.subarray(0, end)), sample.subarray(end)]), cuts: draw.cuts() }
    },
    send: (input) => accepts(() => apply(input)),
    probe: () => apply({ use: 'import', bytes: images[0]!, cuts: [] }),
  }
}
