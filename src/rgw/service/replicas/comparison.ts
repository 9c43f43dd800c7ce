// Compares one key with a destination, after a resync has sent its versions. It repairs what that sending cannot see: stale delete markers,
// the current version and legal holds. It lists a difference as a failure if the repair would remove data or shorten a retention.

import { allVersions, clientVersionId, type Version } from '../../storage/buckets/history.ts'
import { hasObjectLock } from '../../storage/buckets/locks.ts'
import { configurationOf, selectRules } from '../../workers/replication/rules.ts'
import { stateFor, withState } from '../../workers/replication/states.ts'
import type { KeyStates } from './key-states.ts'
import type { Sender, Stored } from './outgoing.ts'
import { isMissing, orRefusal, Refusal } from './refusals.ts'

/** The number of differences that a key's failure entry names. */
const NAMED_MAX = 3

/** Sends the tags and the lock of a version that has been copied. */
type Update = (version: Version) => Promise<void>

/** Returns a version's ID at the destination, or '' if the destination has no copy of it. */
function remoteIdOf({ arn }: KeyStates, sender: Sender, version: Version): string {
  const state = stateFor(version, arn)
  return !state?.copied ? '' : sender.keepsOrder ? clientVersionId(version) : (state.remoteId ?? '')
}

/** Whether the destination's current version has the same effect as the source's. */
const isCurrent = (current: Stored | undefined, newest: Version, remoteId: string): boolean =>
  newest.marker ? (current?.isMarker ?? true) : current?.id === remoteId

/**
 * Makes a plain S3 server serve the source's current version, by sending it again.
 * @param current the server's current version.
 * @param willBeRemoved says whether other work removes that version. It is asked after the source's current version has been read.
 */
export async function restoreCurrent(
  states: KeyStates,
  current: Stored | undefined,
  willBeRemoved?: (current: Stored) => Promise<boolean>,
): Promise<void> {
  const newest = (await states.history())?.newest[0]
  const state = newest && stateFor(newest, states.arn)
  if (!newest || state?.status !== 'COMPLETED') return
  if (isCurrent(current, newest, state.remoteId ?? '') || (current && (await willBeRemoved?.(current)))) return
  // An empty listing proves nothing, so the version is looked up before it is copied.
  await states.requeue(newest, { copied: !current })
}

class Comparison {
  readonly differences: string[] = []
  readonly #states: KeyStates
  readonly #sender: Sender
  readonly #update: Update

  constructor(states: KeyStates, sender: Sender, update: Update) {
    this.#update = update
    this.#states = states
    this.#sender = sender
  }

  async run(): Promise<void> {
    const { services, bucket, key, arn } = this.#states
    const own = await allVersions(services.store.context, bucket.id, key)
    const completed = own.filter((version) => stateFor(version, arn)?.status === 'COMPLETED')
    if (completed.length === 0) return
    const stored = await this.#list(completed)
    if (this.#sender.keepsOrder) await this.#compareCurrent(await this.#withoutStaleMarkers(own, stored))
    else await restoreCurrent(this.#states, stored[0])
    if (hasObjectLock(bucket)) for (const version of completed) if (!version.marker) await this.#compareLock(version)
  }

  /** The resync has just found these versions at the destination, so a listing that lacks one cannot be trusted. */
  async #list(completed: readonly Version[]): Promise<Stored[]> {
    const [states, sender] = [this.#states, this.#sender]
    const stored = await Array.fromAsync(sender.reader.versionsOf(states.key))
    const ids = new Set(['', 'null', ...stored.map(({ id }) => id)])
    const hidden = completed.find((version) => !ids.has(remoteIdOf(states, sender, version)))
    if (!hidden) return stored
    const message = `the destination's listing lacks the version ${remoteIdOf(states, sender, hidden)}`
    if (sender.hidesKeys && stored.length === 0) throw new Refusal(message)
    // The next attempt looks the version up again.
    await states.amend(hidden.id, (now) => withState(now, states.arn, { ...stateFor(now, states.arn), status: 'PENDING' }))
    throw new Error(message)
  }

  /** Lifecycle rules remove the oldest markers only at the source. A marker is therefore stale only above a version that the source has. */
  async #withoutStaleMarkers(own: readonly Version[], stored: readonly Stored[]): Promise<Stored[]> {
    const { bucket, key, arn } = this.#states
    const configuration = configurationOf(bucket)
    if (!configuration || !selectRules(configuration, key, undefined).some((rule) => rule.destination.arn === arn)) return [...stored]
    const ids = new Set(own.map(clientVersionId))
    const oldest = stored.findLastIndex(({ id }) => ids.has(id))
    const kept = new Set(stored)
    for (const marker of stored.filter(({ id, isMarker }, n) => isMarker && n < oldest && !ids.has(id))) {
      const outcome = await this.#orRefusal(() => this.#sender.removeMarker(key, marker.id, false))
      if (!(outcome instanceof Refusal)) kept.delete(marker)
    }
    return [...kept]
  }

  /** Sepiola orders versions by their IDs, so sending a version again would not make it current. */
  async #compareCurrent([current]: readonly Stored[]): Promise<void> {
    const newest = (await this.#states.history())?.newest[0]
    if (!newest || !current || stateFor(newest, this.#states.arn)?.status !== 'COMPLETED') return
    if (isCurrent(current, newest, clientVersionId(newest))) return
    const what = `${current.isMarker ? 'delete marker' : 'version'} ${current.id}`
    this.differences.push(`the destination has the newer ${what}, which replication must not remove; delete it there if it is unwanted`)
  }

  /** The resync has sent every lock that the source has. This finds the locks that only the destination has. */
  async #compareLock(version: Version): Promise<void> {
    const { services, key } = this.#states
    const id = remoteIdOf(this.#states, this.#sender, version)
    const lock =
      id === ''
        ? undefined
        : await this.#sender.reader.lockOf(key, id).catch((error) => (isMissing(error) ? undefined : Promise.reject(error)))
    const now = lock && (await this.#states.history(version.id))?.named
    if (!lock || !now) return
    if (lock.legalHold && !now.lock?.legalHold) await this.#update({ ...now, lock: { ...now.lock, holdOff: true } } as Version)
    const ownUntilMs = Math.max(services.store.context.env.clock.now(), (now.lock?.retainUntilMs ?? 0) + 1000)
    if (lock.retainUntilMs > ownUntilMs && !(await this.#sender.reader.hasDefaultRetention())) {
      const until = new Date(lock.retainUntilMs).toISOString()
      this.differences.push(`the destination retains its version ${id} until ${until}, and replication never shortens a retention`)
    }
  }

  #orRefusal<T>(action: () => Promise<T>): Promise<T | Refusal> {
    return orRefusal(this.#states.services.store.context, this.#sender.reader.checkBucket, action)
  }
}

export async function compareKey(states: KeyStates, sender: Sender, update: Update): Promise<void> {
  const outcome = await orRefusal(states.services.store.context, sender.reader.checkBucket, async () => {
    const comparison = new Comparison(states, sender, update)
    await comparison.run()
    return comparison.differences
  })
  const found = outcome instanceof Refusal ? [`cannot compare the key with the destination: ${outcome.message}`] : outcome
  const more = found.length > NAMED_MAX ? [`${found.length - NAMED_MAX} more differences`] : []
  await states.setFailure('', found.length > 0 ? [...found.slice(0, NAMED_MAX), ...more].join('; ') : undefined)
}
