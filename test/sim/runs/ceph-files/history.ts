// A random history of one directory. Clients take turns while they keep files open, and every result must match a model. After each step,
// everything that one of Ceph's clients would answer from its cache must match the model too.
import assert from 'node:assert/strict'
import { CapBit } from '../../../../src/ceph/mod.ts'
import type { FileSystem } from '../../../../src/cephfs/mod.ts'
import type { SimRandom } from '../../../../src/env/sim/mod.ts'
import { type CephFiles, written } from '../../cephfs-client/client.ts'
import type { CachedInode } from '../../cephfs-client/inode.ts'
import type { Actor, OpenFile } from './actors.ts'

export const NAMES = ['a', 'b', 'c']
const SUBDIRECTORY = 'd'
const [HANDLES_MAX, SNAPSHOTS_MAX] = [7, 3]
export const BYTES_MAX = 300

export interface ModelFile {
  readonly ino: number
  content: Buffer
  mode: number
  nlink: number
  /** Whether one of Ceph's clients has seen the file, and so may remember its number. */
  isKnown: boolean
}
type Contents = ReadonlyMap<string, Buffer>
interface Handle {
  readonly actor: Actor
  readonly file: ModelFile
  readonly open: OpenFile
}

export class History {
  /** The last steps, for the report of a failure. */
  readonly steps: string[] = []
  /** Further clients whose caches are checked, but which make no steps. */
  readonly observers = new Set<CephFiles>()
  readonly #actors: readonly Actor[]
  readonly #random: SimRandom
  readonly #dir: number
  readonly #path: string
  readonly #names = new Map<string, ModelFile>()
  readonly #files = new Map<number, ModelFile>()
  /** By the path of each snapshot: the path at which it shows the directory, and the files that it must show. */
  readonly #snapshots = new Map<string, { readonly shownAt: string; readonly contents: Contents }>()
  #snapshotCount = 0
  #handles: Handle[] = []

