// The member table of each account: the IAM names and uids of its users. It keeps names unique and enforces the account's limit.
//
// A user's entry is written before its record and removed after it, so every user is listed after a crash. An entry whose user does not
// exist is ignored, and gives way to a new user that needs its name or its place.
//
// A rename also changes the entry first. Until the record follows, a note keeps the former name, so that the user is still found by it.

import { pb } from '../../../../proto/mod.ts'
import { fromUtf8, SepiolaError, unless } from '../../../base/mod.ts'
import { accountOf, scopeOf, tenantOf, userName } from '../../access/accounts.ts'
import { allEntries, EVEN_IF_FULL, type IoCtx, type Pools, type WriteOp } from '../../common/rados.ts'
import type { Threads } from '../../common/threads/mod.ts'
import { decodeRecord, encodeRecord } from '../buckets/layout.ts'
import type { Accounts } from './accounts.ts'
import { checkName, invalid } from './records.ts'
import { Table, type TableFormat } from './table.ts'
import type { User } from './users.ts'

interface MemberEntry {
  readonly name: string
  /** The uid. */
  readonly id: string
}

const format: TableFormat<MemberEntry> = {
  table: 'members',
  noun: 'user',
  nameOf: ({ name }) => name,
  encode: (entry) => encodeRecord(pb.RgwMember, entry),
  decode: (bytes) => decodeRecord(pb.RgwMember, bytes, 'a member of an account'),
}

/** The notes are in the table's own object, under keys that the table ignores. */
const notesOf = (owner: string): string => `${format.table}/${owner}`
const notePrefix = (name: string): string => `f${name.slice(0, 256).toWellFormed().toLowerCase()}/`

export class Members {
  readonly #pool: IoCtx
  readonly #table: Table<MemberEntry>
  readonly #accounts: Accounts
  readonly #find: (uid: string) => Promise<User | undefined>

  constructor(pools: Pick<Pools, 'users'>, threads: Threads, accounts: Accounts, find: (uid: string) => Promise<User | undefined>) {
    this.#pool = pools.users.withNamespace('iam')
    this.#table = new Table(threads, this.#pool, format)
    this.#accounts = accounts
    this.#find = find
  }

  async uidOf(owner: string, name: string): Promise<string | undefined> {
    return (await this.#table.find(owner, name))?.id ?? this.#formerHolder(owner, name)
  }
  /** Returns the user whose record still has this name, although an unfinished rename has changed its entry. */
  async #formerHolder(owner: string, name: string): Promise<string | undefined> {
    for (const [, uid] of await allEntries(this.#pool, notesOf(owner), { prefix: notePrefix(name) })) {
      const user = await this.#find(fromUtf8(uid))
      if (user && accountOf(user) === owner && userName(user).toLowerCase() === name.toLowerCase()) return user.uid
    }
    return undefined
  }
  async uids(owner: string): Promise<string[]> {
    return (await this.#table.list(owner)).map(({ id }) => id)
  }

  /** Checks that a user can belong to its account. @throws SepiolaError EINVAL, ENOENT. */
  async check(user: User): Promise<void> {
    const { uid, accountId, rootUid } = user
    if (user.accountRoot && accountId === undefined) throw invalid(`user '${uid}' cannot be a root user: it belongs to no account`)
    if (accountId !== undefined) {
      const { tenant } = await this.#accounts.info(accountId)
      if (tenant !== tenantOf(uid)) throw invalid(`user '${uid}' must be in the same tenant as account '${accountId}' ('${tenant}')`)
      if (!user.accountRoot) checkName('user', user.displayName, 64)
    } else if (rootUid !== undefined) {
      const root = await this.#find(rootUid)
      if (!root || accountOf(root) !== undefined)
        throw invalid(`user '${uid}' cannot belong to '${rootUid}', which is not a standalone user`)
    }
  }

  /** Follows a change of a user's record, before the record is written. @throws SepiolaError EEXIST, EDQUOT, EINVAL, ENOENT. */
  async move(before: User, after: User): Promise<void> {
    if (accountOf(before) === accountOf(after) && userName(before) === userName(after) && !before.accountRoot === !after.accountRoot) return
    if (before.accountId !== undefined && after.accountId !== before.accountId)
      throw invalid(`user '${before.uid}' cannot leave account '${before.accountId}'`)
    await this.check(after)
    await this.#changeNote(before, after, (op, key) => op.omapSet([[key, before.uid]]))
    await this.enter(before, after)
    if (accountOf(before) !== accountOf(after)) await this.leave(before)
  }
  /** Ends a `move`, after the record has been written. */
  moved(before: User, after: User): Promise<void> {
    return this.#changeNote(before, after, (op, key) => op.omapRmKeys([key]))
  }
  /** Does nothing unless the change is a rename within an account. */
  async #changeNote(before: User, after: User, change: (op: WriteOp, key: string) => unknown): Promise<void> {
    const owner = accountOf(before)
    if (owner === undefined || owner !== accountOf(after) || userName(before) === userName(after)) return
    const key = notePrefix(userName(before)) + before.uid
    await unless(
      this.#pool.operate(notesOf(owner), (op) => change(op.assertExists(), key), EVEN_IF_FULL),
      'ENOENT',
    )
  }

  /** Makes the entry agree with the record after a failed rename. That frees the new name. */
  async revertName(before: User, after: User): Promise<void> {
    const stored = userName(before) === userName(after) ? undefined : await this.#find(before.uid)
    if (stored) await this.enter(after, stored)
  }

  /** Writes the entry of `user`, in place of the entry of `before`. @throws SepiolaError EEXIST, EDQUOT, ENOENT. */
  async enter(before: User | undefined, user: User): Promise<void> {
    const owner = accountOf(user)
    if (owner === undefined) return
    const after = { name: userName(user), id: user.uid }
    const isOwn = (entry: MemberEntry | undefined): boolean => entry !== undefined && (entry.id === user.uid || entry.id === before?.uid)
    await this.#table.change(owner, async () => {
      const other = await this.#table.find(owner, after.name)
      return other && !isOwn(other) && !(await this.#find(other.id)) ? { before: other } : {}
    })
    const max = await this.#accounts.limit(scopeOf(user), 'maxUsers')
    await this.#table.change(owner, async (count) => (count < max ? {} : { before: await this.#staleEntry(owner, isOwn) }))
    await this.#table.change(owner, async (count) => {
      const former = await this.#formerHolder(owner, after.name)
      if (former !== undefined && !isOwn({ ...after, id: former })) throw new SepiolaError('EEXIST', `user '${after.name}' already exists`)
      const [old] = await this.#table.byIds(owner, [...new Set([user.uid, before?.uid ?? user.uid])])
      if (!old && count >= max) throw new SepiolaError('EDQUOT', `cannot create another user in account '${owner}': the limit is ${max}`)
      return { before: old, after }
    })
  }
  /** Returns an entry whose user does not exist, unless the user that needs a place has one already. */
  async #staleEntry(owner: string, isOwn: (entry: MemberEntry) => boolean): Promise<MemberEntry | undefined> {
    const entries = await this.#table.list(owner)
    for (const entry of entries.some(isOwn) ? [] : entries) if (!(await this.#find(entry.id))) return entry
    return undefined
  }
  async leave(user: User): Promise<void> {
    const owner = accountOf(user)
    if (owner !== undefined) await this.#table.change(owner, async () => ({ before: (await this.#table.byIds(owner, [user.uid]))[0] }))
  }
}
