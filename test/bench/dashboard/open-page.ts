// `npm run bench -- page` measures the cost of an open dashboard, on the last build with daemon processes and chromium on the same machine.
//   --minutes 60 [--every 3] [--view overview]   tracks the memory of browser and server under a light load and faults
//   --cost [--rounds 6] [--seconds 10]           measures the load time, and small writes with the dashboard open and closed
import { parseArgs } from 'node:util'
import { daemonState } from '../../../cluster/mod.ts'
import { DASHBOARD } from '../../../src/datadir/layout.ts'
import { launchBrowser, visit } from '../../support/dashboard.ts'
import { cpuOf, residentMiB, sleep } from '../cpu.ts'
import { median } from '../report.ts'

const { values: given } = parseArgs({
  options: {
    minutes: { type: 'string', default: '60' },
    every: { type: 'string', default: '3' },
    view: { type: 'string', default: 'overview' },
    cost: { type: 'boolean' },
    rounds: { type: 'string', default: '6' },
    seconds: { type: 'string', default: '10' },
  },
})
function positive(name: 'minutes' | 'every' | 'rounds' | 'seconds'): number {
  if (!(Number(given[name]) > 0)) throw new Error(`--${name} takes a number above 0, not '${given[name]}'`)
  return Number(given[name])
}
const [minutes, every, rounds, seconds] = [positive('minutes'), positive('every'), positive('rounds'), positive('seconds')]

const OBJECTS = 500
const WRITERS = 16
const DATA = new Uint8Array(4096).fill(7)

const { Cluster }: typeof import('../../../cluster/mod.ts') = await import(new URL('../../../dist/cluster.js', import.meta.url).href)
await using cluster = await Cluster.start({ mode: 'processes', mons: 3, osds: 3, dashboard: true })
await using rados = await cluster.connect()
await rados.createPool('bench', { pgNum: 32 })
const pool = await rados.openPool('bench')
await using browser = await launchBrowser()
const { page, problems, show } = await visit(browser, cluster.dashboard)
const devtools = await page.context().newCDPSession(page)

/** 4 KiB writes a second. */
async function write(forMs: number, writers: number, restMs = 0): Promise<number> {
  const began = performance.now()
  let count = 0
  const writer = async (): Promise<void> => {
    while (performance.now() - began < forMs) {
      await pool.writeFull(`object-${count++ % OBJECTS}`, DATA)
      if (restMs > 0) await sleep(restMs)
    }
  }
  await Promise.all(Array.from({ length: writers }, writer))
  return (1000 * count) / (performance.now() - began)
}

async function withFault(round: number, during: () => Promise<unknown>): Promise<void> {
  const daemon = ['osd.0', 'osd.1', 'mon.a', 'osd.2'][round % 4] as string
  const freezes = round % 3 === 2
  await (freezes ? cluster.pause(daemon) : cluster.kill(daemon))
  await during()
  await (freezes ? cluster.resume(daemon) : cluster.start(daemon))
}

async function leaveOpen(): Promise<void> {
  const server = daemonState(cluster.dir, DASHBOARD).pid as number
  await show(given.view)
  await devtools.send('Performance.enable')
  const began = performance.now()
  let last = { atMs: began, page: 0, server: cpuOf(server).self }
  const print = (cells: readonly (string | number)[]): void => console.log(cells.map((cell) => String(cell).padStart(15)).join(''))
  async function report(): Promise<void> {
    await devtools.send('HeapProfiler.collectGarbage')
    const { metrics } = await devtools.send('Performance.getMetrics')
    const metric = (wanted: string): number => metrics.find(({ name }) => name === wanted)?.value ?? Number.NaN
    const now = { atMs: performance.now(), page: metric('TaskDuration'), server: cpuOf(server).self }
    const busy = (who: 'page' | 'server'): string => ((100_000 * (now[who] - last[who])) / (now.atMs - last.atMs)).toFixed(1)
    const [minute, heap] = [((now.atMs - began) / 60_000).toFixed(1), (metric('JSHeapUsedSize') / 2 ** 20).toFixed(2)]
    const health = await page.evaluate<string>("document.querySelector('.live-status')?.textContent.trim()")
    print([minute, heap, metric('Nodes'), busy('page'), residentMiB([server]).toFixed(0), busy('server'), health])
    last = now
  }
  print(['minute', 'page heap MiB', 'DOM nodes', 'page busy %', 'server RSS MiB', 'server CPU %', 'page says'])
  const stepMs = 60_000 * Math.min(every, minutes)
  for (let round = 0; round * every < minutes; round++) {
    await write(stepMs / 4, 1, 50)
    await withFault(round, () => write(stepMs / 10, 1, 50))
    await write(began + (round + 1) * stepMs - performance.now(), 1, 50)
    await report()
  }
}

/** With an empty cache, until the overview has its charts. @returns milliseconds. */
async function load(): Promise<number> {
  await page.goto('about:blank')
  await devtools.send('Network.clearBrowserCache')
  await page.goto(cluster.dashboard.url, { waitUntil: 'commit' })
  return page.evaluate<number>(`new Promise((resolve, reject) => {
    const look = () => (document.querySelector('.charts-plot canvas') ? resolve(performance.now()) : requestAnimationFrame(look))
    setTimeout(reject, 60000, new Error('the overview was not drawn'))
    look()
  })`)
}

async function cost(): Promise<void> {
  const [loads, ratios]: [number[], number[]] = [[], []]
  await write(seconds * 1000, WRITERS)
  for (let round = 0; round < rounds; round++) {
    const rates = { open: 0, closed: 0 }
    for (const state of round % 2 ? (['open', 'closed'] as const) : (['closed', 'open'] as const)) {
      if (state === 'open') loads.push(await load())
      else await page.goto('about:blank')
      await sleep(1000)
      rates[state] = await write(seconds * 1000, WRITERS)
    }
    ratios.push(rates.open / rates.closed)
    console.log(`writes/s: ${rates.open.toFixed(0)} with the page open, ${rates.closed.toFixed(0)} closed`)
  }
  const spread = (of: number[], digits: number): string =>
    `median ${median(of).toFixed(digits)} (${Math.min(...of).toFixed(digits)} to ${Math.max(...of).toFixed(digits)})`
  console.log(`open / closed: ${spread(ratios, 3)}\nms to load the overview: ${spread(loads, 0)}`)
}

await (given.cost ? cost() : leaveOpen())
for (const problem of problems) console.error(problem)
if (problems.length > 0) process.exitCode = 1
