// `sepiola lab`: serves the dashboard's laboratory on its own until interrupted. Its simulated clusters run in the browser.

import { once } from 'node:events'
import { startDashboardServer } from '../../cluster/dashboard/starter.ts'
import { hostPort, SepiolaError } from '../base/mod.ts'
import { LAB_ADDRESS, labLink, workloadNames } from '../lab-contract/seeds.ts'
import { defaultShape, type LabOrigin } from '../lab-contract/types.ts'
import { command } from './common/declaration.ts'
import { wholeNumber } from './common/globals.ts'
import { UsageError } from './common/io.ts'

function originOf({ workload, seed: typed }: { workload?: string; seed?: string }): LabOrigin | undefined {
  const seed = wholeNumber('--seed', typed, 1, 0, Number.MAX_SAFE_INTEGER)
  if (workload === undefined) return typed === undefined ? undefined : { kind: 'cluster', seed, ...defaultShape }
  if (!workloadNames.some((name) => name === workload))
    throw new UsageError(`invalid value '${workload}' for --workload: expected one of ${workloadNames.join(', ')}`)
  return { kind: 'sim', seed, workload }
}

export const lab = command({
  name: 'lab',
  summary: `Serves the laboratory and prints its URL. The laboratory runs simulated clusters in the browser, step by step, and includes lessons.
It does not need a running cluster.`,
  flags: {
    port: { value: 'P', help: `the port to listen on (default: ${LAB_ADDRESS.port}); 0 chooses a free port` },
    host: { value: 'ADDRESS', help: `the listen address (default: ${LAB_ADDRESS.host})` },
    seed: { value: 'N', help: 'open a simulated cluster with this random seed' },
    workload: { value: 'W', help: "open the simulator's test run for this workload and seed" },
  },
  notes: [`Workloads: ${workloadNames.join(', ')}`],
  async run({ flags, io }) {
    const origin = originOf(flags)
    const host = flags.host || LAB_ADDRESS.host
    const port = wholeNumber('--port', flags.port, LAB_ADDRESS.port, 0, 65_535)
    const server = await startDashboardServer({ host, port }).catch((cause: SepiolaError) => {
      throw cause.code === 'EBUSY' ? new SepiolaError('EBUSY', `${cause.message}; choose another port with --port`, { cause }) : cause
    })
    const url = labLink(origin, { at: hostPort({ host: ['0.0.0.0', '::'].includes(host) ? 'localhost' : host, port: server.port }) })
    io.out(io.format === 'plain' ? `The laboratory is at ${url}\nPress Ctrl-C to stop.\n` : `${JSON.stringify({ url })}\n`)
    if (!io.signal.aborted) await once(io.signal, 'abort')
    await server.stop()
    return 0
  },
})
