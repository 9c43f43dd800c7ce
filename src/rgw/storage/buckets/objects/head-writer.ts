// Replaces and removes the heads of an unversioned bucket, each in one guarded operation.
import { pb } from '../../../../../proto/mod.ts'
import type { WriteLink } from '../../../../librados/contract/write-link.ts'
import { isCode } from '../../../common/errors.ts'
import { EVEN_IF_FULL, type WriteOp } from '../../../common/rados.ts'
import type { StoreContext } from '../context.ts'
import { tagValue } from '../heads.ts'
import type { Outcome } from '../index/index.ts'
import { encodeRecord, HEAD_XATTR, type Head, TAG_XATTR } from '../layout.ts'
import type { HeadData } from '../stripes/destination.ts'

/** The state that a head must be in to be replaced. */
export type ExpectedHead = { readonly kind: 'no tails' } | { readonly kind: 'absent' } | { readonly kind: 'tag'; readonly tag: string }

interface WrittenHead {
  readonly version: number
  readonly hasReplaced: boolean
}

/** After this many overwrites in a row, the next PUT is expected to be one too. */
const OVERWRITES = 8

export class HeadWriter {
  readonly #context: StoreContext
  /**
   * On Sepiola, one guard accepts both a new key and a head without stripes. On Ceph it fails for a new key, because a guard does not see the
   * earlier steps of its operation. While this number is positive, a PUT therefore first tries an exclusive creation.
   */
  #createsFirst: number

  constructor(context: StoreContext) {
    this.#context = context
    this.#createsFirst = context.pools.kind === 'ceph' ? OVERWRITES : 0
  }

  /** @returns the new head's version, or undefined if the current head is not in the expected state. */
  async write(name: string, head: Head, data: HeadData, expected: ExpectedHead, link?: WriteLink): Promise<WrittenHead | undefined> {
    const record = encodeRecord(pb.RgwHead, head)
    let isAbsent = expected.kind === 'absent' || (expected.kind === 'no tails' && this.#createsFirst > 0)
    const build = (op: WriteOp): void => {
      if (isAbsent) op.create({ exclusive: true })
      else if (expected.kind === 'tag') op.cmpXattr(TAG_XATTR, 'eq', expected.tag)
      // An absent value and "s..." sort before "t", so no stripes can be leaked.
      else op.create().cmpXattr(TAG_XATTR, 'lt', 't')
      op.writeFull(data).setXattr(HEAD_XATTR, record).setXattr(TAG_XATTR, tagValue(head))
    }
    const { env, limits } = this.#context
    // After a long delay, the caller must renew its pending entry first.
    const deadlineMs = env.clock.now() + limits.pendingStaleMs / 8
    for (let attempt = 0; attempt < 2 && env.clock.now() <= deadlineMs; attempt++) {
      try {
        const { version, hasCreated } = await this.#context.pools.data.operate(name, build, { link })
        if (isAbsent && expected.kind === 'no tails') this.#createsFirst = OVERWRITES
        return { version, hasReplaced: !isAbsent && !hasCreated }
      } catch (error) {
        if (!isCode(error, 'ECANCELED', 'EEXIST', 'ENOENT', 'ENODATA')) throw error
        if (expected.kind !== 'no tails' || !isCode(error, 'EEXIST', 'ENOENT')) return undefined
        if (isAbsent) this.#createsFirst--
        isAbsent = !isAbsent
      }
    }
    return undefined
  }

  /** @param tag the expected value of TAG_XATTR. Default: any head without stripes. @returns undefined if the head is another. */
  async remove(name: string, tag: string | undefined, link?: WriteLink): Promise<Outcome | undefined> {
    const build = (op: WriteOp): WriteOp =>
      (tag === undefined ? op.assertExists().cmpXattr(TAG_XATTR, 'lt', 't') : op.assertExists().cmpXattr(TAG_XATTR, 'eq', tag)).remove()
    try {
      const { data } = this.#context.pools
      const options = { ...EVEN_IF_FULL, link }
      // A guard cannot be checked if the head's attributes are unreadable. An unconditional DELETE then removes the head anyway.
      const { version } = await data
        .operate(name, build, options)
        .catch((error: unknown) =>
          tag === undefined && isCode(error, 'EIO') ? data.operate(name, (op) => op.remove(), options) : Promise.reject(error),
        )
      return { kind: 'delete', version }
    } catch (error) {
      if (isCode(error, 'ENOENT')) return { kind: 'unchanged' }
      if (isCode(error, 'ECANCELED', 'ENODATA')) return undefined
      throw error
    }
  }
}
