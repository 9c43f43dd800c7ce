// The mapping from each access key to its user ID, which keeps access keys unique among all accounts.
//
// A key is claimed before its user's record is written, so a crash can leave a claim whose user lacks the key. Another user takes such a
// claim over. It cannot tell a crash from a creation in progress, so the first user claims the key again after writing its record. Each
// claim asserts the version that it has read, and therefore only one of the two users keeps the key.
import { fromUtf8, SepiolaError } from '../../../base/mod.ts'
import { isCode } from '../../common/errors.ts'
import { EVEN_IF_FULL, type IoCtx } from '../../common/rados.ts'
import { UPDATE_ATTEMPTS } from './records.ts'
import type { User } from './users.ts'

const isConcurrentChange = (error: unknown): boolean => isCode(error, 'EEXIST', 'ENOENT', 'ERANGE', 'EOVERFLOW')

export class KeyClaims {
  readonly #pool: IoCtx
  readonly #find: (uid: string) => Promise<User | undefined>

  constructor(pool: IoCtx, find: (uid: string) => Promise<User | undefined>) {
    this.#pool = pool
    this.#find = find
  }

  async #read(accessKey: string): Promise<{ readonly uid: string; readonly version: number } | undefined> {
    try {
      const [{ version }, bytes] = await this.#pool.operateRead(accessKey, (op) => op.stat().read())
      return { uid: fromUtf8(bytes), version }
    } catch (error) {
      if (isCode(error, 'ENOENT')) return undefined
      throw error
    }
  }

  /** Returns the user that has claimed an access key, if its record has the key. */
  async holder(accessKey: string): Promise<User | undefined> {
    let uid: string
    try {
      uid = fromUtf8(await this.#pool.read(accessKey))
    } catch (error) {
      if (isCode(error, 'ENOENT', 'EINVAL')) return undefined
      throw error
    }
    return this.#ifHolds(uid, accessKey)
  }
  async #ifHolds(uid: string, accessKey: string): Promise<User | undefined> {
    const user = await this.#find(uid)
    return user?.keys.some((key) => key.accessKey === accessKey) ? user : undefined
  }

  /** @throws SepiolaError EEXIST if another user has the key. */
  async claim(accessKey: string, uid: string): Promise<void> {
    for (let attempt = 0; attempt < UPDATE_ATTEMPTS; attempt++) {
      const found = await this.#read(accessKey)
      if (found && found.uid !== uid && (await this.#ifHolds(found.uid, accessKey)))
        throw new SepiolaError('EEXIST', `access key '${accessKey}' already belongs to user '${found.uid}'`)
      try {
        await this.#pool.operate(accessKey, (op) =>
          (found ? op.assertVersion(found.version) : op.create({ exclusive: true })).writeFull(Buffer.from(uid)),
        )
        return
      } catch (error) {
        if (!isConcurrentChange(error)) throw error
      }
    }
    throw new SepiolaError('EAGAIN', `cannot add access key '${accessKey}': too many concurrent changes; try again`)
  }

  /** Passes a user's claim to its new ID. The claim of another user stays. */
  async move(accessKey: string, uid: string, newUid: string): Promise<void> {
    const holder = (await this.holder(accessKey))?.uid ?? uid
    if (holder === uid) await this.#pool.writeFull(accessKey, Buffer.from(newUid))
  }

  /** Removes a user's claim. The claim of another user stays. */
  async release(accessKey: string, uid: string): Promise<void> {
    const found = await this.#read(accessKey)
    if (found?.uid !== uid) return
    try {
      await this.#pool.operate(accessKey, (op) => op.assertVersion(found.version).remove(), EVEN_IF_FULL)
    } catch (error) {
      if (!isConcurrentChange(error)) throw error
    }
  }
}
