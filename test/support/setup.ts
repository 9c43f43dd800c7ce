// Runs before each test file.
import { enableCompileCache, flushCompileCache } from 'node:module'
import { afterAll, expect } from 'vitest'
import { useReservedPorts } from './ports.ts'

// Types are stripped from each source once, not by every worker. Node would save the cache at a normal exit, but Vitest kills its workers.
enableCompileCache()
afterAll(() => flushCompileCache())

await useReservedPorts()

// Backups, migrations and replication would otherwise send their loopback requests to the developer's proxy.
if (['HTTP_PROXY', 'HTTPS_PROXY', 'http_proxy', 'https_proxy'].some((name) => process.env[name]))
  process.env.no_proxy = `${process.env.no_proxy || process.env.NO_PROXY || ''},localhost,127.0.0.0/8,127.0.0.1,::1`

/** Vitest compares byte arrays element by element, which takes seconds per megabyte. Arrays that differ are still left to it. */
function sameBytes(a: unknown, b: unknown): true | undefined {
  const areAlike = a instanceof Uint8Array && b instanceof Uint8Array && a.constructor === b.constructor
  return areAlike && Buffer.compare(a, b) === 0 ? true : undefined
}
expect.addEqualityTesters([sameBytes])
