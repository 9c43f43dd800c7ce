// One trial of the sweep: damages a copy of the filled folder, and checks the guarantee of docs/operations/damaged-disk.md.
import { closeSync, openSync, readdirSync, readFileSync, rmSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { SimRandom } from '../../src/env/sim/mod.ts'
import { damageSector } from '../support/sector-damage.ts'
import { nameOf, ownersOf, readBack, type StoredObject } from './objects.ts'
import { BLOCK_BYTES, isBlockFile, SECTOR_BYTES, type Trial } from './plan.ts'
import { RELIST, type Server } from './server.ts'

export interface Subject {
  readonly server: Server
  readonly objects: readonly StoredObject[]
  /** The compiled unreadable.c. */
  readonly library: string
  readonly random: SimRandom
}
export interface Outcome {
  readonly problems: string[]
  readonly lost: number
  /** Whether `fsck --repair` was needed. */
  readonly neededRepair?: boolean
}

/** The monitors learn of a failed read with the OSD's next report. */
const REPORT_POLLS = 40
const lastLine = (text: string): string => text.trim().split('\n').at(-1)?.slice(0, 400) ?? ''

export async function runTrial(subject: Subject, trial: Trial): Promise<Outcome> {
  const { server, library, random } = subject
  const { how, offset } = trial
  const path = join(server.dir, trial.file)
  const before = isBlockFile(trial.file) ? readFileSync(path) : Buffer.alloc(0)
  // While the file is open, no new file gets its inode.
  const held = openSync(path, 'r')
  try {
    if (how === 'truncated' || how === 'deleted') {
      if (how === 'truncated') truncateSync(path, offset)
      else rmSync(path)
      // Nothing here knows which records a table held.
      const isTableCut = how === 'truncated' && path.endsWith('.ldb')
      const mayBeLost = isTableCut ? new Set(subject.objects.keys()) : ownersOf(before.subarray(offset - (offset % BLOCK_BYTES)))
      return await checkWorseDamage(subject, mayBeLost)
    }
    const { dev, ino } = statSync(path)
    if (how === 'unreadable') server.env = { LD_PRELOAD: library, SEPIOLA_BAD_SECTOR: `${dev} ${ino} ${offset} ${SECTOR_BYTES}` }
    else damageSector(path, offset, SECTOR_BYTES, how, random)
    const [from, length] = how === 'unreadable' ? [offset - (offset % BLOCK_BYTES), BLOCK_BYTES] : [offset, SECTOR_BYTES]
    const outcome = await checkBadSector(subject, ownersOf(before.subarray(from, from + length)))
    if (trial.isLeased && server.isRunning && (await server.hasLentNo('leased_bytes'))) outcome.problems.push('no read used a lease')
    return outcome
  } finally {
    await server.stop('SIGKILL')
    server.env = {}
    closeSync(held)
  }
}

const lostBeyond = ({ objects }: Subject, lost: readonly number[], allowed: ReadonlySet<number>, by: string): string[] => {
  const names = lost.filter((number) => !allowed.has(number)).map((number) => nameOf(objects[number] as StoredObject))
  return names.length > 0 ? [`${by} lost ${names.length} objects whose data survives, such as ${names[0]}`] : []
}

async function checkBadSector(subject: Subject, owners: ReadonlySet<number>): Promise<Outcome> {
  const { server, objects } = subject
  if (!(await server.start())) return { problems: [`the server does not start: ${lastLine(server.errors)}`], lost: objects.length }
  const { lost, wrongBytes, wrongListings } = await readBack(server, objects)
  const problems = [...wrongBytes, ...wrongListings, ...lostBeyond(subject, lost, owners, 'the server')]
  const expected = lost.map((number) => nameOf(objects[number] as StoredObject)).sort()
  let listed = await listDamage(server)
  for (let polls = 0; polls < REPORT_POLLS && Array.isArray(listed) && listed.length < expected.length; polls++) {
    await sleep(250)
    listed = await listDamage(server)
  }
  // The previous release has no such list, which matters only if something is lost.
  if (Array.isArray(listed) ? listed.join() !== expected.join() : lost.length > 0)
    problems.push(`the list is [${listed}] for [${expected}]`)
  if (lost.length > 0 && !(await server.command('health')).stdout.startsWith('HEALTH_ERR')) problems.push('the health is not HEALTH_ERR')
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

/** Each of `salvage` and `fsck --repair` must recover every object that survives. */
async function checkWorseDamage(subject: Subject, mayBeLost: ReadonlySet<number>): Promise<Outcome> {
  const { server, objects } = subject
  const salvaged = await salvage(subject)
  const problems = [...salvaged.problems, ...lostBeyond(subject, salvaged.lost, mayBeLost, 'salvage')]
  const neededRepair = !(await server.start({ mayNeedRelisting: true }))
  let advice = ''
  if (neededRepair) {
    if (!server.errors.includes('--repair')) problems.push(`the start fails without naming the repair: ${lastLine(server.errors)}`)
    const { stdout, stderr } = await server.command('objectstore', 'fsck', server.dir, '--repair')
    if (!(await server.start({ mayNeedRelisting: true }))) {
      problems.push(`the server does not start after the repair: ${lastLine(server.errors)}; the repair said: ${lastLine(stdout + stderr)}`)
      return { problems, lost: objects.length, neededRepair }
    }
    advice = stdout + stderr
  }
  advice += (await server.command('bucket', 'list')).stderr + (await server.s3('GET', '/')).body
  if (advice.includes(RELIST)) await server.command(...RELIST.split(' '))
  const listed = await server.s3('GET', '/')
  if (listed.status !== 200) problems.push(`the buckets cannot be listed after the repair: ${listed.status} ${listed.body}`)
  const { lost, wrongBytes } = await readBack(server, objects)
  problems.push(...wrongBytes, ...lostBeyond(subject, lost, mayBeLost, 'the server'))
  if (lost.length > 0 && (await server.command('health')).stdout.startsWith('HEALTH_OK')) problems.push('the health is HEALTH_OK')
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
