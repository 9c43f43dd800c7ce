// One trial of the sweep: damages a copy of the filled folder, and checks the guarantee of docs/operations/damaged-disk.md.
import { closeSync, openSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { inflict } from './inflict.ts'
import { BLOCK_BYTES, isBlockFile, SECTOR_BYTES, touchesLog } from './kinds.ts'
import { nameOf, ownersOf, readBack, type StoredObject } from './objects.ts'
import { isBeyondGuarantee, type Trial } from './plan.ts'
import { countMissing, judgeRepair, type Repair, runRepair } from './repair.ts'
import { RELIST, type Server } from './server.ts'
import type { Subject } from './subject.ts'
import { watchFolder } from './unchanged.ts'

export interface Outcome {
  readonly problems: string[]
  readonly lost: number
  /** Whether `fsck --repair` was needed. */
  readonly neededRepair?: boolean
}

/** The monitors learn of damage with the OSD's next report. */
const REPORT_POLLS = 40
const lastLine = (text: string): string => text.trim().split('\n').at(-1)?.slice(0, 400) ?? ''

export async function runTrial(subject: Subject, trial: Trial): Promise<Outcome> {
  const { server } = subject
  const path = join(server.dir, trial.file)
  const mayBeLost = objectsAtRisk(subject, trial)
  // While the file is open, no new file gets its inode.
  const held = openSync(path, 'r')
  try {
    inflict(subject, trial)
    if (isBeyondGuarantee(trial)) return await checkWorseDamage(subject, trial, mayBeLost)
    const outcome = await checkRun(subject, trial, mayBeLost)
    if (trial.isLeased && server.isRunning && (await server.hasLentNo('leased_bytes'))) outcome.problems.push('no read used a lease')
    return outcome
  } finally {
    await server.stop('SIGKILL')
    server.env = {}
    closeSync(held)
  }
}

/** Returns the numbers of the objects that a trial may cost. */
function objectsAtRisk({ server, objects }: Subject, { file, how, offset, length }: Trial): Set<number> {
  // Nothing here knows which records a part of a KV store held.
  if (how === 'unprotected' || how === 'replaced' || (how === 'truncated' && file.endsWith('.ldb'))) return new Set(objects.keys())
  if (!isBlockFile(file)) return new Set()
  const bytes = readFileSync(join(server.dir, file))
  const end = how === 'truncated' || how === 'deleted' ? bytes.length : offset + length
  const owners = new Set<number>()
  // The write-ahead log holds data too, but the filled server has been idle long enough to have it all in its own blocks.
  for (let block = offset - (offset % BLOCK_BYTES); block < end; block += BLOCK_BYTES)
    if (!touchesLog(block, BLOCK_BYTES)) for (const owner of ownersOf(bytes.subarray(block, block + BLOCK_BYTES))) owners.add(owner)
  return owners
}

const lostBeyond = ({ objects }: Subject, lost: readonly number[], allowed: ReadonlySet<number>, by: string): string[] => {
  const names = lost.filter((number) => !allowed.has(number)).map((number) => nameOf(objects[number] as StoredObject))
  return names.length > 0 ? [`${by} lost ${names.length} objects whose data survives, such as ${names[0]}`] : []
}

/** Repeats a look until its result passes the test, or until the OSD must have sent a report. @returns the last result. */
async function afterReport<T>(look: () => Promise<T>, test: (found: T) => boolean): Promise<T> {
  let found = await look()
  for (let polls = 0; polls < REPORT_POLLS && !test(found); polls++) {
    await sleep(250)
    found = await look()
  }
  return found
}
const healthOf = async (server: Server): Promise<string> => (await server.command('health')).stdout
const isError = (health: string): boolean => health.startsWith('HEALTH_ERR')

/** Starts the server. @returns undefined if it runs, and otherwise what the failed start has changed. */
async function failureOfStart(server: Server, { file }: Trial, mayNeedRelisting: boolean): Promise<string[] | undefined> {
  const changesBy = watchFolder(server.dir, file)
  return (await server.start({ mayNeedRelisting })) ? undefined : changesBy('start')
}

/** Rebuilds the listings if the server asks for that. */
async function relistIfAsked(server: Server): Promise<void> {
  const advice = (await server.command('bucket', 'list')).stderr + (await server.s3('GET', '/')).body
  if (advice.includes(RELIST)) await server.command(...RELIST.split(' '))
}

/** The server must start unaided, lose only the objects with data in the run, and name them. */
async function checkRun(subject: Subject, trial: Trial, owners: ReadonlySet<number>): Promise<Outcome> {
  const { server, objects, ending } = subject
  // The exception of the guarantee: after a crash, a server cannot know that its damaged log held no further writes, and may say so.
  const mayDoubt = ending === 'killed' && isBlockFile(trial.file) && touchesLog(trial.offset, trial.length)
  const changes = await failureOfStart(server, trial, mayDoubt)
  if (changes) return { problems: [`the server does not start: ${lastLine(server.errors)}`, ...changes], lost: objects.length }
  if (mayDoubt) await relistIfAsked(server)
  const { lost, wrongBytes, wrongListings } = await readBack(server, objects)
  const problems = [...wrongBytes, ...wrongListings, ...lostBeyond(subject, lost, owners, 'the server')]
  const expected = lost.map((number) => nameOf(objects[number] as StoredObject)).sort()
  const listed = await afterReport(
    () => listDamage(server),
    (found) => !Array.isArray(found) || found.length >= expected.length,
  )
  if (String(listed) !== String(expected)) problems.push(`the list is [${listed}] for [${expected}]`)
  if (lost.length > 0 && !isError(await healthOf(server))) problems.push('the health is not HEALTH_ERR')
  if ((await server.s3('PUT', '/plain/afterwards', 'new')).status !== 200) problems.push(`a PUT fails: ${lastLine(server.errors)}`)
  return { problems, lost: lost.length }
}

/** @returns the names of the damaged objects, or the command's error. */
async function listDamage(server: Server): Promise<string[] | string> {
  const { stdout, stderr } = await server.command('damage', 'ls', '--format', 'json')
  if (!stdout.startsWith('{')) return lastLine(stderr)
  const { damage } = JSON.parse(stdout) as { damage: { name: string; bucket?: string; key?: string; version_id?: string }[] }
  return damage.map(({ name, bucket, key, version_id }) => (bucket && key ? nameOf({ bucket, key, versionId: version_id }) : name)).sort()
}

/** Each of `salvage` and `fsck --repair` must recover every object that survives, and no loss may be silent. */
async function checkWorseDamage(subject: Subject, trial: Trial, mayBeLost: ReadonlySet<number>): Promise<Outcome> {
  const { server, objects } = subject
  const salvaged = await salvage(subject)
  const problems = [...salvaged.problems, ...lostBeyond(subject, salvaged.lost, mayBeLost, 'salvage')]
  const changes = await failureOfStart(server, trial, true)
  const neededRepair = changes !== undefined
  let repair: Repair | undefined
  if (neededRepair) {
    problems.push(...changes)
    if (!server.errors.includes('--repair')) problems.push(`the start fails without naming the repair: ${lastLine(server.errors)}`)
    const changesBy = watchFolder(server.dir, trial.file)
    const ran = await runRepair(server)
    const changesOfRepair = changesBy('repair')
    repair = { ...ran, missing: await countMissing(subject) }
    if (!(await server.start({ mayNeedRelisting: true }))) {
      // No repair can join the halves of two stores. It must say so, and leave both as they are.
      if (trial.how !== 'replaced' || repair.code !== 1)
        problems.push(`the server does not start after the repair: ${lastLine(server.errors)}; the repair said: ${lastLine(repair.said)}`)
      return { problems: [...problems, ...changesOfRepair], lost: objects.length, neededRepair }
    }
  }
  // The length of the block file shows the loss, so the health must not wait for a client's read.
  const isShort = isBlockFile(trial.file) && trial.how === 'truncated' && mayBeLost.size > 0
  if (isShort && !isError(await afterReport(() => healthOf(server), isError)))
    problems.push('the block file is too short, but the health is not HEALTH_ERR before the first read')
  if (repair && repair.code !== 0) await server.command(...RELIST.split(' '))
  else await relistIfAsked(server)
  const listed = await server.s3('GET', '/')
  if (listed.status !== 200) problems.push(`the buckets cannot be listed after the repair: ${listed.status} ${listed.body}`)
  const { lost, wrongBytes } = await readBack(server, objects)
  problems.push(...wrongBytes, ...lostBeyond(subject, lost, mayBeLost, 'the server'), ...(repair ? judgeRepair(repair, lost.length) : []))
  if (lost.length > 0 && (await healthOf(server)).startsWith('HEALTH_OK')) problems.push('the health is HEALTH_OK')
  const isWritable =
    (await server.s3('PUT', '/afterwards')).status === 200 && (await server.s3('PUT', '/afterwards/new', 'new')).status === 200
  if (!isWritable) problems.push(`a PUT fails: ${lastLine(server.errors)}`)
  return { problems, lost: lost.length, neededRepair }
}

async function salvage({ server, objects }: Subject): Promise<{ problems: string[]; lost: number[] }> {
  const out = `${server.dir}-salvaged`
  const { code, stderr } = await server.command('salvage', server.dir, out)
  const [problems, found] = [[] as string[], new Set<number>()]
  const entries = statSync(out, { throwIfNoEntry: false }) ? readdirSync(out, { recursive: true, withFileTypes: true }) : []
  for (const entry of entries.filter((one) => one.isFile())) {
    const bytes = readFileSync(join(entry.parentPath, entry.name))
    const [owner] = ownersOf(bytes.subarray(0, SECTOR_BYTES))
    if (owner === undefined) continue
    if (objects[owner]?.content.equals(bytes)) found.add(owner)
    else if (!entry.parentPath.includes('partial')) problems.push(`salvage wrote wrong bytes to ${entry.name}`)
  }
  rmSync(out, { recursive: true, force: true })
  const lost = [...objects.keys()].filter((number) => !found.has(number))
  if (lost.length > 0 && code === 0) problems.push(`salvage exits with 0 although ${lost.length} objects are missing: ${lastLine(stderr)}`)
  return { problems, lost }
}
