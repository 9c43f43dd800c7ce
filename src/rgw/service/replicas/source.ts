// Reads a version at the source, and tells damage to it from a temporary error.

import { isCode, isMissingData } from '../../common/errors.ts'
import { type OpenedObject, openHead, type ReadRange } from '../../storage/buckets/heads.ts'
import { headOf, readHistory, type Version } from '../../storage/buckets/history.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { storedKey } from '../objects/encryption.ts'
import type { ReplicatorServices } from './outgoing.ts'
import { Refusal } from './refusals.ts'

/** The version's stored data is missing or unreadable. The version is FAILED until a recheck (rechecks.ts) can read it. */
export class Damage extends Refusal {
  constructor(cause: string) {
    super(`${cause}; the version is sent when it has been repaired`)
  }
}

export function asDamage(error: unknown): never {
  throw isMissingData(error) || isCode(error, 'EIO') ? new Damage(`the version cannot be read: ${(error as Error).message}`) : error
}

export class SourceKey {
  readonly #services: ReplicatorServices
  readonly #bucket: Bucket
  readonly #key: string
  readonly #signal: AbortSignal

  constructor(services: ReplicatorServices, bucket: Bucket, key: string, signal: AbortSignal) {
    this.#services = services
    this.#bucket = bucket
    this.#key = key
    this.#signal = signal
  }

  /** @returns undefined if the version has been removed meanwhile. @throws Damage. */
  async open(version: Version, want?: ReadRange): Promise<OpenedObject | undefined> {
    const { context } = this.#services.store
    const [{ id, name }, key] = [this.#bucket, this.#key]
    const opened = await openHead(context, headOf(id, key, version), key, want, this.#signal).catch(asDamage)
    if (opened?.isManifestLost) throw new Damage("the version's list of parts cannot be read")
    if (opened) return opened
    // A head is removed only after its history has dropped it, so a listed version without a head is lost.
    if (!(await readHistory(context, id, key, { id: version.id }, 1))?.named) return undefined
    context.onMissingData?.(name, key)
    throw new Damage("the version's stored data no longer exists")
  }

  /** Returns a function that reads the plain bytes [from, to). Both throw Damage. */
  async readerOf(opened: OpenedObject): Promise<(from: number, to: number) => AsyncGenerator<Uint8Array>> {
    const { store, keys } = this.#services
    const [bucket, signal] = [this.#bucket, this.#signal]
    if (opened.head.crypt?.mode === 'SSE-C')
      throw new Refusal("the object is encrypted with a client's key (SSE-C), which the gateway does not have")
    const cryptKey = await storedKey({ headers: new Map(), keys, store }, bucket, opened).catch(asDamage)
    return async function* (from, to) {
      try {
        yield* store.objects.read(bucket, opened, from, to, signal, cryptKey)
      } catch (error) {
        asDamage(error)
      }
    }
  }
}
