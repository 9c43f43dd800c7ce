// `npm run bench -- restart [OBJECTS [ROUNDS [FOLDER]]]` measures the start of a server that holds many objects, beside the previous release in the
// same run. That release fills one data directory, and each side gets a copy. A FOLDER keeps the filled directory for later runs.
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { isTableIntact } from '../../src/env/node/leveldb/table.ts'
import { Rados } from '../../src/librados/mod.ts'
import { forRange } from '../endurance/capacity/server.ts'
import type { S3Keys } from '../support/program.ts'
import { ROOT_KEY, type RunningServer, runServerOf } from '../support/server.ts'
import { cpuOf } from './cpu.ts'
import { type Build, checkoutBuild, releaseBuild } from './sides/builds.ts'
import { prepareLoad, putProbe } from './works/s3-requests.ts'

const OBJECTS = Number(process.argv[2] ?? 1_000_000)
const ROUNDS = Number(process.argv[3] ?? 3)
const BYTES = 1000
/** Only these objects are written through S3, which would take several times as long as librados for the rest. */
const S3_OBJECTS = Math.min(OBJECTS, 20_000)
/** With a random attribute of this size, an object takes as much space in the tables as an S3 object and its index entry. */
const ATTRIBUTE_BYTES = 200
/** A kill follows so many uploads immediately, so the next start has a log to replay. */
const UPLOADS_BEFORE_KILL = 500

interface Cost {
  readonly cpu: number
  readonly elapsed: number
}

const s3Of = ({ API }: RunningServer): S3Keys => ({ ...ROOT_KEY, endpoint: API, region: 'us-east-1' })
const upload = async (server: RunningServer, prefix: string, keys: number): Promise<unknown> =>
  (await prepareLoad(s3Of(server), 'put', { prefix, keys, bytes: BYTES }, 0))()

async function fill({ program }: Build, dir: string): Promise<void> {
  await using server = await runServerOf(program, dir, {})
  await putProbe(s3Of(server))
  await upload(server, 'filled/', S3_OBJECTS)
  await using rados = await Rados.connect({ dir })
  await rados.createPool('filled')
  const pool = await rados.openPool('filled')
  const data = randomBytes(BYTES)
  await forRange(S3_OBJECTS, OBJECTS, 256, (n) =>
    pool.operate(`object-${n}`, (op) => op.writeFull(data).setXattr('head', randomBytes(ATTRIBUTE_BYTES))),
  )
}

/** Starts a server, and measures it until it has stored an object. */
async function start({ program }: Build, dir: string, costs: Cost[]): Promise<RunningServer> {
  const began = performance.now()
  const server = await runServerOf(program, dir, {})
  await putProbe(s3Of(server)).catch(async (error) => {
    await server.stop('SIGKILL')
    throw error
  })
  costs.push({ cpu: cpuOf(server.pid).self, elapsed: (performance.now() - began) / 1000 })
  return server
}

/** Reads the tables of a stopped server, and verifies their checksums. */
function passOverTables(dir: string): Cost & { readonly bytes: number } {
  const db = join(dir, '.sepiola/osd.0/db')
  const before = { cpu: cpuOf('self').self, ms: performance.now() }
  let bytes = 0
  for (const name of readdirSync(db).filter((file) => file.endsWith('.ldb'))) {
    const table = readFileSync(join(db, name))
    // A stop can interrupt a compaction, whose last table is then incomplete.
    if (isTableIntact(table)) bytes += table.length
  }
  return { cpu: cpuOf('self').self - before.cpu, elapsed: (performance.now() - before.ms) / 1000, bytes }
}

function median(costs: readonly Cost[], key: keyof Cost): number {
  return costs.map((cost) => cost[key]).sort((a, b) => a - b)[costs.length >> 1] as number
}

const CASES = ['first start of a copy', 'after an orderly stop', 'after a kill', 'without objects'] as const
const folder = mkdtempSync(join(tmpdir(), 'sepiola-bench-'))
try {
  const previous = await releaseBuild()
  const filled = resolve(process.argv[4] ?? join(folder, 'filled'))
  if (!existsSync(filled)) await fill(previous, filled)
  const sides = [previous, checkoutBuild()].map((build) => ({
    build,
    dir: join(folder, build.name),
    costs: Object.fromEntries(CASES.map((name) => [name, [] as Cost[]])) as Record<(typeof CASES)[number], Cost[]>,
  }))
  for (const { build, dir, costs } of sides) {
    execFileSync('cp', ['-a', filled, dir])
    // Otherwise the server's first sync would write the whole copy.
    execFileSync('sync', [join(dir, '.sepiola/osd.0/block')])
    await (await start(build, `${dir}-empty`, [])).stop()
    await (await start(build, dir, costs['first start of a copy'])).stop()
  }
  for (let round = 0; round < ROUNDS; round++) {
    for (const { build, dir, costs } of sides) {
      const server = await start(build, dir, costs['after an orderly stop'])
      await upload(server, `round-${round}/`, UPLOADS_BEFORE_KILL).finally(() => server.stop('SIGKILL'))
      await (await start(build, dir, costs['after a kill'])).stop()
      await (await start(build, `${dir}-empty`, costs['without objects'])).stop()
    }
  }
  process.stdout.write(`${OBJECTS} objects; seconds of the previous release, of this checkout, and their ratio\n`)
  for (const name of CASES) {
    const figures = (['cpu', 'elapsed'] as const).map((key) => {
      const [before, now] = sides.map(({ costs }) => median(costs[name], key)) as [number, number]
      return `${key} ${before.toFixed(2)}, ${now.toFixed(2)}, ${(now / before).toFixed(2)}`
    })
    process.stdout.write(`${name}: ${figures.join('; ')}\n`)
  }
  const passes = Array.from({ length: 3 }, () => passOverTables(filled))
  const size = `${Math.round((passes[0]?.bytes ?? 0) / 2 ** 20)} MiB`
  process.stdout.write(
    `one pass over the tables (${size}): cpu ${median(passes, 'cpu').toFixed(2)}; elapsed ${median(passes, 'elapsed').toFixed(2)}\n`,
  )
} finally {
  rmSync(folder, { recursive: true })
}
