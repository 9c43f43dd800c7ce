// The translation of Ceph steps into native steps. Steps for cache tiers and manifests are not supported.
import { SepiolaError } from '../../../base/mod.ts'
import { Reader } from '../../../ceph/encoding/mod.ts'
import type { OsdStep } from '../../../ceph/mod.ts'
import type { Pool } from '../../../maps/mod.ts'
import type { OpContext } from '../../ops/op-context.ts'
import { fail } from '../../ops/result.ts'
import { perform } from '../../ops/run.ts'
import { dataKinds } from './data.ts'
import { keyKinds } from './keys.ts'
import { objectKinds } from './object.ts'
import { tmapKinds } from './tmap.ts'
import type { Op, StepKinds, StepReturn } from './types.ts'
import { watchKinds } from './watch.ts'

export { type Op, output, type StepReturn } from './types.ts'

const kinds: StepKinds = { ...dataKinds, ...keyKinds, ...objectKinds, ...tmapKinds, ...watchKinds }

/** An unknown step gets no code and fails when it runs. @throws SepiolaError EINVAL, E2BIG. */
export function parseStep(step: OsdStep): Op {
  const op = kinds[step.code]?.parse(new Reader(step.args), step) ?? {}
  op.opFlags = step.flags
  op.dataLen = step.input.length
  return op
}

/** `op` is the result of `parseStep`. @throws StepFailed. */
export function runStep(run: OpContext, { code, input }: OsdStep, op: Op, pool: Pool, index: number): StepReturn {
  try {
    return (kinds[code]?.run ?? perform)(run, op, input, pool, index)
  } catch (error) {
    if (error instanceof SepiolaError && error.code !== 'EIO') fail(error.code)
    throw error
  }
}
