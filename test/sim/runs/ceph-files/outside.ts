// What a native client does from outside the directory of a history: it adds and removes other names of the files, writes through these
// names, and takes and removes snapshots of the root, which enclose those of the directory.
import type { FileSystem } from '../../../../src/cephfs/mod.ts'
import type { SimRandom } from '../../../../src/env/sim/mod.ts'
import { written } from '../../cephfs-client/client.ts'
import { BYTES_MAX, type History, type ModelFile, NAMES } from './history.ts'

const SNAPSHOTS_MAX = 3

export class Outside {
  readonly #fs: FileSystem
  readonly #history: History
  readonly #path: string
  readonly #random: SimRandom
  /** The files by their paths outside the directory. */
  readonly #links = new Map<string, ModelFile>()
  #count = 0

  /** @param path the history's directory, which is an entry of the root. */
  constructor(fs: FileSystem, history: History, path: string, random: SimRandom) {
    this.#fs = fs
    this.#history = history
    this.#path = path
    this.#random = random
  }

  async step(): Promise<void> {
    const random = this.#random
    const choice = random.below(10)
    const link = this.#links.size > 0 ? random.pick([...this.#links]) : undefined
    if (choice < 4) await this.#link(random.pick(NAMES))
    else if (choice < 6) await this.#snapshot()
    else if (link && choice < 9) await this.#write(...link)
    else if (link) await this.#unlink(...link)
  }
  /** Removes the names outside the directory. */
  async finish(): Promise<void> {
    for (const link of this.#links) await this.#unlink(...link)
  }

  /** Links an existing file out of the directory, or else a new file into it. */
  async #link(name: string): Promise<void> {
    const [fs, { names }] = [this.#fs, this.#history]
    const [inside, outside] = [`${this.#path}/${name}`, `${this.#path}.link${this.#count++}`]
    let file = names.get(name)
    this.#history.say('the outside', file ? `link ${name} to ${outside}` : `link ${outside} to ${name}`)
    if (file) await fs.link(inside, outside)
    else {
      await fs.writeFile(outside, '', { mode: 0o644 })
      await fs.link(outside, inside)
      file = this.#history.add(name, (await fs.stat(outside)).ino)
    }
    file.nlink++
    this.#links.set(outside, file)
  }
  async #unlink(path: string, file: ModelFile): Promise<void> {
    this.#history.say('the outside', `unlink ${path}`)
    await this.#fs.unlink(path)
    this.#links.delete(path)
    file.nlink--
  }
  async #write(path: string, file: ModelFile): Promise<void> {
    const [offset, data] = [this.#random.below(BYTES_MAX), Buffer.from(this.#random.bytes(1 + this.#random.below(BYTES_MAX)))]
    this.#history.say('the outside', `write ${data.length} bytes at ${offset} to ${path}`)
    await using handle = await this.#fs.open(path, 'r+')
    await handle.write(data, 0, data.length, offset)
    file.content = written(file.content, offset, data)
  }
  /** Takes a snapshot of the root. If there are enough snapshots, it checks and removes any of them instead. */
  async #snapshot(): Promise<void> {
    const history = this.#history
    if (history.snapshots.length >= SNAPSHOTS_MAX) return history.removeSnapshot(this.#fs, this.#random.pick(history.snapshots))
    const snapshot = `/.snap${this.#path}.${this.#count++}`
    history.say('the outside', `snapshot ${snapshot}`)
    await this.#fs.mkdir(snapshot)
    history.recordSnapshot(snapshot, snapshot + this.#path)
  }
}
