// The results of reads in Ceph's protocol.
import { expect, test } from 'vitest'
import { OpCode } from '../../../../proto/mod.ts'
import { releaseBuffer } from '../../../../src/base/mod.ts'
import { outcomeOf } from '../../../../src/librados/ceph/step-results.ts'

const HALF = 64 << 10

/** Releases the result of the first read. @returns the lengths of all results afterwards. */
function lengthsAfterRelease(outputs: Uint8Array[]): number[] {
  const reply = { result: 0, epoch: 1, attempt: 0, userVersion: 1, isRedirect: false, rvals: outputs.map(() => 0), outputs }
  const { data } = outcomeOf(
    outputs.map(() => ({ code: OpCode.read })),
    reply,
  )
  releaseBuffer(data[0] as Uint8Array)
  return data.map(({ length }) => length)
}

test('the buffer of a large read can be released, unless another step shares it', () => {
  expect(lengthsAfterRelease([new Uint8Array(HALF).subarray()])).toEqual([0])
  const shared = new Uint8Array(2 * HALF)
  expect(lengthsAfterRelease([shared.subarray(0, HALF), shared.subarray(HALF)])).toEqual([HALF, HALF])
})
