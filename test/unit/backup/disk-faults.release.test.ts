// The faults of real disks in each file of a repository: lost writes, misdirected writes, runs of bad sectors and failed syncs.
import assert from 'node:assert'
import { posix } from 'node:path'
import { describe, expect, test } from 'vitest'
import { createBackup, folderTarget, pruneBackups, Repository } from '../../../src/backup/mod.ts'
import { SepiolaError } from '../../../src/base/mod.ts'
import type { Disk, DiskFile } from '../../../src/env/mod.ts'
import { memoryTarget } from '../../support/memory-target.ts'
import type { Files } from './clusters.ts'
import { backUp, type Content, env, isVital, kindOf, open, rados, restore, restoreIntact, signal, texts, verify } from './texts.ts'

const RUN_BYTES = 128 << 10
const prune = async (files: Files) => pruneBackups(await open(memoryTarget(files)), { keep: {}, signal })
const isFirstPack = (path: string): boolean => /^packs\/(?!cccccccc)/.test(path)

/** @returns the names of the lost texts, after checking that no vital text is among them, and that all others are right. */
async function lostIn(files: Files, content: Content, id: string): Promise<string[]> {
  const { restored, lost } = await restoreIntact(memoryTarget(files), id)
  assert.deepEqual(restored, new Map([...content].filter(([name]) => !lost.includes(name) || isVital(name))))
  return lost
}

/** Checks a repository in which one file is harmed. @param lostMax the number of texts that have data in the harmed part. */
async function checkHarm(intact: Files, backups: ReadonlyMap<string, Content>, path: string, harmed: Uint8Array, lostMax: number) {
  const files = new Map(intact).set(path, harmed)
  const losses = () => Array.fromAsync(backups, ([id, content]) => lostIn(files, content, id))
  const lost = await losses()
  assert(new Set(lost.flat()).size <= lostMax, `${path} has cost ${lost.join()}`)
  const report = await verify(files)
  assert(report.problems.join().includes(path), `verify does not name ${path}`)
  const expected = [...backups.keys()].map((id, i) => ({ id, damaged: lost[i]?.length ? ['test/texts'] : [] }))
  assert.deepEqual(report.backups, expected, path)
  // If the disk answers correctly again after a prune, nothing is lost.
  const pruned = new Map(files)
  await prune(pruned)
  if (pruned.has(path)) pruned.set(path, intact.get(path) as Uint8Array)
  for (const [id, content] of backups) assert.deepEqual(await restore(pruned, id), content, path)
  await verify(files, true)
  assert.deepEqual([(await verify(files)).problems, await losses()], [[], lost], path)
}

async function repositoryOf(...contents: Content[]): Promise<{ files: Files; backups: Map<string, Content> }> {
  const files: Files = new Map()
  const backups = new Map<string, Content>()
  for (const content of contents) backups.set((await backUp(files, content)).id, content)
  return { files, backups }
}

describe.each<[string, (source: Uint8Array, size: number) => Uint8Array]>([
  ['as a whole', (source) => source],
  ['within its own size', (source, size) => Buffer.concat([source], size)],
])('a file that has received a misdirected write %s', (_name, shape) => {
  test('from any file of this or another repository costs only its own data', async () => {
    const { files, backups } = await repositoryOf(texts(4, 50), texts(4, 60))
    const other = await repositoryOf(texts(4, 50))
    for (const [path, bytes] of files)
      for (const source of [...files.values(), ...other.files.values()]) {
        const harmed = shape(source, bytes.length)
        if (Buffer.compare(harmed, bytes) !== 0) await checkHarm(files, backups, path, harmed, isFirstPack(path) ? 3 : 0)
      }
  })
})

test('the key file of a repository with another passphrase does not hide the own key file, even without a catalog', async () => {
  const { files, backups } = await repositoryOf(texts(4, 50))
  const other: Files = new Map()
  await Repository.create(env, memoryTarget(other), 'another passphrase', 1)
  for (const [path, bytes] of other) await checkHarm(files, backups, path, bytes, 0)
  files.delete('catalog')
  for (const [path, bytes] of other) await checkHarm(files, backups, path, bytes, 0)
})

