// Runs before each test file.
import { enableCompileCache } from 'node:module'
import { expect } from 'vitest'

// Types are stripped from each source once, not by every worker.
enableCompileCache()

// A port of a daemon that is down looks free: each worker chooses from a range of its own, with room above for tests that count on from a port.
const firstPort = 10_000 + (Number(process.env['VITEST_POOL_ID'] ?? 0) % 3) * 7300
process.env['SEPIOLA_FREE_PORTS'] = `${firstPort}-${firstPort + 5800}`

/** Vitest compares bytes as it does any list, which takes seconds for a megabyte. Bytes that differ are left to it. */
function sameBytes(a: unknown, b: unknown): true | undefined {
  const areAlike = a instanceof Uint8Array && b instanceof Uint8Array && a.constructor === b.constructor
  return areAlike && Buffer.compare(a, b) === 0 ? true : undefined
}
expect.addEqualityTesters([sameBytes])
