// The life of a subvolume: it is created, shared, filled, cloned through a snapshot, and removed with the clone.
import { Buffer } from 'node:buffer'
import type { FileSystem } from '../../../../src/cephfs/mod.ts'
import type { Driver } from './driver.ts'

export const VOLUME = 'cephfs'

async function fill({ random }: Driver, fs: FileSystem, top: string): Promise<Map<string, Buffer>> {
  const files = new Map<string, Buffer>()
  for (let n = random.below(12); n >= 0; n--) {
    const directory = `/d${random.below(3)}/e${random.below(2)}`
    const data = Buffer.from(random.bytes(random.chance(0.01) ? 1_200_000 : random.below(5000)))
    await fs.mkdir(top + directory, { recursive: true })
    await fs.writeFile(`${top}${directory}/f${n}`, data)
    files.set(`${directory}/f${n}`, data)
  }
  return files
}

async function checkFiles(fs: FileSystem, top: string, files: ReadonlyMap<string, Buffer>): Promise<void> {
  const found = (await fs.readdir(top, { recursive: true, withFileTypes: true })).filter((entry) => entry.isFile())
  if (found.length !== files.size) throw new Error(`${top} has ${found.length} files instead of ${files.size}`)
  for (const [path, data] of files) if (!data.equals(await fs.readFile(top + path))) throw new Error(`${top}${path} has wrong data`)
}

export async function liveSubvolume(driver: Driver, fs: FileSystem, name: string): Promise<void> {
  const { random } = driver
  const run: Driver['run'] = (words, args, ...expected) => driver.run(`fs ${words}`, { vol_name: VOLUME, ...args }, ...expected)
  const source = { sub_name: name }
  const snapshot = { ...source, snap_name: 's' }
  await run('subvolume create', { ...source, size: 1e9 })
  await run('subvolume authorize', { ...source, auth_id: name })
  const path = await run('subvolume getpath', source)
  const files = await fill(driver, fs, path)
  await run('subvolume snapshot create', snapshot)
  await fs.writeFile(`${path}/later`, 'not in the snapshot')
  await run('subvolume deauthorize', { ...source, auth_id: name })

  const isRemovedFirst = random.chance(0.5)
  if (isRemovedFirst) await run('subvolume rm', { ...source, retain_snapshots: true })
  const clone = isRemovedFirst && random.chance(0.5) ? name : `${name}.clone`
  await run('subvolume snapshot clone', { ...snapshot, target_sub_name: clone })
  const isCancelled = random.chance(0.25)
  // The copy may already be complete.
  if (isCancelled) await run('clone cancel', { clone_name: clone }, 'EINVAL')
  // The state is read from the file system, because a command would wake a manager that had not resumed the clone by itself.
  const stateNow = async (): Promise<string | undefined> =>
    /^state = (.*)$/m.exec(await fs.readFile(`/volumes/_nogroup/${clone}/.meta`, 'utf8').catch(() => 'state = pending'))?.[1]
  await driver.until(async () => !['pending', 'in-progress'].includes((await stateNow()) ?? ''))
  const { status } = JSON.parse(await run('clone status', { clone_name: clone })) as { status: { state: string } }
  if (status.state === 'complete') await checkFiles(fs, await run('subvolume getpath', { sub_name: clone }), files)
  else if (!isCancelled || status.state !== 'canceled') throw new Error(`the clone ${clone} ended as ${JSON.stringify(status)}`)

  await run('subvolume rm', { sub_name: clone, force: true, retain_snapshots: true })
  await run('subvolume snapshot rm', snapshot)
  await run('subvolume rm', { ...source, force: true })
}

/** Returns what is left of subvolumes, clones, trash and the records of clients. */
export async function leftovers(fs: FileSystem): Promise<string[]> {
  const own = ['_nogroup', '_deleting', '_index', '_index/clone']
  return (await fs.readdir('/volumes', { recursive: true })).filter((path) => !own.includes(path))
}
