// What earlier versions of the setup file have listed: its users, and the policies, groups, keys and lifecycle rules of each entry. A list
// that has become shorter withdraws only these items, and never what an administrator has added. Without the record, nothing is withdrawn.
import { fromUtf8, unless } from '../../../base/mod.ts'
import { type IoCtx, optionsToReplace, type Pools } from '../../common/rados.ts'
import { DECLARED_LISTS, DECLARED_NAMESPACE } from '../../storage/declared.ts'

type Kind = 'user' | 'group' | 'bucket'
type ListName = 'secretKey' | 'policies' | 'groups' | 'keys' | 'lifecycle'
type Lists = Partial<Record<ListName, readonly string[]>>

/** The lists of one entry. */
export interface EntryGrants {
  /** Returns the items that the file has listed before, and does not list now. */
  former(list: ListName, now?: readonly string[]): string[]
  /** Records a list after it has been applied. A list that the entry does not have leaves the record as it is. */
  note(list: ListName, now: readonly string[] | undefined): void
}

export class Grants {
  /** Whether no start has written the record yet. */
  readonly isNew: boolean
  readonly #pool: IoCtx
  readonly #stored: string | undefined
  readonly #before: Map<string, Lists>
  readonly #after = new Map<string, Lists>()

  private constructor(pool: IoCtx, stored: string | undefined) {
    this.isNew = stored === undefined
    this.#pool = pool
    this.#stored = stored
    this.#before = new Map(Object.entries(JSON.parse(stored ?? '{}')))
  }

  /** @param onDamage is told if the record cannot be read. It is then written anew. */
  static async read({ users }: Pick<Pools, 'users'>, onDamage: () => void): Promise<Grants> {
    const pool = users.withNamespace(DECLARED_NAMESPACE)
    const found = await unless(
      unless(pool.read(DECLARED_LISTS), 'ENOENT').then((bytes) => ({ bytes })),
      'EIO',
    )
    if (!found) onDamage()
    return new Grants(pool, found?.bytes && fromUtf8(found.bytes))
  }

  /** Returns the names of the users that earlier files have declared. */
  users(): string[] {
    return [...this.#before.keys()].flatMap((key) => (key.startsWith('user/') ? key.slice('user/'.length) : []))
  }

  /** Only the entries for which this is called stay in the record. */
  of(kind: Kind, name: string): EntryGrants {
    const before = this.#before.get(`${kind}/${name}`) ?? {}
    const after = this.#after.get(`${kind}/${name}`) ?? { ...before }
    this.#after.set(`${kind}/${name}`, after)
    return {
      former(list, now) {
        const listed = new Set(now)
        return (before[list] ?? []).filter((item) => !listed.has(item))
      },
      note: (list, now) => void (now && Object.assign(after, { [list]: now })),
    }
  }

  async save(): Promise<void> {
    const text = JSON.stringify(Object.fromEntries(this.#after))
    if (text === this.#stored) return
    const record = Buffer.from(text)
    await this.#pool.operate(DECLARED_LISTS, (op) => op.writeFull(record), optionsToReplace(record, Buffer.from(this.#stored ?? '')))
  }
}
