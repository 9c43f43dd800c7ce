// `npm run bench -- scale` measures how a cluster scales from 10 to 10,000 OSDs, with the production code in simulation.
import { once } from 'node:events'
import { pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'
import { Worker } from 'node:worker_threads'
import { pb } from '../../../proto/mod.ts'
import { countBuffers } from '../../../src/env/node/mod.ts'
import { ScaleCluster } from './cluster.ts'
import type { FollowerFigures } from './followers.ts'
import { type MonitorFigures, measureMonitor } from './monitor.ts'
import { scaleTable, tooFast, tooLong } from './report.ts'
import { runScenario, type ScenarioFigures } from './scenario.ts'

const HELP = `npm run bench -- scale [options]

Simulates clusters of increasing size, including three monitors, a monitor session for every OSD and client, and all PGs of an OSD that is killed.
Prints the costs at each size, and how much they grow when the cluster doubles. Exits with code 1 if a cost on a client's path grows faster than
the logarithm of the number of OSDs, or if a turn of a monitor in the running cluster takes more than 100 ms.
Progress is written to standard error.

  --osds N,N...   the cluster sizes, from 10 to 10000 (default: 10,100,1000,10000)
  --seed N        the same seed gives the same figures, except for CPU time and memory (default: 1)
  --json          print JSON instead of the table

Waiting times are simulated: they include network and disk delays, but no CPU work. CPU times are the best of several rounds on this machine,
except for the monitors' turns, of which the longest is shown.
`
const [SIZE_MIN, SIZE_MAX] = [10, 10_000]

export interface ScaleFigures extends FollowerFigures, MonitorFigures, ScenarioFigures {
  readonly osds: number
  readonly pgs: number
  readonly fullBytes: number
  readonly incrementalBytes: number
}

export async function measure(osds: number, seed: number): Promise<ScaleFigures> {
  const clients = Math.ceil(osds / 10)
  const cluster = new ScaleCluster(osds, seed)
  const scenario = await runScenario(cluster, clients)
  const { map } = cluster
  const bytes = map.encode()
  const incremental = { fsid: map.fsid, epoch: map.epoch + 1, newOsds: [{ ...map.osds.at(-1), up: false }] }
  return {
    osds,
    pgs: [...map.pools.values()].reduce((sum, { pgNum }) => sum + pgNum, 0),
    fullBytes: bytes.length,
    incrementalBytes: pb.OsdMapIncremental.encode(incremental).length,
    ...scenario,
    ...measureMonitor(cluster),
    ...(await followersOf(bytes)),
  }
}

async function followersOf(map: Uint8Array): Promise<FollowerFigures> {
  const [figures] = await once(new Worker(new URL('./thread.ts', import.meta.url), { workerData: map }), 'message')
  return figures as FollowerFigures
}

interface ScaleOptions {
  readonly sizes: readonly number[]
  readonly seed: number
  readonly json: boolean
}
function refuse(text: string): never {
  process.stderr.write(`${text}\n`)
  process.exit(2)
}
function parse() {
  try {
    return parseArgs({
      options: {
        help: { type: 'boolean', short: 'h', default: false },
        osds: { type: 'string', default: '10,100,1000,10000' },
        seed: { type: 'string', default: '1' },
        json: { type: 'boolean', default: false },
      },
    }).values
  } catch (error) {
    return refuse(`${(error as Error).message}\n\n${HELP}`)
  }
}
function wanted(): ScaleOptions | undefined {
  const { help, osds, seed, json } = parse()
  if (help) return undefined
  const whole = (text: string): number => (/^\d{1,9}$/.test(text) ? Number(text) : Number.NaN)
  const sizes = [...new Set(osds.split(',').map(whole))].sort((a, b) => a - b)
  if (!sizes.every((size) => size >= SIZE_MIN && size <= SIZE_MAX))
    refuse(`--osds takes whole numbers from ${SIZE_MIN} to ${SIZE_MAX}, with commas between, not '${osds}'`)
  if (Number.isNaN(whole(seed))) refuse(`--seed takes a whole number, not '${seed}'`)
  return { sizes, seed: Number(seed), json }
}

async function main(): Promise<number> {
  const options = wanted()
  if (!options) {
    console.log(HELP)
    return 0
  }
  // As in every daemon. Otherwise V8 marks the heap for milliseconds at each allocation of a buffer while a collection is in progress.
  countBuffers()
  const all: ScaleFigures[] = []
  for (const size of options.sizes) {
    const began = performance.now()
    all.push(await measure(size, options.seed))
    const rss = Math.round(process.memoryUsage().rss / 2 ** 20)
    console.error(`${size} OSDs: ${((performance.now() - began) / 1000).toFixed(1)} s, ${rss} MiB`)
  }
  console.log(
    options.json
      ? JSON.stringify({ seed: options.seed, sizes: all, tooFast: tooFast(all), tooLong: tooLong(all) }, undefined, 2)
      : scaleTable(all),
  )
  return tooFast(all).length + tooLong(all).length > 0 ? 1 : 0
}

// What is left of the simulated daemons would take a while to end.
if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) process.exit(await main())
