// Checks that the head, the stripes and the master key of each version of a key exist, and keeps the bucket's loss records (losses.ts) true.
import { LOSS_NAMESPACE } from '../../../base/mod.ts'
import { isCode } from '../../common/errors.ts'
import { EVEN_IF_FULL } from '../../common/rados.ts'
import { type OpenedObject, openHead, tagValue } from '../../storage/buckets/heads.ts'
import { clientVersionId, headOf, tagOf } from '../../storage/buckets/history.ts'
import { readEntry } from '../../storage/buckets/index/index.ts'
import { type Bucket, type Head, headName, stripePrefixOf } from '../../storage/buckets/layout.ts'
import { type Loss, lossName, lossOf, lossRecords, removeLoss, versionOfLoss } from '../../storage/buckets/losses.ts'
import { extentsOf } from '../../storage/buckets/stripes/extents.ts'
import { readWholeHistory } from '../../storage/buckets/versions/history-records.ts'
import { readConfigKey } from '../../storage/keys/master-keys.ts'
import type { Store } from '../store.ts'
import { Findings } from './findings.ts'
import { checkReferences, sharersOf } from './shared-data.ts'

interface Missing {
  readonly kind: Loss['kind']
  readonly oid: string
  readonly reason: string
}

const MISSING = 'the RADOS object no longer exists, or is too short'

export class DataCheck {
  readonly #store: Store
  readonly #bucket: Bucket
  readonly #fix: boolean
  readonly #findings: Findings
  readonly #hasKey = new Map<string, Promise<boolean>>()
  /** The names of the loss records that this check has confirmed. */
  readonly #confirmed = new Set<string>()

  constructor(store: Store, bucket: Bucket, fix: boolean, findings: Findings) {
    this.#store = store
    this.#bucket = bucket
    this.#fix = fix
    this.#findings = findings
  }

  /** @param head the key's only head, if it has no history. */
  async check(key: string, head: Head | undefined): Promise<void> {
    const { id, versioning } = this.#bucket
    if (head) {
      const isWhole = head.size <= head.headSize && head.parts === 0 && !head.tail && !head.crypt
      return isWhole ? undefined : this.#checkVersion(key, headName(id, key), head.tag, versioning === '' ? '' : 'null')
    }
    for (const version of (await readWholeHistory(this.#store.context, id, key)).versions)
      if (!version.marker) await this.#checkVersion(key, headOf(id, key, version), tagOf(version), clientVersionId(version))
  }

  async #checkVersion(key: string, oid: string, tag: string, instance: string): Promise<void> {
    const { context } = this.#store
    const step = async (): Promise<void> => {
      const opened = await openHead(context, oid, key)
      if (opened) {
        const owner = { bucketId: this.#bucket.id, key, headTag: opened.head.tag }
        await checkReferences(this.#store, owner, opened.pieces, { fix: this.#fix, findings: this.#findings, instance })
      }
      const missing = opened ? await this.#missingOf(opened, instance) : { kind: 'data' as const, oid, reason: MISSING }
      if (!missing) return
      const loss = { bucketId: this.#bucket.id, kind: missing.kind, tag, key }
      // A client may have replaced, moved or deleted the version meanwhile.
      const now = await openHead(context, oid, key)
      if ((now && tagValue(now.head)) !== (opened && tagValue(opened.head)) || !(await versionOfLoss(context, loss))) return
      this.#findings.addDamage([{ name: key, instance, upload_id: '', rados_object: missing.oid, reason: missing.reason }])
      this.#confirmed.add(lossName(loss))
      if (this.#fix) await lossRecords(context).operate(lossName(loss), (op) => op.writeFull([]), EVEN_IF_FULL)
    }
    await this.#findings.attempt(key, step, oid, instance)
  }

  async #missingOf({ key, oid, head, pieces }: OpenedObject, instance: string): Promise<Missing | undefined> {
    const { pools } = this.#store.context
    for (const stripe of extentsOf(this.#bucket.id, pieces, head.headSize, head.headSize, head.size)) {
      const stat = () =>
        pools
          .ofStripes(stripe.pool)
          .then((pool) => pool.stat(stripe.oid))
          .catch((error: unknown) => (isCode(error, 'ENOENT') ? { size: 0 } : Promise.reject(error)))
      const found = await this.#findings.attempt(key, stat, stripe.oid, instance)
      if (found && found.size < stripe.length) return { kind: 'data', oid: stripe.oid, reason: MISSING }
    }
    const master = head.crypt?.vault ? undefined : head.crypt?.master
    if (!master) return undefined
    if (!this.#hasKey.has(master))
      this.#hasKey.set(
        master,
        readConfigKey(pools.monitors, master).then((value) => value !== undefined),
      )
    return (await this.#hasKey.get(master)) ? undefined : { kind: 'key', oid, reason: `the master key '${master}' does not exist` }
  }

  /** Removes the records of losses that have ended, for example because a master key was restored. Call it after all keys were checked. */
  async removeOutdated(): Promise<void> {
    const { context } = this.#store
    for await (const { oid } of lossRecords(context).list()) {
      const loss = lossOf({ namespace: LOSS_NAMESPACE, oid })
      if (loss?.bucketId === this.#bucket.id && !this.#confirmed.has(oid)) await removeLoss(context, loss)
    }
  }
}

/** Writes the loss records of one key, and of the objects that share its missing stripes. */
export async function recordLosses(store: Store, name: string, key: string): Promise<void> {
  const failed = await store.buckets.get(name)
  const prefixes = new Set((await recordLossesOf(store, failed, key)).flatMap((oid) => stripePrefixOf(oid) ?? []))
  const keys = new Map<string, Set<string>>()
  for (const prefix of prefixes)
    for (const { bucketId, key: sharing } of await sharersOf(store, prefix))
      if (bucketId !== failed.id || sharing !== key) keys.set(bucketId, (keys.get(bucketId) ?? new Set()).add(sharing))
  for (const other of keys.size > 0 ? await store.buckets.names() : []) {
    const bucket = await store.buckets.find(other)
    for (const sharing of keys.get(bucket?.id ?? '') ?? []) await recordLossesOf(store, bucket as Bucket, sharing)
  }
}

/** @returns the RADOS objects that are missing or unreadable. */
async function recordLossesOf(store: Store, bucket: Bucket, key: string): Promise<string[]> {
  const found = await readEntry(store.context, bucket, key)
  const findings = new Findings(undefined)
  if (found?.entry) await new DataCheck(store, bucket, true, findings).check(key, found.head)
  return (findings.toJSON().damaged_objects ?? []).map(({ rados_object: oid }) => oid)
}
