// `npm run tool -- lab-traces [--seed N] [WORKLOAD...]`: runs a seed of every workload in Node, then by its link in chromium. Exit 1 where the traces differ.
import { parseArgs } from 'node:util'
import { startDashboard } from '../../dashboard/mod.ts'
import * as commands from '../../src/cli/embedded.ts'
import { labLink, workloadNames } from '../../src/lab-contract/seeds.ts'
import { runJob } from '../sim/workloads.ts'
import { launchBrowser, visit } from '../support/dashboard.ts'

const RUN_MS_MAX = 600_000

const { values, positionals } = parseArgs({ options: { seed: { type: 'string', default: '1' } }, allowPositionals: true })
const workloads = workloadNames.filter((name) => positionals.length === 0 || positionals.includes(name))
if (workloads.length < positionals.length) throw new Error(`the workloads are ${workloadNames.join(', ')}`)
const seed = Number(values.seed)
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`

const server = await startDashboard({ host: '127.0.0.1', port: 0 }, commands)
const browser = await launchBrowser()
try {
  for (const workload of workloads) {
    const { traceHash: trace, wallMs } = await runJob({ workload, seed })
    const startedMs = performance.now()
    const { page } = await visit(browser, { url: labLink({ kind: 'sim', workload, seed }, { at: `127.0.0.1:${server.port}`, trace }) })
    const shown = await page.locator('.lab-guide dd, [role=alert]').first().innerText({ timeout: RUN_MS_MAX })
    const times = `${seconds(wallMs)} in Node, ${seconds(performance.now() - startedMs)} in the laboratory`
    console.log(`${workload} seed ${seed}: ${trace}, ${shown === trace ? 'the same' : `BUT ${shown}`}; ${times}`)
    if (shown !== trace) process.exitCode = 1
    await page.close()
  }
} finally {
  await browser.close()
  await server.stop()
}
