// Real KV stores with known content, and the means to copy, compare and read their folders.
import { createHash } from 'node:crypto'
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import type { Kv, KvOpenOptions, KvProvider } from '../../src/env/mod.ts'
import { nodeKv } from '../../src/env/node/kv.ts'
import { SimRandom } from '../../src/env/sim/mod.ts'

export const filesOf = (path: string): string[] =>
  fs
    .readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => fs.statSync(join(path, name)).isFile())
    .sort()

/** Keeps hard links. The copy of an open store that is idle is what a kill would leave. */
export function copyFolder(from: string, to: string): string {
  const copies = new Map<number, string>()
  for (const name of filesOf(from)) {
    const { ino } = fs.statSync(join(from, name))
    const linked = copies.get(ino)
    fs.mkdirSync(dirname(join(to, name)), { recursive: true })
    if (linked) fs.linkSync(linked, join(to, name))
    else fs.copyFileSync(join(from, name), join(to, name))
    copies.set(ino, join(to, name))
  }
  return to
}

/** Returns a line for each file, with its identity and its content. LevelDB's lock and its diagnostic text hold no records. */
export const stateOf = (path: string): string[] =>
  filesOf(path)
    .filter((name) => !/(^|\/)LO(CK|G)/.test(name))
    .map((name) => {
      const file = join(path, name)
      return `${name} ${fs.statSync(file).ino} ${createHash('sha1').update(fs.readFileSync(file)).digest('hex')}`
    })

/** Writes records that do not compress. Two writers with different salts produce files of the same shape, with different values. */
export class RecordWriter {
  readonly model = new Map<string, Buffer>()
  readonly #shapes = new SimRandom(1, 'shapes')
  readonly #values: SimRandom

  constructor(salt = 0) {
    this.#values = new SimRandom(salt, 'values')
  }
  /** Writes one synced batch. */
  async put(kv: Kv, names: readonly string[], bytes: number): Promise<void> {
    const ops = names.map((name) => ({ type: 'put', key: Buffer.from(name), value: Buffer.from(this.#values.bytes(bytes)) }) as const)
    await kv.batch(ops, { sync: true })
    for (const { key, value } of ops) this.model.set(String(key), value)
  }
  /** Writes batches of records of 1 KiB, some of which overwrite earlier records. */
  async write(kv: Kv, batches: number, records: number): Promise<void> {
    for (let batch = 0; batch < batches; batch++)
      await this.put(
        kv,
        Array.from({ length: records }, () => `key${1000 + this.#shapes.below(3000)}`),
        1024,
      )
  }
}

/** Moves the active log into a table, and waits for that. */
export const flushLog = async (kv: Kv): Promise<void> => kv.compact?.({ gte: Uint8Array.of(254), lt: Uint8Array.of(255) })

/** Opens a store, and returns whether it holds exactly the model's records, and what it has repaired. */
export async function readBack(
  path: string,
  model: ReadonlyMap<string, Buffer>,
  options: KvOpenOptions = {},
  provider: KvProvider = nodeKv,
): Promise<{ isWhole: boolean; repairs: string[] }> {
  const repairs: string[] = []
  const kv = await provider.open(path, { onRepair: (what) => repairs.push(what), ...options })
  try {
    let found = 0
    let right = 0
    for await (const [key, value] of kv.iterate({})) {
      found++
      if (model.get(String(Buffer.from(key)))?.equals(value)) right++
    }
    return { isWhole: found === model.size && right === found, repairs }
  } finally {
    await kv.close()
  }
}
