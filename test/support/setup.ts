// Runs before each test file.
import { flushCompileCache } from 'node:module'
import { afterAll, expect, vi } from 'vitest'
import './byte-equality.ts'
import './tune-worker.ts'
import { useReservedPorts } from './ports.ts'

// The previous file ran in the same process. Its hooks may have failed or been skipped.
vi.unstubAllEnvs()
vi.restoreAllMocks()
vi.useRealTimers()

// Tests that compare file modes expect the usual umask, whatever the developer's shell has. A file that leaves another umask fails itself,
// instead of the files that happen to follow it in the same process.
process.umask(0o022)
const umask = process.umask(0o022)
afterAll(() => expect(process.umask(umask).toString(8), 'the umask after this file').toBe(umask.toString(8)))

// Node would save the cache at a normal exit, but Vitest kills its workers.
afterAll(() => flushCompileCache())

// Users would see an option that one part of the product passes to another by mistake. A test of this warning mocks `emitWarning`.
// They would also see a deprecated call, which a later version of Node refuses.
const unwanted: string[] = []
function noteWarning({ name, code, message }: NodeJS.ErrnoException): void {
  if (code === 'SEPIOLA_UNKNOWN_OPTION' || name === 'DeprecationWarning') unwanted.push(message)
}
process.on('warning', noteWarning)
afterAll(() => {
  process.off('warning', noteWarning)
  expect(unwanted).toEqual([])
})

// These settings are for the worker only (test/runner/variables.ts).
delete process.env['GLIBC_TUNABLES']

await useReservedPorts()

// Backups, migrations and replication would otherwise send their loopback requests to the developer's proxy.
if (['HTTP_PROXY', 'HTTPS_PROXY', 'http_proxy', 'https_proxy'].some((name) => process.env[name]))
  process.env.no_proxy = `${process.env.no_proxy || process.env.NO_PROXY || ''},localhost,127.0.0.0/8,127.0.0.1,::1`