test('a run of 128 KiB of zeros or of misplaced sectors costs only the texts in it', async () => {
  // A text takes at least 16 KiB in its pack.
  const { files, backups } = await repositoryOf(texts(30, 16 << 10))
  for (const [path, bytes] of files)
    for (let at = 0; at < bytes.length; at += RUN_BYTES - 4096)
      for (const run of [new Uint8Array(RUN_BYTES), Buffer.concat([bytes.subarray(at === 0 ? 512 : 0)], RUN_BYTES)]) {
        const harmed = Buffer.concat([bytes.subarray(0, at), run, bytes.subarray(at + RUN_BYTES)], bytes.length)
        await checkHarm(files, backups, path, harmed, isFirstPack(path) ? 9 : 0)
      }
})

test('a lost write or removal of any file costs no data, and makes neither a prune nor a repair remove any', async () => {
  const files: Files = new Map()
  const history: [string, Uint8Array][] = []
  const set = files.set.bind(files)
  files.set = (path, bytes) => {
    history.push([path, bytes])
    return set(path, bytes)
  }
  const backups = new Map<string, Content>()
  for (const bytes of [50, 60, 70, 80]) {
    const content = texts(4, bytes)
    backups.set((await backUp(files, content)).id, content)
    const { removed } = await pruneBackups(await open(memoryTarget(files)), { keep: { last: 2 }, signal })
    for (const id of removed) backups.delete(id)
  }
  const earlier = history.filter(([path, bytes]) => !path.startsWith('locks/') && files.get(path) !== bytes)
  expect(new Set(earlier.map(([path]) => path.split('/')[0]))).toEqual(
    new Set(['catalog', 'catalogs', 'packs', 'index', 'backups', 'copies']),
  )
  for (const [path, bytes] of earlier) {
    const stale = new Map(files).set(path, bytes)
    // A removed backup that has returned is damaged, and the prune then asks for a decision.
    await prune(stale).catch((error: SepiolaError) => assert.equal(error.code, 'EBADMSG'))
    await verify(stale, true)
    for (const [id, content] of backups) assert.deepEqual(await restore(stale, id), content, path)
  }
})

interface Inode {
  /** Undefined for a folder. */
  bytes: Uint8Array | undefined
  durable: Uint8Array | undefined
  isDirty: boolean
}

/** A disk whose failed sync marks its data and names as clean, as Linux does: they stay readable, and no later sync writes them. */
class ForgetfulDisk {
  /** Runs before each sync, and throws to fail it. */
  beforeSync = (): void => {}
  /** Runs after each rename, and throws to end the process there. */
  afterRename = (): void => {}
  #names = new Map<string, Inode>([['/', { bytes: undefined, durable: undefined, isDirty: false }]])
  readonly #durableNames = new Map(this.#names)
  readonly #dirtyNames = new Set<string>()

