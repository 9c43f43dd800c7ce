// The replication states of one key's versions for one destination: reads and changes them, and records failures.

import { S3Error } from '../../common/errors.ts'
import { newTag } from '../../storage/buckets/context.ts'
import { changeHistory, clientVersionId, firstHistory, type History, readHistory, type Version } from '../../storage/buckets/history.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { serviceCause } from '../../workers/events/record.ts'
import { KeyNotes } from '../../workers/replication/notes.ts'
import { type DestinationState, revised, stateFor, withState } from '../../workers/replication/states.ts'
import type { ReplicatorServices } from './outgoing.ts'
import { asDamage } from './source.ts'

const ATTEMPTS = 50

export class KeyStates {
  readonly services: ReplicatorServices
  readonly bucket: Bucket
  readonly key: string
  readonly arn: string
  readonly notes: KeyNotes

  constructor(services: ReplicatorServices, bucket: Bucket, key: string, arn: string) {
    this.services = services
    this.bucket = bucket
    this.key = key
    this.arn = arn
    this.notes = new KeyNotes(services.store.context, bucket.id, key, arn)
  }

  /** Reads the newest version, and the version with the given ID. */
  history(id?: string): Promise<History | undefined> {
    return readHistory(this.services.store.context, this.bucket.id, this.key, { id }, 1)
  }

  /** Returns a version by the ID that clients see. */
  async find(versionId: string): Promise<Version | undefined> {
    const history = await this.history(versionId)
    if (history || versionId !== 'null') return history?.named
    return (await firstHistory(this.services.store.context, this.bucket.id, this.key).catch(asDamage)).nullVersion
  }

  /** Changes a version's record, or its note if it is a removed marker. The index does not show states, so this needs no pending entry. */
  async amend(id: string, change: (version: Version) => Version): Promise<void> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const now = await this.history(id)
      if (!now?.named) {
        const removed = await this.notes.removed(id)
        return removed && this.notes.setRemoved(change(removed))
      }
      if (await changeHistory(this.services.store.context, this.bucket.id, this.key, now, { replace: change(now.named) })) return
    }
    throw new S3Error('OperationAborted')
  }

  /** Records the outcome of a delivery. @param version the record from before the delivery. */
  async record(version: Version, outcome: DestinationState): Promise<void> {
    const { arn } = this
    const before = stateFor(version, arn)
    if (before?.refused && !outcome.refused) await this.setFailure(clientVersionId(version), undefined)
    await this.amend(version.id, (now) => {
      const current = stateFor(now, arn)
      if ((now.replication?.revision ?? 0) === (version.replication?.revision ?? 0)) return withState(now, arn, outcome)
      // The version has changed and is queued again. It need not be copied again, unless that was requested.
      const isCopyKept = !before?.copied || current?.copied
      return withState(now, arn, current && { ...current, ...(isCopyKept && outcome), status: current.status, refused: outcome.refused })
    })
  }
  complete(version: Version, remoteId: string): Promise<void> {
    return this.record(version, { ...stateFor(version, this.arn), status: 'COMPLETED', copied: true, remoteId, refused: false })
  }

  /** Queues a version again. With `copied: false`, it is copied even if the destination has it. */
  async requeue(version: Version, { copied }: { copied: boolean }): Promise<void> {
    const again = (now: Version): Version =>
      revised(withState(now, this.arn, { ...stateFor(now, this.arn), copied, arn: this.arn, status: 'PENDING' }))
    await this.amend(version.id, again)
    await this.services.store.replication.enqueue(this.bucket, this.key, again(version))
  }

  /** Lists a failure, or removes it from the list if `reason` is undefined. @param versionId '' for a difference of the whole key. */
  async setFailure(versionId: string, reason: string | undefined): Promise<void> {
    await this.services.store.replication.queuesOf(this.bucket).setFailure(this.arn, this.key, versionId, reason)
  }

  /** Logs, lists and announces the failure of a version. */
  async reportFailure(version: Version, reason: string): Promise<void> {
    const { store, region } = this.services
    const [{ bucket, key, arn }, versionId] = [this, clientVersionId(version)]
    store.context.log.warn({ bucket: bucket.name, key, versionId, destination: arn, err: reason }, 'replication of a version failed')
    await this.setFailure(versionId, reason)
    const change = { key, versionId, size: version.entry?.size ?? 0, etag: version.entry?.etag ?? '' }
    await store.events.announce(serviceCause(newTag(store.context), region), bucket, 'Replication:OperationFailedReplication', change)
  }
}