  constructor(actors: readonly Actor[], dir: number, path: string, random: SimRandom) {
    this.#actors = actors
    this.#dir = dir
    this.#path = path
    this.#random = random
  }
  get names(): ReadonlyMap<string, ModelFile> {
    return this.#names
  }
  get snapshots(): string[] {
    return [...this.#snapshots.keys()]
  }
  get #contents(): Contents {
    return new Map([...this.#names].map(([name, { content }]) => [name, content]))
  }

  async step(): Promise<void> {
    const random = this.#random
    const actor = random.pick(this.#actors)
    const name = random.pick(NAMES)
    const handle = this.#handles.length > 0 && random.chance(0.6) ? random.pick(this.#handles) : undefined
    if (handle) await this.#useHandle(handle)
    else if (this.#names.has(name)) await this.#useName(actor, name, this.#names.get(name) as ModelFile)
    else if (random.chance(0.8)) await this.#create(actor, name)
    else await this.#removeHeldDirectory(actor)
    this.#checkCaches()
  }
  say(who: string, what: string): void {
    this.steps.push(`${who}: ${what}`)
    if (this.steps.length > 25) this.steps.shift()
  }
  /** Adds an empty file to the model. */
  add(name: string, ino: number): ModelFile {
    const file = { ino, content: Buffer.alloc(0), mode: 0o644, nlink: 1, isKnown: false }
    this.#names.set(name, file)
    this.#files.set(ino, file)
    return file
  }
  recordSnapshot(path: string, shownAt = path): void {
    this.#snapshots.set(path, { shownAt, contents: this.#contents })
  }
  /** Compares a snapshot with the model, and removes it. */
  async removeSnapshot(fs: FileSystem, path: string): Promise<void> {
    const snapshot = this.#snapshots.get(path)
    assert(snapshot)
    this.say('the native client', `check and remove ${path}`)
    await compare(fs, snapshot.shownAt, snapshot.contents)
    await fs.rmdir(path)
    this.#snapshots.delete(path)
  }

  async #create(actor: Actor, name: string): Promise<void> {
    this.say(actor.name, `create ${name}`)
    assert.equal(await actor.find(name), 0)
    const open = await actor.create(name)
    const file = this.add(name, open.ino)
    const handle = { actor, file, open }
    this.#handles.push(handle)
    if (this.#random.chance(0.7)) return
    // The creator is still alone on the file, so it may change the mode without telling the MDS.
    await this.#chmod(handle)
    const other = this.#random.pick(this.#actors)
    this.say(other.name, `get the mode of ${name}`)
    assert.equal(await other.modeOf(name), file.mode, `a client sees a stale mode of ${name}`)
  }
  async #chmod({ actor, file, open }: Handle): Promise<void> {
    const mode = 0o600 | this.#random.below(0o100)
    this.say(actor.name, `set the mode ${mode.toString(8)} of ${file.ino.toString(16)}`)
    await open.chmod(mode)
    file.mode = mode
  }
  async #useName(actor: Actor, name: string, file: ModelFile): Promise<void> {
    const random = this.#random
    const choice = random.below(20)
    if (choice < 11 && this.#handles.length < HANDLES_MAX) {
      const writes = random.chance(0.6)
      this.say(actor.name, `open ${name} (${file.ino.toString(16)}) to ${writes ? 'write' : 'read'}`)
      this.#handles.push({ actor, file, open: await actor.open(name, writes) })
    } else if (choice < 13) {
      this.say(actor.name, `find ${name}`)
      assert.equal(await actor.find(name), file.ino)
    } else if (choice < 15) await this.#removeHeldFile(actor, name, file)
    else if (choice < 17) {
      const to = random.pick(NAMES.filter((other) => other !== name))
      this.say(actor.name, `rename ${name} to ${to}`)
      await actor.rename(name, to)
      this.#unlink(to)
      this.#names.delete(name)
      this.#names.set(to, file)
    } else if (choice < 19) await this.#findByNumber(actor, file)
    else if (this.#snapshots.size < SNAPSHOTS_MAX) {
      const snapshot = `s${this.#snapshotCount++}`
      this.say(actor.name, `snapshot ${snapshot}`)
      await actor.snapshot(snapshot)
      this.recordSnapshot(`${this.#path}/.snap/${snapshot}`)
    }
  }
  #unlink(name: string): void {
    const file = this.#names.get(name)
    if (file) file.nlink--
    this.#names.delete(name)
  }
  /** Looks a name up with one of Ceph's clients, which then keeps the inode without opening it, as for a working directory. */
  async #hold(name: string): Promise<[CephFiles, CachedInode]> {
    const ceph = this.#random.pick(this.#actors.flatMap((actor) => actor.ceph ?? []))
    const inode = await ceph.lookup(this.#dir, name)
    assert(inode, `${name} is not found`)
    return [ceph, inode]
  }
  async #removeHeldFile(actor: Actor, name: string, file: ModelFile): Promise<void> {
    this.say(actor.name, `unlink ${name}`)
    const [ceph, inode] = await this.#hold(name)
    await actor.remove(name, false)
    this.#unlink(name)
    assert.deepEqual(await ceph.stat(inode), stateOf(file))
    ceph.put(inode)
  }
  async #removeHeldDirectory(actor: Actor): Promise<void> {
    this.say(actor.name, 'make and remove a directory')
    await actor.mkdir(SUBDIRECTORY)
    const [ceph, inode] = await this.#hold(SUBDIRECTORY)
    await this.#random.pick(this.#actors).remove(SUBDIRECTORY, true)
    assert.equal((await ceph.stat(inode)).nlink, 0)
    ceph.put(inode)
  }
  /** Uses a file's number as an NFS handle is used: possibly long after every client has released the file. */
  async #findByNumber(actor: Actor, file: ModelFile): Promise<void> {
    const { ceph } = actor
    if (!ceph) return
    this.say(actor.name, `find ${file.ino.toString(16)} by number`)
    const name = [...this.#names].find(([, other]) => other === file)?.[0] ?? ''
    const inode = file.isKnown ? await ceph.byNumber(file.ino) : await ceph.lookup(this.#dir, name)
    assert(inode)
    assert.deepEqual(await ceph.stat(inode), stateOf(file))
    ceph.put(inode)
    file.isKnown = true
    for (const other of this.#actors) await other.ceph?.sync()
  }
  async #useHandle(handle: Handle): Promise<void> {
    const random = this.#random
    const { actor, file, open } = handle
    const say = (what: string): void => this.say(actor.name, `${what} ${file.ino.toString(16)}`)
    const choice = random.below(open.writes ? 20 : 10)
    if (choice < 5) {
      say('read')
      assert.deepEqual(Buffer.from(await open.read()), file.content)
    } else if (choice < 7) {
      say('stat')
      assert.deepEqual(await open.stat(), stateOf(file))
    } else if (choice < 10) {
      say('close')
      this.#handles = this.#handles.filter((other) => other !== handle)
      await open.close()
    } else if (choice < 16) {
      const [offset, data] = [random.below(BYTES_MAX), Buffer.from(random.bytes(1 + random.below(BYTES_MAX)))]
      say(`write ${data.length} bytes at ${offset} to`)
      await open.write(offset, data)
      file.content = written(file.content, offset, data)
    } else if (choice < 18) {
      const size = random.below(2 * BYTES_MAX)
      say(`set the size ${size} of`)
      await open.truncate(size)
      file.content = Buffer.concat([file.content], size)
    } else if (choice < 19) await this.#chmod(handle)
    else {
      say('reserve space in')
      await open.reserve?.(random.pick([100 << 20, 300 << 20]))
    }
  }

  #checkCaches(): void {
    for (const ceph of [...this.#actors.flatMap((actor) => actor.ceph ?? []), ...this.observers]) {
      for (const name of NAMES) {
        const ino = this.#names.get(name)?.ino ?? 0
        assert.equal(ceph.cachedName(this.#dir, name) ?? ino, ino, `a client has a stale entry for ${name}`)
      }
      for (const file of this.#files.values()) {
        const inode = ceph.caps.inodes.get(file.ino)
        const holds = (bits: number): boolean => inode !== undefined && ceph.caps.holds(inode, bits)
        const stale = (what: string): string => `a client has cached a stale ${what} of ${file.ino.toString(16)}`
        if (holds(CapBit.fileShared)) assert.equal(inode?.size, file.content.length, stale('size'))
        if (holds(CapBit.authShared)) assert.equal((inode?.mode ?? 0) & 0o777, file.mode, stale('mode'))
        if (holds(CapBit.linkShared)) assert.equal(inode?.nlink, file.nlink, stale('link count'))
        if (holds(CapBit.fileCache) && inode?.data) assert(Buffer.concat([inode.data], inode.size).equals(file.content), stale('content'))
      }
    }
  }

  /** Makes a client read every file and keep it open. */
  async readAll(reader: Actor): Promise<void> {
    for (const [name, { content }] of this.#names) assert.deepEqual(await (await reader.open(name, false)).read(), content)
  }
  /** Closes all files, compares the directory and its snapshots with the model, and removes everything. */
  async finish(fs: FileSystem): Promise<void> {
    for (const { open } of this.#handles.splice(0)) await open.close()
    await compare(fs, this.#path, this.#contents)
    for (const path of this.snapshots) await this.removeSnapshot(fs, path)
    await fs.rm(this.#path, { recursive: true })
  }
}

async function compare(fs: FileSystem, dir: string, expected: Contents): Promise<void> {
  assert.deepEqual((await fs.readdir(dir)).sort(), [...expected.keys()].sort(), `the names in ${dir} differ`)
  for (const [name, content] of expected) assert((await fs.readFile(`${dir}/${name}`)).equals(content), `${dir}/${name} differs`)
}
const stateOf = ({ content, mode, nlink }: ModelFile) => ({ size: content.length, mode, nlink })
