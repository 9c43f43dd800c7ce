// Starts a cluster on the files that a power cut left, and verifies all acknowledged writes. It is a separate process that checks one cut
// after another, so it is warm after the first and can be replaced if it hangs. All daemons run inside it, with the same files and code as
// in their own processes. A server runs as the program itself.
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Cluster, readLayout } from '../../cluster/mod.ts'
import { RunStats } from '../../cluster/thrash/run-stats.ts'
import { scrubAll } from '../../cluster/thrash/verify.ts'
import type { Logger } from '../../src/base/mod.ts'
import { createNodeEnv } from '../../src/env/node/mod.ts'
import { Rados } from '../../src/librados/mod.ts'
import { fsckBlockStore } from '../../src/store/mod.ts'
import '../support/tune-worker.ts'
import { loansOf } from '../support/local-osds.ts'
import { type ClusterAccess, openApi } from './apis.ts'
import type { ApiName, Change } from './content.ts'
import { serve } from './server.ts'
import { verifyApi } from './verify.ts'

type Part = 'start' | 'read' | 'stop' | 'fsck'

export interface CheckRequest {
  readonly dir: string
  readonly isServer: boolean
  readonly program: string | undefined
  readonly apis: readonly ApiName[]
  readonly promised: readonly Change[]
}
export interface CheckResult {
  /** For each interface, the number of keys with an acknowledged write. */
  readonly promised: Readonly<Partial<Record<ApiName, number>>>
  /** What is lost or wrong, in words. */
  readonly problems: readonly string[]
  /** The bytes that the gateway has read under leases of osd.0. */
  readonly leasedBytes?: number
  /** What each part took, and CPU time in all. */
  readonly ms: Readonly<Record<Part, number>>
  readonly cpuMs: number
}

/** Long enough for a machine that is busy with other work. A real hang is permanent. */
const START_MS = 120_000
const SCRUB_MS = 120_000
const LINES_KEPT = 8

interface Started extends Pick<ClusterAccess, 's3'> {
  connect(): Promise<Rados>
  stop(): Promise<unknown>
}

/** Its ports may have been taken since it was recorded: then it waits. */
async function start(dir: string, log: Logger): Promise<Started> {
  for (const deadline = performance.now() + START_MS; ; await sleep(200)) {
    try {
      return await Cluster.start({ dir, timeoutMs: START_MS, log, onWarning: (message) => log.warn({}, message) })
    } catch (error) {
      if ((error as { code?: string }).code !== 'EBUSY' || performance.now() > deadline) throw error
    }
  }
}

async function startServer(dir: string, program: string | undefined, said: string[]): Promise<Started> {
  const { s3, stop } = await serve(dir, { program, onLine: (line) => said.push(line) })
  return { s3, connect: () => Rados.connect({ dir }), stop: () => stop('SIGTERM') }
}

async function check({ dir, isServer, program, apis, promised }: CheckRequest): Promise<CheckResult> {
  const said: string[] = []
  const byApi = Map.groupBy(promised, ({ api }) => api)
  const problems: string[] = []
  let leasedBytes = 0
  const cpu = process.cpuUsage()
  const ms: Record<Part, number> = { start: 0, read: 0, stop: 0, fsck: 0 }
  const timed = async <T>(part: Part, work: () => Promise<T>): Promise<T> => {
    const begun = performance.now()
    return work().finally(() => {
      ms[part] = Math.round(performance.now() - begun)
    })
  }
  try {
    const cluster = await timed('start', () => (isServer ? startServer(dir, program, said) : start(dir, loggerInto(said))))
    await timed('read', async () => {
      const rados = await cluster.connect()
      // What clients read are primaries' copies: a scrub looks at the others.
      const scrubbed = new RunStats()
      const scrubbing = scrubAll(scrubbed, rados, 0, SCRUB_MS)
      const found = await Promise.all(apis.map((name) => verifyApi(name, openApi[name]({ rados, s3: cluster.s3 }), byApi.get(name) ?? [])))
      await scrubbing
      problems.push(...found.flat(), ...scrubbed.violations)
      leasedBytes = (await loansOf(rados)).leased_bytes
      await rados.close()
    })
    await timed('stop', () => cluster.stop())
    await timed('fsck', async () => {
      const stores = readLayout(dir).osds.map(({ id }) => `osd.${id}`)
      const reports = await Promise.all(stores.map((osd) => fsckBlockStore(createNodeEnv(), join(dir, osd))))
      for (const [i, { errors }] of reports.entries()) for (const { detail } of errors) problems.push(`fsck of ${stores[i]}: ${detail}`)
    })
  } catch (error) {
    problems.push((error as Error).message)
  }
  if (problems.length > 0) problems.push(...said.slice(-LINES_KEPT))
  const { user, system } = process.cpuUsage(cpu)
  const counts = Object.fromEntries([...byApi].map(([api, all]) => [api, all.length]))
  return { promised: counts, problems, leasedBytes, ms, cpuMs: Math.round((user + system) / 1000) }
}

function loggerInto(lines: string[], of: object = {}): Logger {
  const note = (fields: object, message: string): void =>
    void lines.push(`${message} ${JSON.stringify({ ...of, ...fields })}`.slice(0, 400))
  return { debug() {}, info() {}, warn: note, error: note, child: (fields) => loggerInto(lines, { ...of, ...fields }) }
}

process.on('message', (request: CheckRequest) => {
  void check(request).then((result) => process.send?.(result))
})
process.on('disconnect', () => process.exit())
