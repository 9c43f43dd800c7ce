// Private copies of stopped stores, which can be opened and repaired without any change to the originals. The metadata is copied to a
// temporary folder. A block file is only read, and what is written to it stays in memory.
import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { logFailure, processLog } from '../base/mod.ts'
import type { DiskFile, Env } from '../env/mod.ts'
import { copyReadable, copyStore, createNodeEnv, overlayOn, removeContents, removeEmptyFolder } from '../env/node/mod.ts'
import { daemonContents } from './contents.ts'

export class StoreCopies implements AsyncDisposable {
  /** The copies must be opened with this. */
  readonly env: Env
  readonly #scratch: string
  readonly #undo: (() => unknown)[] = [() => removeEmptyFolder(this.#scratch)]
  readonly #overlays = new Map<string, DiskFile>()
  /** The folder of each original, by the folder of its copy. */
  readonly #originals = new Map<string, string>()

  /** @param purpose names the temporary folder. */
  constructor(purpose: 'salvage' | 'fsck') {
    this.#scratch = mkdtempSync(join(tmpdir(), `sepiola-${purpose}-`))
    const env = createNodeEnv()
    const open: Env['disk']['open'] = async (path, mode) => {
      if (mode === 'exclusive') this.#overlays.delete(path)
      return this.#overlays.get(path) ?? env.disk.open(path, mode)
    }
    this.env = { ...env, disk: { ...env.disk, open } }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (let step = this.#undo.pop(); step; step = this.#undo.pop())
      await Promise.resolve(step()).catch(logFailure(processLog, 'cannot close a store'))
  }
  /** Adds a step that runs before the copies are removed. */
  defer(step: () => unknown): void {
    this.#undo.push(step)
  }

  /** Returns an empty folder for a store. */
  newFolder(name: string, kind: 'osd' | 'mon'): string {
    const folder = join(this.#scratch, name)
    mkdirSync(folder, { mode: 0o700 })
    this.#undo.push(
      () => removeEmptyFolder(folder),
      () => removeContents(folder, daemonContents[kind]),
    )
    return folder
  }
  #folderFor(original: string, kind: 'osd' | 'mon'): string {
    const copy = this.newFolder(`${this.#originals.size}-${basename(original)}`, kind)
    this.#originals.set(copy, original)
    return copy
  }

  /** @returns the folder of the copy. */
  async ofOsd(folder: string): Promise<string> {
    const copy = this.#folderFor(folder, 'osd')
    copyStore(join(folder, 'db'), join(copy, 'db'))
    // A store of the first format has its write-ahead log in a file of its own.
    if (existsSync(join(folder, 'log'))) copyReadable(join(folder, 'log'), join(copy, 'log'))
    if (!existsSync(join(folder, 'block'))) return copy
    const original = await this.env.disk.open(join(folder, 'block'), 'r')
    this.#undo.push(() => original.close())
    writeFileSync(join(copy, 'block'), '')
    this.#overlays.set(`${copy}/block`, await overlayOn(original))
    return copy
  }
  /** @returns the folder of the copy. */
  ofMonitor(folder: string): string {
    const copy = this.#folderFor(folder, 'mon')
    copyStore(join(folder, 'store.db'), join(copy, 'store.db'))
    return copy
  }

  /** Rewrites a message about the copies, so that it names the originals. */
  describe(text: string): string {
    let described = text.replace(/; the damaged files are in [^;]*/g, '')
    for (const [copy, original] of this.#originals) described = described.replaceAll(copy, () => original)
    return described
  }
}
