// Fast equality for byte arrays. A worker evaluates setup.ts again for each file, but this module only once, so the tester is added once.
import { expect } from 'vitest'

/** Vitest compares byte arrays element by element, which takes seconds per megabyte. Arrays that differ are still left to it. */
function sameBytes(a: unknown, b: unknown): true | undefined {
  const areAlike = a instanceof Uint8Array && b instanceof Uint8Array && a.constructor === b.constructor
  return areAlike && Buffer.compare(a, b) === 0 ? true : undefined
}
expect.addEqualityTesters([sameBytes])
