// The stream of `rados export`, imported into a pool.
import { utf8 } from '../../../src/base/mod.ts'
import { exportObjects, importObjects } from '../../../src/librados/pool/dump.ts'
import { accepts } from '../engine/defects.ts'
import type { Target } from '../engine/target.ts'
import { mutateBytes } from '../mutate/bytes.ts'
import { startSimulated } from './simulated.ts'

export const target: Target<Uint8Array> = async (harness) => {
  const { admin, run, checks } = await startSimulated(harness)
  const io = await run(admin.openPool('data'))
  await run(
    io.operate('a', (op) =>
      op
        .write(utf8('data'), 5)
        .setXattr('b', 'c')
        .omapSet([['d', 'e']]),
    ),
  )
  const sample = Buffer.concat(await run(Array.fromAsync(exportObjects(io))))
  async function* streamOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
    yield bytes
  }
  return {
    ...checks,
    generate: (draw) => (draw.chance(0.05) ? sample : mutateBytes(draw, sample)),
    send: (input) => run(accepts(() => importObjects(io, streamOf(input)))),
  }
}
