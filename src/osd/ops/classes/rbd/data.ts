// Methods on the data objects of images.
import { bool, bytes, map, rest, struct, u8, u64 } from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { writes } from '../encodings.ts'
import type { ObjectClass } from '../types.ts'

/** The maximum number of extents per call. Each extent is a separate change. */
const EXTENTS_MAX = 65_536
const SeqIs = { newer: 0, notNewer: 1 } as const

/** Returns the runs of blocks that are not all zeros. */
function filledRuns(data: Uint8Array, blockBytes: number): { from: number; to: number }[] {
  const zeros = new Uint8Array(Math.min(blockBytes, data.length))
  const runs: { from: number; to: number }[] = []
  for (let from = 0; from < data.length; from += blockBytes) {
    const to = Math.min(from + blockBytes, data.length)
    if (Buffer.compare(data.subarray(from, to), zeros.subarray(0, to - from)) === 0) continue
    const last = runs.at(-1)
    if (last?.to === from) last.to = to
    else runs.push({ from, to })
  }
  return runs
}

export const dataMethods: ObjectClass = {
  // Copies the parent's data into a clone's object, unless another writer has already created it.
  copyup: writes(rest, async (object, data) => {
    if (!object.exists) await object.write(data, 0)
  }),

  sparse_copyup: writes(struct({ extents: map(u64, u64), data: bytes }), async (object, { extents, data }) => {
    if (object.exists) return
    if (extents.length > EXTENTS_MAX) fail('E2BIG')
    if (extents.length === 0) await object.create(true)
    let at = 0
    for (const [offset, length] of extents) {
      if (at + length > data.length) fail('EINVAL')
      await object.write(data.subarray(at, at + length), offset)
      at += length
    }
  }),

  sparsify: writes(struct({ blockBytes: u64, removeEmpty: bool }), async (object, { blockBytes, removeEmpty }) => {
    if (!object.exists) fail('ENOENT')
    if (blockBytes === 0) fail('EINVAL')
    if (object.size / blockBytes > EXTENTS_MAX) fail('E2BIG')
    const data = await object.read(0, object.size)
    const runs = filledRuns(data, blockBytes)
    if (runs.length === 0 && removeEmpty) return object.remove()
    if (data.length === 0 || (runs[0]?.from === 0 && runs[0].to === data.length)) return
    await object.truncate(0)
    for (const { from, to } of runs) await object.write(data.subarray(from, to), from)
  }),

  // Protects the copying of a snapshot during a migration from writes that have overtaken it. It is declared as a write so that it is
  // ordered with them.
  assert_snapc_seq: writes(struct({ seq: u64, wanted: u8 }), async ({ snapSeq }, { seq, wanted }) => {
    if (wanted > SeqIs.notNewer) fail('EOPNOTSUPP')
    if ((snapSeq === undefined || seq > snapSeq ? SeqIs.newer : SeqIs.notNewer) !== wanted) fail('ERANGE')
  }),
}
