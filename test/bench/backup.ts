// `npm run bench -- backup [--objects N --large SIZE --rounds N --factor N]` times backups, restores and migrations beside the previous
// release in the same run. Each release works on clusters of its own, and they take turns. It then measures peak memory at N and at N times
// the factor objects.
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { forEachLimit, parseSize, range } from '../../src/base/mod.ts'
import { createNodeEnv } from '../../src/env/node/mod.ts'
import { S3Client } from '../../src/s3/client/mod.ts'
import { useReservedPorts } from '../support/ports.ts'
import { previousRelease } from '../support/previous-release.ts'
import { type Commands, exited, program, run, spawn, UpCluster } from '../support/program.ts'

const option = (value: string) => ({ type: 'string', default: value }) as const
const { values } = parseArgs({ options: { objects: option('10000'), large: option('512M'), rounds: option('3'), factor: option('10') } })
const [objects, rounds, factor] = [Number(values.objects), Number(values.rounds), Number(values.factor)]
const [SMALL_BYTES, LARGE_BYTES] = [4096, 32 << 20]
const STEPS = ['first backup', 'next backup', 'restore', 'migration from S3', 'migration of a cluster'] as const
type Costs = Record<(typeof STEPS)[number], { seconds: number; peakMiB: number }>

function startCluster(path: string): Promise<UpCluster> {
  const commands: Commands = (args) => run(process.execPath, [path, ...args])
  return UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '0'], commands, commands)
}

async function fill({ s3 }: UpCluster, from: number, to: number): Promise<void> {
  const client = new S3Client(createNodeEnv(), { url: s3.endpoint, accessKey: s3.accessKeyId, secretKey: s3.secretAccessKey })
  const put = (key: string, bytes: number) => client.send({ method: 'PUT', bucket: 'data', key, body: randomBytes(bytes) })
  if (from === 0) await client.send({ method: 'PUT', bucket: 'data' })
  if (from === 0) for (const n of range(0, parseSize('--large', values.large, 'B') / LARGE_BYTES)) await put(`large/${n}`, LARGE_BYTES)
  await forEachLimit(range(from, to), 32, (n) => put(`small/${n}`, SMALL_BYTES))
  client.close()
}

async function measure(path: string, { s3 }: UpCluster, args: readonly string[]): Promise<Costs['restore']> {
  const keys = { AWS_ACCESS_KEY_ID: s3.accessKeyId, AWS_SECRET_ACCESS_KEY: s3.secretAccessKey }
  const startedMs = performance.now()
  const child = spawn(process.execPath, [path, ...args], { env: { ...keys, SEPIOLA_BACKUP_PASSPHRASE: 'benchmark' }, stdio: 'ignore' })
  let peakMiB = 0
  const note = (status: string): number => (peakMiB = Math.max(peakMiB, Number(/VmHWM:\s+(\d+)/.exec(status)?.[1] ?? 0) / 1024))
  const watch = setInterval(() => readFile(`/proc/${child.pid}/status`, 'utf8').then(note, () => {}), 50)
  const code = await exited(child)
  clearInterval(watch)
  if (code !== 0) throw new Error(`'${args.join(' ')}' exited with ${code}`)
  return { seconds: (performance.now() - startedMs) / 1000, peakMiB }
}

async function round(path: string, source: UpCluster): Promise<Costs> {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-bench-'))
  async function intoNewCluster(argsFor: (dir: string) => string[]): Promise<Costs['restore']> {
    const target = await startCluster(path)
    return measure(path, source, argsFor(target.dir)).finally(() => target.stop())
  }
  try {
    return {
      'first backup': await measure(path, source, ['backup', 'create', folder, '--dir', source.dir]),
      'next backup': await measure(path, source, ['backup', 'create', folder, '--dir', source.dir]),
      restore: await intoNewCluster((dir) => ['backup', 'restore', folder, '--dir', dir]),
      'migration from S3': await intoNewCluster((dir) => ['migrate', `${source.s3.endpoint}/data`, 's3://', '--dir', dir]),
      'migration of a cluster': await intoNewCluster((dir) => ['migrate', source.dir, dir]),
    }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

const median = (numbers: number[]): number => numbers.sort((a, b) => a - b)[numbers.length >> 1] as number
const row = (...cells: string[]): void => console.log(cells.map((cell, n) => (n === 0 ? cell.padEnd(24) : cell.padStart(20))).join(''))

await useReservedPorts()
const previous = await previousRelease()
if (previous.whyNot) throw new Error(previous.whyNot)
const sides: { path: string; source: UpCluster; costs: Costs[] }[] = []
try {
  for (const path of [program, join(previous.folder, 'dist/sepiola.js')]) sides.push({ path, source: await startCluster(path), costs: [] })
  const [now, before] = sides as [(typeof sides)[0], (typeof sides)[0]]
  for (const { source } of sides) await fill(source, 0, objects)
  for (const n of range(0, rounds))
    for (const side of n % 2 ? sides : sides.toReversed()) side.costs.push(await round(side.path, side.source))
  row('', 'seconds', 'ratio to previous', 'range of the ratio')
  for (const step of STEPS) {
    const ratios = now.costs.map((costs, n) => costs[step].seconds / (before.costs[n] as Costs)[step].seconds)
    const spread = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`
    row(step, median(now.costs.map((costs) => costs[step].seconds)).toFixed(1), median(ratios).toFixed(2), spread)
  }
  if (factor > 1) {
    await fill(now.source, objects, objects * factor)
    const many = await round(now.path, now.source)
    row('peak memory (MiB)', `${objects} objects`, `${objects * factor} objects`)
    for (const step of STEPS) row(step, median(now.costs.map((costs) => costs[step].peakMiB)).toFixed(0), many[step].peakMiB.toFixed(0))
  }
} finally {
  for (const { source } of sides) await source.stop()
}
