// Opens the stores of a stopped data directory without changing it. The metadata is copied to a temporary folder and repaired there. The
// block files are only read, and what a replay of the write-ahead log writes to them stays in memory.
import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { fromUtf8, logFailure, processLog, SepiolaError } from '../../base/mod.ts'
import { daemonContents } from '../../datadir/contents.ts'
import { assertReadable } from '../../datadir/permissions.ts'
import type { DiskFile, Env, Kv } from '../../env/mod.ts'
import { copyReadable, copyStore, createNodeEnv, overlayOn, removeContents, removeEmptyFolder } from '../../env/node/mod.ts'
import { readRecords } from '../../mon/store/records.ts'
import { openCopy, type StoppedOsd } from '../../osd/mod.ts'

export class Sources implements AsyncDisposable {
  readonly osds: StoppedOsd[] = []
  /** What the stores have lost, and which stores cannot be opened. */
  readonly losses: string[] = []
  readonly #scratch = mkdtempSync(join(tmpdir(), 'sepiola-salvage-'))
  readonly #undo: (() => unknown)[] = [() => removeEmptyFolder(this.#scratch)]
  readonly #overlays = new Map<string, DiskFile>()
  readonly #env: Env
  readonly #monitors: readonly string[]
  #configKeys: Promise<Map<string, string>> | undefined

  /** @param monitors the folders of the monitors. */
  constructor(monitors: readonly string[]) {
    const env = createNodeEnv()
    const open: Env['disk']['open'] = async (path, mode) => {
      if (mode === 'exclusive') this.#overlays.delete(path)
      return this.#overlays.get(path) ?? env.disk.open(path, mode)
    }
    this.#env = { ...env, disk: { ...env.disk, open } }
    this.#monitors = monitors
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (let step = this.#undo.pop(); step; step = this.#undo.pop())
      await Promise.resolve(step()).catch(logFailure(processLog, 'cannot close a store'))
  }

  #newFolder(name: string, kind: 'osd' | 'mon'): string {
    const folder = join(this.#scratch, name)
    mkdirSync(folder, { mode: 0o700 })
    this.#undo.push(
      () => removeEmptyFolder(folder),
      () => removeContents(folder, daemonContents[kind]),
    )
    return folder
  }

  /** Returns an empty temporary store. */
  async newStore(name: string): Promise<Kv> {
    const kv = await this.#env.kv.open(join(this.#newFolder(name, 'osd'), 'db'))
    this.#undo.push(() => kv.close())
    return kv
  }

  async addOsd(folder: string): Promise<void> {
    const [name, block] = [basename(folder), join(folder, 'block')]
    if (!existsSync(block)) return void this.losses.push(`${block} is missing`)
    const copy = this.#newFolder(name, 'osd')
    copyStore(join(folder, 'db'), join(copy, 'db'))
    // A store of the first format has its write-ahead log in a file of its own.
    if (existsSync(join(folder, 'log'))) copyReadable(join(folder, 'log'), join(copy, 'log'))
    const original = await this.#env.disk.open(block, 'r')
    this.#undo.push(() => original.close())
    writeFileSync(join(copy, 'block'), '')
    this.#overlays.set(`${copy}/block`, await overlayOn(original))
    const describe = (text: string): string =>
      `${name}: ${text.replace(/; the damaged files are in [^;]*/g, '').replaceAll(copy, () => folder)}`
    try {
      const osd = await openCopy(this.#env, copy)
      this.#undo.push(() => osd.store.close())
      this.osds.push(osd)
      this.losses.push(...osd.losses.map(describe))
    } catch (error) {
      if (!(error instanceof SepiolaError) || error.code !== 'EIO') throw error
      this.losses.push(describe(error.message))
    }
  }

  /** Returns a value of `config-key` from any monitor that still has it. The monitors are read only if a value is needed. */
  async configKey(name: string): Promise<string | undefined> {
    this.#configKeys ??= this.#readConfigKeys()
    return (await this.#configKeys).get(`=${name}`) // as config-key.ts stores it
  }
  async #readConfigKeys(): Promise<Map<string, string>> {
    const values = new Map<string, string>()
    for (const folder of this.#monitors) {
      assertReadable(folder, daemonContents.mon, dirname(folder))
      const copy = join(this.#newFolder(basename(folder), 'mon'), 'store.db')
      copyStore(join(folder, 'store.db'), copy)
      const kv = await this.#env.kv.open(copy, { salvage: true, acceptDamage: true })
      const { records } = await readRecords(kv).finally(() => kv.close())
      for (const { key, value } of records.entries(['config-key'])) values.set(key, fromUtf8(value))
    }
    return values
  }
}
