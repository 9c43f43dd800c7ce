// Opens the stores of a stopped data directory without changing it. They are repaired in private copies.
import { existsSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fromUtf8, SepiolaError } from '../../base/mod.ts'
import { daemonContents } from '../../datadir/contents.ts'
import { assertReadable } from '../../datadir/permissions.ts'
import { StoreCopies } from '../../datadir/store-copies.ts'
import type { Kv } from '../../env/mod.ts'
import { readRecords } from '../../mon/store/records.ts'
import type { StoppedOsd } from '../../osd/mod.ts'

export class Sources implements AsyncDisposable {
  readonly osds: StoppedOsd[] = []
  /** What the stores have lost, and which stores cannot be opened. */
  readonly losses: string[] = []
  readonly #copies = new StoreCopies('salvage')
  readonly #monitors: readonly string[]
  #configKeys: Promise<Map<string, string>> | undefined

  /** @param monitors the folders of the monitors. */
  constructor(monitors: readonly string[]) {
    this.#monitors = monitors
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#copies[Symbol.asyncDispose]()
  }

  /** Returns an empty temporary store. */
  async newStore(name: string): Promise<Kv> {
    const kv = await this.#copies.env.kv.open(join(this.#copies.newFolder(name, 'osd'), 'db'))
    this.#copies.defer(() => kv.close())
    return kv
  }

  async addOsd(folder: string): Promise<void> {
    const [name, block] = [basename(folder), join(folder, 'block')]
    if (!existsSync(block)) return void this.losses.push(`${block} is missing`)
    const copy = await this.#copies.ofOsd(folder)
    const describe = (text: string): string => `${name}: ${this.#copies.describe(text)}`
    const { openCopy } = await import('../../osd/mod.ts')
    try {
      const osd = await openCopy(this.#copies.env, copy)
      this.#copies.defer(() => osd.store.close())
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
      const copy = join(this.#copies.ofMonitor(folder), 'store.db')
      const kv = await this.#copies.env.kv.open(copy, { salvage: true, acceptDamage: true })
      const { records } = await readRecords(kv).finally(() => kv.close())
      for (const { key, value } of records.entries(['config-key'])) values.set(key, fromUtf8(value))
    }
    return values
  }
}
