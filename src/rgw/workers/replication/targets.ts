// Replication targets: the remote S3 servers that an administrator has registered. Each belongs to one owner, and only that owner's buckets
// can replicate to it. No S3 request can supply an address.

import { pb } from '../../../../proto/mod.ts'
import { SepiolaError } from '../../../base/mod.ts'
import { isCode } from '../../common/errors.ts'
import type { IoCtx } from '../../common/rados.ts'
import type { StoreContext } from '../../storage/buckets/context.ts'
import { decodeRecord, encodeRecord } from '../../storage/buckets/layout.ts'
import type { UserStore } from '../../storage/identities/user-store.ts'
import { isUid, uniqueIdOf } from '../../storage/identities/users.ts'

const OBJECT = 'targets'
const TARGETS_MAX = 1000

/** `sepiola` keeps version IDs and dates, and `minio` keeps dates. */
export const TARGET_TYPES = ['sepiola', 'minio', 's3'] as const
export type Target = Omit<pb.RgwReplicationTarget, 'v' | 'compat'>

const decodeTarget = (bytes: Uint8Array): Target => decodeRecord(pb.RgwReplicationTarget, bytes, 'a replication target')

export class Targets {
  readonly #pool: IoCtx
  readonly #users: UserStore

  constructor({ context, users }: { readonly context: StoreContext; readonly users: UserStore }) {
    this.#pool = context.pools.buckets.withNamespace('replication')
    this.#users = users
  }

  /** Returns the ID that distinguishes an account or a user from an earlier one of the same name, or undefined if neither exists. */
  async ownerId(owner: string): Promise<string | undefined> {
    const account = await this.#users.accounts.find(owner)
    if (account) return `${owner}/${account.createdMs}`
    const user = isUid(owner) ? await this.#users.find(owner) : undefined
    return user && uniqueIdOf(user)
  }

  async all(): Promise<Target[]> {
    const targets: Target[] = []
    try {
      for await (const [, bytes] of this.#pool.omapEntries(OBJECT)) targets.push(decodeTarget(bytes))
    } catch (error) {
      if (!isCode(error, 'ENOENT')) throw error
    }
    return targets
  }

  async find(name: string): Promise<Target | undefined> {
    try {
      const bytes = (await this.#pool.omapGetByKeys(OBJECT, [name])).get(name)
      return bytes && decodeTarget(bytes)
    } catch (error) {
      if (isCode(error, 'ENOENT')) return undefined
      throw error
    }
  }
  /** Returns a target if it belongs to this owner. */
  async findFor(owner: string, name: string): Promise<Target | undefined> {
    const target = await this.find(name)
    return target && target.ownerId === (await this.ownerId(owner)) ? target : undefined
  }

  /** @throws SepiolaError EEXIST, ERANGE. */
  async add(target: Target): Promise<void> {
    const { name } = target
    if ((await this.all()).length >= TARGETS_MAX)
      throw new SepiolaError('ERANGE', `cannot add target '${name}': a cluster can have at most ${TARGETS_MAX} replication targets`)
    const record = encodeRecord(pb.RgwReplicationTarget, target)
    try {
      await this.#pool.operate(OBJECT, (op) =>
        op
          .create()
          .omapCmp(name, 'eq', '')
          .omapSet([[name, record]]),
      )
    } catch (error) {
      if (!isCode(error, 'ECANCELED')) throw error
      throw new SepiolaError('EEXIST', `replication target '${name}' already exists; change it with 'sepiola replication target modify'`)
    }
  }
  async replace(target: Target): Promise<void> {
    await this.#pool.operate(OBJECT, (op) => op.omapSet([[target.name, encodeRecord(pb.RgwReplicationTarget, target)]]))
  }
  async remove(name: string): Promise<void> {
    await this.#pool.operate(OBJECT, (op) => op.omapRmKeys([name]))
  }
}
