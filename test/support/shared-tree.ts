// A model of a tree that several clients change in turn while they keep files open. Every answer is compared with the model.
import assert from 'node:assert/strict'
import { SimRandom } from '../../src/env/sim/mod.ts'
import { digestOf, type FileActor, type FileCalls } from './file-calls.ts'

const FOLDERS = ['', '/a', '/a/b']
const NAMES = ['x', 'y', 'z']
const XATTR = 'user.model'
const SNAPSHOTS_MAX = 8
/** Beyond the first object, and beyond the size up to which a new file may be written without asking the MDS. */
const FAR = 9 << 20
const TRAIL_STEPS = 40

interface ModelFile {
  readonly id: number
  /** Replaced on each change, so that snapshots can share it. */
  data: Buffer
  mode: number
  xattr?: string
}
interface OpenFile {
  readonly file: ModelFile
  readonly fd: number
  readonly writes: boolean
}
interface Turn {
  readonly calls: FileCalls
  /** The files that this client has open. */
  readonly open: OpenFile[]
  /** A random path below the top, the file that it names, and a random open file. */
  readonly path: string
  readonly file: ModelFile | undefined
  readonly held: OpenFile | undefined
}

const resized = (data: Buffer, size: number): Buffer => Buffer.concat([data], size)
const codeOf = (work: Promise<unknown>): Promise<unknown> => work.catch((error) => error.code ?? Promise.reject(error))

export class SharedTree {
  /** The number of steps of each kind that did something. */
  readonly counts: Record<string, number> = {}
  readonly #top: string
  readonly #random: SimRandom
  readonly #actors: ReadonlyMap<FileActor, OpenFile[]>
  readonly #files = new Map<string, ModelFile>()
  readonly #snapshots = new Map<string, ReadonlyMap<string, Buffer>>()
  readonly #trail: string[] = []
  #step = 0

  constructor(top: string, seed: number, actors: readonly FileActor[]) {
    this.#top = top
    this.#random = new SimRandom(seed)
    this.#actors = new Map(actors.map((actor) => [actor, []]))
  }

