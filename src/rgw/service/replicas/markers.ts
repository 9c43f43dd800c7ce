// Creates and removes delete markers at a destination. Only a marker that replication has created or copied is ever removed.
//
// Sepiola knows its replicas. A plain S3 server does not, so the source must learn the ID of each marker, even if a response is lost.

import type { pb } from '../../../../proto/mod.ts'
import { clientVersionId, pendingWork, type Version } from '../../storage/buckets/history.ts'
import { keepsNotes } from '../../workers/replication/notes.ts'
import { stateFor, withState } from '../../workers/replication/states.ts'
import { restoreCurrent } from './comparison.ts'
import type { KeyStates } from './key-states.ts'
import type { Outgoing, Sender, Stored } from './outgoing.ts'
import { orRefusal, Refusal, unlessRefused } from './refusals.ts'

/** A signed request is valid for this long, and the clocks of both servers must agree as closely. */
const SIGNATURE_MS = 15 * 60_000

export class MarkerDelivery {
  readonly #states: KeyStates
  readonly #sender: Sender

  constructor(states: KeyStates, sender: Sender) {
    this.#states = states
    this.#sender = sender
  }

  /** Creates a marker on a plain S3 server. The caller drops the transit note. @returns that ID, or '' if none was created. */
  async create(outgoing: Outgoing): Promise<string> {
    const { key, notes, services } = this.#states
    const { context } = services.store
    const { version, state } = outgoing
    // A marker that is sent again must not leave its earlier copy behind.
    if (state.remoteId) await this.#sender.removeMarker(key, state.remoteId, true).catch(unlessRefused)
    const aboveId = keepsNotes(context) ? await this.#current().then((current) => current?.id ?? '', unlessRefused) : undefined
    if (aboveId !== undefined) await notes.setTransit({ id: version.id, aboveId, sentMs: context.env.clock.now() })
    const id = await this.#sender.copy(outgoing)
    // If the key is already deleted, MinIO returns the ID of the existing marker.
    return id === aboveId ? '' : id
  }

  /** Completes a marker if its interrupted `create` has taken effect. Nothing else has been sent for the key since. */
  async adopt(marker: Version, { aboveId, sentMs }: pb.RgwVersionInTransit): Promise<void> {
    const next = await this.#versionAbove(aboveId).catch(unlessRefused)
    if (next?.isMarker && Math.abs(next.mtimeMs - sentMs) < SIGNATURE_MS) await this.#states.complete(marker, next.id)
  }

  /** Removes the marker of a removal note. @param isRetry whether a removal that has been refused is tried again. */
  async remove(id: string, isRetry: boolean): Promise<void> {
    const [states, sender] = [this.#states, this.#sender]
    const { notes, arn } = states
    const marker = await notes.removed(id)
    const state = marker && stateFor(marker, arn)
    if (!marker || (state?.status === 'REFUSED' && !isRetry)) return
    const now = await states.history(clientVersionId(marker))
    // A restore or a resync can bring the marker back. If the whole key was purged, the removal would reveal the replicas of its versions.
    if (now?.newest[0] && !now.named?.marker) {
      const outcome = await orRefusal(states.services.store.context, sender.reader.checkBucket, () => this.#remove(marker))
      if (outcome instanceof Refusal) {
        await states.reportFailure(marker, `the delete marker was removed, but not at the destination: ${outcome.message}`)
        return notes.setRemoved(withState(marker, arn, { ...state, arn, status: 'REFUSED', refused: true }))
      }
    }
    if (state?.refused && !now?.named) await states.setFailure(clientVersionId(marker), undefined)
    await notes.dropRemoved(id)
  }

  async #remove(marker: Version): Promise<void> {
    const [states, sender] = [this.#states, this.#sender]
    const state = stateFor(marker, states.arn)
    if (sender.keepsOrder) return sender.removeMarker(states.key, clientVersionId(marker), !marker.replication?.replica && !marker.isNull)
    if (!state) return
    // On MinIO, consecutive markers can share an ID.
    const newest = (await states.history())?.newest[0]
    if (newest?.marker && stateFor(newest, states.arn)?.remoteId === state.remoteId && state.remoteId) return
    if (state.remoteId) await sender.removeMarker(states.key, state.remoteId, true)
    // The version beneath the marker can be an older version that has arrived late.
    await this.#current().then((current) => restoreCurrent(states, current, (found) => this.#hasRemoval(found, marker)), unlessRefused)
  }

  /** Whether a version at the destination is the copy of another removed marker, whose own removal then restores the current version. */
  async #hasRemoval({ id, isMarker }: Stored, except: Version): Promise<boolean> {
    const { services, bucket, key, arn, notes } = this.#states
    if (!isMarker) return false
    for await (const { note } of pendingWork(services.store.context, bucket.id, key)) {
      const removedId = note && notes.removedIdIn(note)
      const other = removedId && removedId !== except.id && (await notes.removed(removedId))
      if (other && stateFor(other, arn)?.remoteId === id) return true
    }
    return false
  }

  async #current(): Promise<Stored | undefined> {
    for await (const stored of this.#sender.reader.versionsOf(this.#states.key)) return stored
    return undefined
  }

  /** Returns the version that follows the given version, or the oldest version if `id` is ''. */
  async #versionAbove(id: string): Promise<Stored | undefined> {
    let newer: Stored | undefined
    for await (const stored of this.#sender.reader.versionsOf(this.#states.key)) {
      if (stored.id === id) return newer
      newer = stored
    }
    return id === '' ? newer : undefined
  }
}