  readonly disk = {
    open: async (path, mode) =>
      this.#open(mode === 'create' && !this.#names.has(path) ? this.#add(path, new Uint8Array()) : this.#get(path)),
    mkdir: async (path) => {
      for (let at = path; !this.#names.has(at); at = posix.dirname(at)) this.#add(at, undefined)
    },
    list: async (path) => this.#get(path) && this.#within(path, this.#names.keys()).map((name) => posix.basename(name)),
    stat: async (path) => this.#names.get(path) && { size: this.#get(path).bytes?.length ?? 0, isDirectory: !this.#get(path).bytes },
    rename: async (from, to) => {
      this.#name(to, this.#get(from))
      this.#name(from, undefined)
      this.afterRename()
    },
    unlink: async (path) => this.#get(path) && this.#name(path, undefined),
    removeEmptyFolder: async (path) => this.#name(path, undefined),
    syncDirectory: async (folder) => {
      const paths = this.#within(folder, this.#dirtyNames)
      for (const path of paths) this.#dirtyNames.delete(path)
      this.beforeSync()
      for (const path of paths) {
        if (this.#names.has(path)) this.#durableNames.set(path, this.#get(path))
        else this.#durableNames.delete(path)
      }
    },
  } as Disk

  cutPower(): void {
    const isReachable = (path: string): boolean => path === '/' || (this.#durableNames.has(path) && isReachable(posix.dirname(path)))
    this.#names = new Map([...this.#durableNames].filter(([path]) => isReachable(path)))
    for (const inode of this.#names.values()) inode.bytes = inode.durable
  }

  #within(folder: string, paths: Iterable<string>): string[] {
    return [...paths].filter((path) => path !== '/' && posix.dirname(path) === folder)
  }
  #get(path: string): Inode {
    const inode = this.#names.get(path)
    if (!inode) throw new SepiolaError('ENOENT', path)
    return inode
  }
  #name(path: string, inode: Inode | undefined): void {
    if (inode) this.#names.set(path, inode)
    else this.#names.delete(path)
    this.#dirtyNames.add(path)
  }
  #add(path: string, bytes: Uint8Array | undefined): Inode {
    const inode = { bytes, durable: bytes, isDirty: false }
    this.#name(path, inode)
    return inode
  }
  #open(inode: Inode): DiskFile {
    const change = (bytes: Uint8Array): void => void Object.assign(inode, { bytes, isDirty: true })
    const file: Partial<DiskFile> = {
      size: async () => inode.bytes?.length ?? 0,
      read: async (offset, length) => (inode.bytes as Uint8Array).subarray(offset, offset + length),
      truncate: async () => change(new Uint8Array()),
      write: async (_offset, parts) => change(Buffer.concat(parts)),
      sync: async () => {
        const { isDirty } = inode
        inode.isDirty = false
        this.beforeSync()
        if (isDirty) inode.durable = inode.bytes
      },
      close: async () => {},
    }
    return file as DiskFile
  }
}

describe.each(['a new repository', 'a repository with a backup'])('in %s', (place) => {
  const earlier = texts(12, 30)
  const content = texts(12, 40)

  /** Runs a backup with a fault at each step in turn, then a backup without faults, and cuts the power. */
  async function atEachStep(arm: (volume: ForgetfulDisk, isDue: () => boolean) => void): Promise<void> {
    for (let step = 0, hasOccurred = true; hasOccurred; step++) {
      const volume = new ForgetfulDisk()
      const target = () => folderTarget(volume.disk, '/backups')
      const killable = { ...env, processes: env.processes && { ...env.processes, isGone: () => true } }
      const backUpTo = async (given: Content) => createBackup(await open(target(), killable), rados, { kinds: [kindOf(given)], signal })
      const acknowledged = new Map<string, Content>()
      if (place !== 'a new repository') acknowledged.set((await backUpTo(earlier)).id, earlier)
      let count = 0
      arm(volume, () => count++ === step)
      await backUpTo(content).then(
        ({ id }) => acknowledged.set(id, content),
        () => {},
      )
      hasOccurred = count > step
      arm(volume, () => false)
      acknowledged.set((await backUpTo(content)).id, content)
      volume.cutPower()
      for (const [id, expected] of acknowledged) assert.deepEqual((await restoreIntact(target(), id)).restored, expected, `step ${step}`)
      assert(hasOccurred || step > 5)
    }
  }

  test.each(['ENOSPC', 'EIO'] as const)('no backup relies on a file or folder whose sync has failed with %s', (code) =>
    atEachStep((volume, isDue) => {
      volume.beforeSync = () => {
        if (isDue()) throw new SepiolaError(code, 'the sync has failed')
      }
    }),
  )

  test('no backup relies on a name that a killed backup has not synced', () =>
    atEachStep((volume, isDue) => {
      let isKilled = false
      volume.afterRename = () => {
        isKilled ||= isDue()
        assert(!isKilled, 'the process has been killed')
      }
    }))
})