  async create(): Promise<void> {
    for (const folder of FOLDERS) await this.#pick([...this.#actors.keys()]).calls.mkdir(this.#top + folder)
  }
  /** Adds a line to the trail that an error shows. */
  note(text: string): void {
    if (this.#trail.push(text) > TRAIL_STEPS) this.#trail.shift()
  }
  get trail(): string {
    return this.#trail.join('\n')
  }

  async step(): Promise<void> {
    const [actor, open] = this.#pick([...this.#actors])
    const [kind, , act] = this.#pick(this.#kinds.flatMap((one) => Array.from({ length: one[1] }, () => one)))
    const path = this.#anyPath()
    const turn = { calls: actor.calls, open, path, file: this.#files.get(path), held: open.length > 0 ? this.#pick(open) : undefined }
    this.note(`${++this.#step}: ${actor.name} ${kind}, path ${path} (file ${turn.file?.id}), open file ${turn.held?.file.id}`)
    if ((await act(turn)) !== false) this.counts[kind] = (this.counts[kind] ?? 0) + 1
    else this.#trail.pop()
  }

  /** Closes all files, and lets each client read everything. */
  async finish(): Promise<void> {
    for (const [{ calls }, open] of this.#actors) for (const { fd } of open.splice(0)) await calls.close(fd)
    for (const { name, calls } of this.#actors.keys()) {
      this.note(`${name} reads everything`)
      await this.#compare(calls, this.#top, this.#contents)
      for (const [snapshot, contents] of this.#snapshots) await this.#compare(calls, `${this.#top}/.snap/${snapshot}`, contents)
    }
  }

  /** Each kind of step with its weight. A step returns false if it does not apply. */
  readonly #kinds: readonly (readonly [kind: string, weight: number, act: (turn: Turn) => Promise<unknown>])[] = [
    ['open', 6, (turn) => this.#open(turn)],
    ['close', 4, async ({ calls, open, held }) => !!held && calls.close(open.splice(open.indexOf(held), 1)[0]!.fd)],
    ['write', 10, (turn) => this.#write(turn)],
    ['read', 10, async ({ calls, held }) => !!held && this.#read(calls, held.fd, held.file.data)],
    ['truncate', 3, (turn) => this.#truncate(turn)],
    ['sync', 1, async ({ calls, held }) => !!held?.writes && calls.sync(held.fd)],
    ['stat', 6, (turn) => this.#stat(turn)],
    ['list', 3, ({ calls }) => this.#list(calls, this.#top, this.#pick(FOLDERS), this.#contents)],
    ['rename', 2, (turn) => this.#rename(turn)],
    ['link', 1, (turn) => this.#link(turn)],
    ['unlink', 2, (turn) => this.#unlink(turn)],
    ['chmod', 1, async ({ calls, path, file }) => !!file && calls.chmod(this.#top + path, (file.mode = 0o600 | this.#random.below(0o100)))],
    ['setxattr', 1, async ({ calls, path, file }) => !!file && calls.setxattr(this.#top + path, XATTR, (file.xattr = `v${this.#step}`))],
    ['getxattr', 2, (turn) => this.#getxattr(turn)],
    ['snapshot', 1, (turn) => this.#snapshot(turn)],
    ['read a snapshot', 1, (turn) => this.#readSnapshot(turn)],
  ]

  #pick<T>(all: readonly T[]): T {
    return all[this.#random.below(all.length)]!
  }
  #anyPath(): string {
    return `${this.#pick(FOLDERS)}/${this.#pick(NAMES)}`
  }
  get #contents(): Map<string, Buffer> {
    return new Map([...this.#files].map(([path, { data }]) => [path, data]))
  }

  async #open({ calls, open, path, file }: Turn): Promise<unknown> {
    if (open.length >= 5) return false
    const writes = !file || this.#random.below(3) > 0
    const opened = file ?? { id: this.#step, data: Buffer.alloc(0), mode: 0o644 }
    this.#files.set(path, opened)
    this.note(writes ? '  for writing' : '  for reading')
    return open.push({ file: opened, writes, fd: await calls.open(this.#top + path, writes) })
  }
  async #write({ calls, held }: Turn): Promise<unknown> {
    if (!held?.writes) return false
    const offset = (this.#random.below(100) === 0 ? FAR : 0) + this.#random.below(9000)
    const [length, byte] = [1 + this.#random.below(3000), 1 + (this.#step % 255)]
    this.note(`  ${length} bytes at ${offset}`)
    held.file.data = resized(held.file.data, Math.max(held.file.data.length, offset + length)).fill(byte, offset, offset + length)
    return calls.write(held.fd, offset, length, byte)
  }
  async #truncate({ calls, held }: Turn): Promise<unknown> {
    if (!held?.writes) return false
    held.file.data = resized(held.file.data, this.#random.below(9000))
    this.note(`  to ${held.file.data.length} bytes`)
    return calls.truncate(held.fd, held.file.data.length)
  }
  async #read(calls: FileCalls, fd: number, expected: Buffer): Promise<void> {
    assert.equal(
      await calls.digest(fd, expected.length + 20_000),
      digestOf(expected),
      `expected other contents, of ${expected.length} bytes`,
    )
  }
  async #stat({ calls, path, file }: Turn): Promise<void> {
    const links = [...this.#files.values()].filter((other) => other === file).length
    assert.deepEqual(await codeOf(calls.stat(this.#top + path)), file ? { size: file.data.length, mode: file.mode, links } : 'ENOENT')
  }
  async #getxattr({ calls, path, file }: Turn): Promise<void> {
    assert.equal(await codeOf(calls.getxattr(this.#top + path, XATTR)), file ? (file.xattr ?? 'ENODATA') : 'ENOENT')
  }
  async #rename({ calls, path, file }: Turn): Promise<unknown> {
    const to = this.#anyPath()
    // libcephfs 16 forgets the source after a rename onto the same file, with Ceph too.
    if (!file || this.#files.get(to) === file) return false
    this.note(`  to ${to}`)
    this.#files.delete(path)
    this.#files.set(to, file)
    return calls.rename(this.#top + path, this.#top + to)
  }
  async #link({ calls, path, file }: Turn): Promise<unknown> {
    if (!file) return false
    const to = this.#anyPath()
    this.note(`  to ${to}`)
    if (this.#files.has(to)) return assert.equal(await codeOf(calls.link(this.#top + path, this.#top + to)), 'EEXIST')
    this.#files.set(to, file)
    return calls.link(this.#top + path, this.#top + to)
  }
  async #unlink({ calls, path }: Turn): Promise<unknown> {
    if (this.#files.delete(path)) return calls.unlink(this.#top + path)
    return assert.equal(await codeOf(calls.unlink(this.#top + path)), 'ENOENT')
  }

  async #snapshot({ calls }: Turn): Promise<unknown> {
    const name = this.#snapshots.size < SNAPSHOTS_MAX ? `s${this.#step}` : this.#pick([...this.#snapshots.keys()])
    const path = `${this.#top}/.snap/${name}`
    this.note(`  ${this.#snapshots.has(name) ? 'removes' : 'creates'} ${name}`)
    if (this.#snapshots.delete(name)) return calls.rmdir(path)
    this.#snapshots.set(name, this.#contents)
    return calls.mkdir(path)
  }
  async #readSnapshot({ calls }: Turn): Promise<unknown> {
    if (this.#snapshots.size === 0) return false
    const [name, contents] = this.#pick([...this.#snapshots])
    assert.deepEqual((await calls.list(`${this.#top}/.snap`)).sort(), [...this.#snapshots.keys()].sort())
    return this.#compare(calls, `${this.#top}/.snap/${name}`, contents)
  }

  async #list(calls: FileCalls, top: string, folder: string, contents: ReadonlyMap<string, Buffer>): Promise<void> {
    const inside = [...FOLDERS, ...contents.keys()].filter((path) => path !== '' && path.slice(0, path.lastIndexOf('/')) === folder)
    assert.deepEqual((await calls.list(top + folder)).map((name) => `${folder}/${name}`).sort(), inside.sort())
  }
  async #compare(calls: FileCalls, top: string, contents: ReadonlyMap<string, Buffer>): Promise<void> {
    for (const folder of FOLDERS) await this.#list(calls, top, folder, contents)
    for (const [path, data] of contents) {
      const fd = await calls.open(top + path, false)
      await this.#read(calls, fd, data).catch((cause) => Promise.reject(new Error(`${top}${path} differs`, { cause })))
      await calls.close(fd)
    }
  }
}
