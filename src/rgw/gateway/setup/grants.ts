// What earlier versions of the setup file have listed: its entries, and the policies, groups, keys and lifecycle rules of each entry. A list
// that has become shorter withdraws only these items, and never what an administrator has added. Without the record, nothing is withdrawn.
import { fromUtf8, unless } from '../../../base/mod.ts'
import { type IoCtx, optionsToReplace, type Pools } from '../../common/rados.ts'
import { DECLARED_LISTS, DECLARED_NAMESPACE } from '../../storage/declared.ts'
import type { Setup } from './format.ts'

type Kind = 'user' | 'group' | 'policy' | 'bucket'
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
  #stored: string | undefined
  readonly #before: Map<string, Lists>
  readonly #after: Map<string, Lists>

  private constructor(pool: IoCtx, stored: string | undefined) {
    this.isNew = stored === undefined
    this.#pool = pool
    this.#stored = stored
    this.#before = new Map(Object.entries(JSON.parse(stored ?? '{}')))
    this.#after = structuredClone(this.#before)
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

  /** Returns the names of the entries that earlier files have declared, and that are not among `now`. */
  formerEntries(kind: Kind, now: readonly { readonly name: string }[]): string[] {
    const listed = new Set(now.map(({ name }) => `${kind}/${name}`))
    return [...this.#before.keys()].flatMap((key) => (key.startsWith(`${kind}/`) && !listed.has(key) ? key.slice(kind.length + 1) : []))
  }

  /** Call it for a former entry that the store no longer has. */
  forget(kind: Kind, name: string): void {
    this.#after.delete(`${kind}/${name}`)
  }

  /** Adds what a file lists before it is applied, so that a start which is killed halfway has granted nothing unrecorded. */
  announce({ users, groups, policies, buckets }: Setup): void {
    const add = (kind: Kind, name: string, lists: { readonly [list in ListName]?: readonly string[] | undefined }): void => {
      const entry = this.of(kind, name)
      for (const [list, items] of Object.entries(lists) as [ListName, string[] | undefined][])
        entry.note(list, items && [...entry.former(list, items), ...items])
    }
    for (const { name, policies, groups, keys } of users)
      add('user', name, { policies, groups, keys: keys?.map(({ accessKey }) => accessKey) })
    for (const { name, policies } of groups) add('group', name, { policies })
    for (const { name } of policies) add('policy', name, {})
    for (const { name, lifecycle } of buckets) add('bucket', name, { lifecycle: lifecycle?.map(({ id }) => id) })
  }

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
    this.#stored = text
  }
}
