// Runs before each test file.
import { enableCompileCache, flushCompileCache } from 'node:module'
import { afterAll } from 'vitest'
import './byte-equality.ts'
import { useReservedPorts } from './ports.ts'

// Types are stripped from each source once, not by every worker. Node would save the cache at a normal exit, but Vitest kills its workers.
enableCompileCache()
afterAll(() => flushCompileCache())

await useReservedPorts()

// Backups, migrations and replication would otherwise send their loopback requests to the developer's proxy.
if (['HTTP_PROXY', 'HTTPS_PROXY', 'http_proxy', 'https_proxy'].some((name) => process.env[name]))
  process.env.no_proxy = `${process.env.no_proxy || process.env.NO_PROXY || ''},localhost,127.0.0.0/8,127.0.0.1,::1`
