// State files. Records are mutated before they are compressed, so that the checksum holds.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { ClusterState } from '../../../cluster/state-file/cluster-state.ts'
import { readRecords } from '../../../cluster/state-file/file.ts'
import { record } from '../../../cluster/state-file/records.ts'
import { pb } from '../../../proto/mod.ts'
import { accepts } from '../engine/defects.ts'
import type { Target } from '../engine/target.ts'
import { mutateBytes } from '../mutate/bytes.ts'
import { mutateMessage } from '../mutate/protobuf.ts'
import { CORPUS } from './corpus.ts'

const VALID = join(CORPUS, 'cluster-format-1.state')

function framed(fields: object): Buffer {
  const body = pb.StateRecord.encode(fields)
  const length = Buffer.alloc(4)
  length.writeUInt32LE(body.length)
  return Buffer.concat([length, body])
}
const fileOf = (frames: readonly Uint8Array[]): Buffer =>
  Buffer.concat([Buffer.from('sepiola state 1\n'), gzipSync(Buffer.concat(frames), { level: 1 })])

export const target: Target<Uint8Array> = async ({ folder }) => {
  const records = [...(await Array.fromAsync(readRecords(VALID))), record({ end: true })]
  const frames = records.map(framed)
  const file = join(folder, 'input.state')
  return {
    generate(draw) {
      const at = draw.chance(0.2) ? 0 : draw.below(records.length)
      const withMutatedFields = () => fileOf(frames.with(at, framed(mutateMessage(draw, 'StateRecord', { ...records[at] }))))
      return draw.oneOf(
        withMutatedFields,
        withMutatedFields,
        withMutatedFields,
        () => fileOf(frames.with(at, mutateBytes(draw, frames[at]!))),
        () => fileOf(frames.toSpliced(at, draw.below(2), ...draw.list(0, 1, () => draw.pick(frames)))),
        () => mutateBytes(draw, readFileSync(VALID)),
      )
    },
    send(input) {
      writeFileSync(file, input)
      return accepts(() => ClusterState.load(file))
    },
    probe: () => ClusterState.load(VALID),
  }
}
