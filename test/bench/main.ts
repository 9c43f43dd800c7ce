// `npm run bench` measures Sepiola's performance table, and compares it with Ceph or SeaweedFS if one is given. See `--help`.
import { writeFileSync } from 'node:fs'
import { attachCeph, type CephOptions } from './ceph-side.ts'
import { cephfsWorks } from './cephfs.ts'
import { ecWork } from './ec.ts'
import { record } from './history.ts'
import { memoryWork } from './memory.ts'
import { nbdWork } from './nbd.ts'
import { HELP, readOptions } from './options.ts'
import { radosWorks, stockWorks } from './rados.ts'
import { rbdWork } from './rbd.ts'
import { recoveryWork } from './recovery.ts'
import { type Line, lineOf, markdown, outcomeOf, table, targetText, told } from './report.ts'
import { returningWork } from './returning-osd.ts'
import { type Figures, Rounds } from './rounds.ts'
import { s3Works } from './s3.ts'
import { startSeaweed } from './seaweed-side.ts'
import { startSepiola, stopClusters } from './sepiola-side.ts'
import { byCephPrograms, type Server, type Side } from './side.ts'
import { stallWork } from './stall.ts'
import { startWork } from './start.ts'
import { warmGateway, warmMetadataServer, warmOsds } from './warm-up.ts'
import type { Work, WorkOptions } from './work.ts'

const osdWorks = [...radosWorks, rbdWork, ...cephfsWorks]
/** These need a cluster that is new, or break it: a peer sleeps through them. */
const ownWorks = [nbdWork, startWork, memoryWork, stallWork, recoveryWork, returningWork, ecWork]

const options = readOptions()
const load: WorkOptions = { seconds: options.seconds, keepSmall: options.keepSmall, wanted: (row) => options.wanted.has(row) }
const warmUp: WorkOptions = { ...load, seconds: options.warmUpSeconds }
const note = (text: string): void => void process.stderr.write(`${(performance.now() / 1000).toFixed(0).padStart(4)} s  ${text}\n`)
const isWanted = ({ rows }: Work): boolean => rows.some(load.wanted)
/** What has to be ended, however the run ends. */
const running: Server[] = []
/** Printed under the table. */
const remarks: string[] = []

async function besideCeph(peer: CephOptions | undefined): Promise<Figures> {
  const ceph = peer && (await attachCeph(peer))
  if (ceph) running.push(ceph)
  await ceph?.pause()
  const sepiola = await startSepiola()
  running.push(sepiola)
  const rounds = new Rounds<Side>(ceph ? [sepiola, ceph] : [sepiola], { ...load, rounds: options.rounds, note })
  if (warmUp.seconds > 0 && [...osdWorks, ...s3Works, ...stockWorks].some(isWanted)) {
    await rounds.onEach('warms up', async (side) => {
      const [own, stock] = [osdWorks.some(isWanted), stockWorks.some(isWanted)]
      await warmGateway(side, warmUp)
      await warmMetadataServer(side, warmUp)
      if (own) await warmOsds(side, warmUp)
      // Ceph's programs reach our OSDs through code of their own, which is all that is still cold after ours.
      if (stock && !(own && side === ceph)) await warmOsds(byCephPrograms(side), { ...warmUp, seconds: warmUp.seconds / (own ? 2 : 1) })
    })
  }
  await rounds.measure([...osdWorks, ...s3Works, ...stockWorks].filter(isWanted))
  await rounds.measure(ownWorks.filter(isWanted), [sepiola])
  return rounds.figures
}

/** Like for like: one server with one copy on each side. */
async function besideSeaweed(program: string): Promise<Figures> {
  const seaweed = await startSeaweed(program)
  running.push(seaweed)
  const sepiola = await startSepiola('--mons', '1', '--osds', '1', '--size', '1', '--mds', '0')
  running.push(sepiola)
  remarks.push('One copy on each side. Sepiola syncs data and name before it acknowledges a PUT.', await seaweed.ready())
  const rounds = new Rounds<Server>([sepiola, seaweed], { ...load, rounds: options.rounds, note })
  if (warmUp.seconds > 0) await rounds.onEach('warms up', (side) => warmGateway(side, warmUp))
  await rounds.measure(s3Works.filter(isWanted))
  return rounds.figures
}

async function end(): Promise<void> {
  for (const side of running.splice(0)) await side.end().catch((error) => note(`${side.name}: ${error}`))
  await stopClusters()
}

async function measure(): Promise<Line[]> {
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => void end().finally(() => process.exit(130)))
  const { peer } = options
  const figures = await (peer?.name === 'seaweedfs' ? besideSeaweed(peer.program) : besideCeph(peer)).finally(end)
  return options.rows.flatMap((row) => {
    const { sepiola = [], peer = [] } = figures.get(row.name) ?? {}
    if (sepiola.length === 0) return []
    const given = options.told[row.name] ?? row.given
    return [lineOf(row, outcomeOf(sepiola), peer.length > 0 ? outcomeOf(peer) : given === undefined ? undefined : told(given))]
  })
}

if (options.show === 'help') process.stdout.write(HELP)
else if (options.show === 'list')
  process.stdout.write(markdown([['scenario', 'what', 'target'], ...options.rows.map((row) => [row.name, row.what, targetText(row)])]))
else {
  const lines = await measure()
  const json = (): string => `${JSON.stringify(lines, undefined, 2)}\n`
  process.stdout.write(options.json === '-' ? json() : table(lines, options.peer?.name === 'seaweedfs' ? 'SeaweedFS' : 'Ceph'))
  if (remarks.length > 0) (options.json === '-' ? process.stderr : process.stdout).write(`\n${remarks.join('\n')}\n`)
  if (options.json !== undefined && options.json !== '-') writeFileSync(options.json, json())
  if (options.record) await record(lines, options)
  process.exitCode = [...options.wanted].every((name) => lines.some(({ row }) => row.name === name)) ? 0 : 1
}
