// The record of what a server's configuration has created. After a lost disk, a server applies it before the restore. The restore then
// needs to tell these users, groups, buckets and objects, which only stand in for those of the backup, from what clients have
// created.
//
// An entry is written after its item, so a crash makes the item look like a client's, which a restore never discards.
import { fromUtf8, unless, utf8 } from '../../base/mod.ts'
import { allEntries, type IoCtx, type Pools } from '../common/rados.ts'

/** In the meta pool. */
export const DECLARED_NAMESPACE = 'declared'
/** The omap keys are the unique IDs of users, and the IDs of groups and buckets. */
const IDENTITIES = 'identities'
/** A JSON object that has the lists of each entry of the file under KIND/NAME (gateway/setup/grants.ts). Only this record is backed up. */
export const DECLARED_LISTS = 'lists'
type Lists = Record<string, Record<string, string[]>>
/** The omap has the ETag of each seeded key. */
const seedsOf = (bucket: string): string => `seeds/${bucket}`

export class Declared {
  readonly #pool: IoCtx

  constructor({ users }: Pick<Pools, 'users'>) {
    this.#pool = users.withNamespace(DECLARED_NAMESPACE)
  }

  async addIdentity(id: string): Promise<void> {
    await this.#pool.omapSet(IDENTITIES, [[id, '']])
  }
  async identities(): Promise<Set<string>> {
    return new Set((await allEntries(this.#pool, IDENTITIES)).map(([id]) => id))
  }

  /** Whether a setup file has been applied to this store. */
  async hasLists(): Promise<boolean> {
    return (await unless(this.#pool.stat(DECLARED_LISTS), 'ENOENT')) !== undefined
  }
  /** Adds what the file of a restored store had listed, so that the next start withdraws the items that the file no longer has. */
  async addLists(saved: Uint8Array): Promise<void> {
    const stored = await unless(this.#pool.read(DECLARED_LISTS), 'ENOENT')
    const all: Lists = stored ? JSON.parse(fromUtf8(stored)) : {}
    for (const [entry, lists] of Object.entries<Lists[string]>(JSON.parse(fromUtf8(saved))))
      for (const [name, items] of Object.entries(lists))
        all[entry] = { ...all[entry], [name]: [...new Set([...(all[entry]?.[name] ?? []), ...items])] }
    await this.#pool.writeFull(DECLARED_LISTS, utf8(JSON.stringify(all)))
  }

  async addSeed(bucket: string, key: string, etag: string): Promise<void> {
    await this.#pool.omapSet(seedsOf(bucket), [[key, utf8(etag.replaceAll('"', ''))]])
  }
  /** Returns the ETags by key, without quotes. */
  async seeds(bucket: string): Promise<Map<string, string>> {
    return new Map((await allEntries(this.#pool, seedsOf(bucket))).map(([key, etag]) => [key, fromUtf8(etag)]))
  }
}
