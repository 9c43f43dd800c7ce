// Ceph's "trivial maps" (tmap): a header and sorted pairs stored as object data. librbd lists format 1 images in a tmap.
import { OpCode } from '../../../../proto/mod.ts'
import { compareUtf8 } from '../../../base/mod.ts'
import { BadEncoding, bytes, decode, encode, map, Reader, str, struct } from '../../../ceph/encoding/mod.ts'
import { StepCode } from '../../../ceph/mod.ts'
import { bytesOf } from '../../ops/data.ts'
import type { OpContext } from '../../ops/op-context.ts'
import { fail, type StepResult } from '../../ops/result.ts'
import { perform } from '../../ops/run.ts'
import type { Op, StepKinds } from './types.ts'

const tmap = struct({ header: bytes, pairs: map(str, bytes) })
/** The maximum size of a tmap. An update processes the whole map and blocks the OSD meanwhile. */
const BYTES_MAX = 4 << 20
const Command = { header: 'h', set: 's', create: 'c', remove: 'r', removeIfThere: 'R' } as const

function updated(stored: Uint8Array, commands: Reader): Uint8Array {
  const old = stored.length === 0 ? tmap.absent : decode(tmap, stored)
  let { header } = old
  const pairs = new Map(old.pairs)
  while (commands.left > 0) {
    const command = String.fromCharCode(commands.u8())
    if (command === Command.header) header = commands.bytes()
    else if (command === Command.set || command === Command.create) {
      const key = commands.str()
      if (command === Command.create && pairs.has(key)) fail('EEXIST')
      pairs.set(key, commands.bytes())
    } else if (command !== Command.remove && command !== Command.removeIfThere) fail('EINVAL')
    else if (!pairs.delete(commands.str()) && command === Command.remove) fail('ENOENT')
  }
  return encode(tmap, { header, pairs: [...pairs].sort(([a], [b]) => compareUtf8(a, b)) })
}

async function update(run: OpContext, op: Op, commands: Uint8Array): Promise<StepResult> {
  if (run.store.noOmap) fail('EOPNOTSUPP')
  if (run.size + commands.length > BYTES_MAX) fail('EFBIG')
  if (commands.length === 0) return undefined
  const stored = await bytesOf(run, 0, run.size)
  try {
    return await perform(run, op, updated(stored, new Reader(commands)))
  } catch (error) {
    if (error instanceof BadEncoding) fail('EINVAL')
    throw error
  }
}

export const tmapKinds: StepKinds = {
  [StepCode.tmapGet]: { parse: () => ({ code: OpCode.read }) },
  [StepCode.tmapPut]: { parse: () => ({ code: OpCode.writeFull }) },
  [StepCode.tmapUpdate]: { parse: () => ({ code: OpCode.writeFull }), run: update },
}
