// `npm run bench:protection [-- ROUNDS]` measures what the protection against bad sectors costs a server, beside the previous release in
// the same run. Small objects are the worst case, because they have the most metadata for their size.
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { previousRelease } from '../support/previous-release.ts'
import { program } from '../support/program.ts'
import { cpuOf, quietMachine, sleep } from './cpu.ts'
import { SingleServer } from './sides/single-server.ts'
import { prepareLoad } from './works/s3-requests.ts'

const ROUNDS = Number(process.argv[2] ?? 9)
const [WARM_UP_KEYS, KEYS, BYTES] = [20_000, 80_000, 4096]
/** A store has finished its compactions and moved its recovery point by then. */
const REST_MS = 5000

const previous = await previousRelease()
if (previous.whyNot) throw new Error(previous.whyNot)
const programs = { previous: join(previous.folder, 'dist/sepiola.js'), current: program }

const ROWS = ['PUTs per second', 'CPU per PUT (µs)', 'disk after the load (MiB)', 'disk at rest (MiB)'] as const

async function measure(path: string): Promise<number[]> {
  const server = await SingleServer.start('sepiola', (own) => {
    const keys = { MINIO_ROOT_USER: own.s3.accessKeyId, MINIO_ROOT_PASSWORD: own.s3.secretAccessKey }
    own.spawn(process.execPath, [path, 'server', 'data', '--address', own.address], keys)
  })
  // A compaction may remove a file while du runs. du counts a file with two names once.
  const diskMiB = (): number =>
    Number.parseInt(execFileSync('sh', ['-c', 'du -sk data 2>/dev/null; true'], { cwd: server.dir, encoding: 'utf8' }), 10) / 1024
  try {
    await (await prepareLoad(server.s3, 'put', { prefix: 'a', keys: WARM_UP_KEYS, bytes: BYTES }, 0))()
    const load = await prepareLoad(server.s3, 'put', { prefix: 'b', keys: KEYS, bytes: BYTES }, 0)
    await quietMachine()
    const cpuBefore = cpuOf(server.pid).self
    const { ops, seconds } = await load()
    const loadedMiB = diskMiB()
    await sleep(REST_MS)
    return [ops / seconds, ((cpuOf(server.pid).self - cpuBefore) * 1e6) / ops, loadedMiB, diskMiB()]
  } finally {
    await server.end()
  }
}

const median = (values: number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] as number

const results = { previous: [] as number[][], current: [] as number[][] }
for (let round = 0; round < ROUNDS; round++) {
  const order = round % 2 === 0 ? (['previous', 'current'] as const) : (['current', 'previous'] as const)
  for (const side of order) results[side].push(await measure(programs[side]))
}
for (const [row, name] of ROWS.entries()) {
  const [before, now] = [results.previous, results.current].map((rounds) => rounds.map((figures) => figures[row] as number)) as [
    number[],
    number[],
  ]
  const ratios = now.map((value, round) => value / (before[round] as number))
  const range = `${Math.min(...ratios).toFixed(3)} to ${Math.max(...ratios).toFixed(3)}`
  console.log(
    `${name}: previous ${median(before).toFixed(0)}, current ${median(now).toFixed(0)}, ratio ${median(ratios).toFixed(3)} (${range})`,
  )
}
