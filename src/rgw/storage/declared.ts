// The record of what a setup file has created. After a lost disk, a server applies its file before the restore. The restore then needs to
// tell these users, groups and objects, which only stand in for those of the backup, from what clients have created.
//
// An entry is written after its item, so a crash makes the item look like a client's, which a restore never discards.
import { fromUtf8, utf8 } from '../../base/mod.ts'
import { allEntries, type IoCtx, type Pools } from '../common/rados.ts'

/** In the meta pool. */
export const DECLARED_NAMESPACE = 'declared'
/** The omap keys are the unique IDs of users and the IDs of groups. */
const IDENTITIES = 'identities'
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

  async addSeed(bucket: string, key: string, etag: string): Promise<void> {
    await this.#pool.omapSet(seedsOf(bucket), [[key, utf8(etag.replaceAll('"', ''))]])
  }
  /** Returns the ETags by key, without quotes. */
  async seeds(bucket: string): Promise<Map<string, string>> {
    return new Map((await allEntries(this.#pool, seedsOf(bucket))).map(([key, etag]) => [key, fromUtf8(etag)]))
  }
}
