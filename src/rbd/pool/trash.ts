// Moves images to the trash, where they have no name, and brings them back or removes them.

import { checkOptions } from '../../base/mod.ts'
import { absent, isCode } from '../../librados/mod.ts'
import { type IoCtx, RadosError } from '../../librados/types.ts'
import type { LongCallOptions } from '../image/resize.ts'
import { LONG_CALL_OPTIONS } from '../image/resize.ts'
import { addToDirectory, checkImageName, idOf, lookUpId, releaseName, removeFromDirectory, takeName } from '../records/directory.ts'
import { checkChangeable } from '../records/features.ts'
import { readHeader } from '../records/header.ts'
import { headerObject } from '../records/names.ts'
import { forgetTrashed, listTrash, lookUpTrashed, setTrashed } from '../records/trash.ts'
import { checkNoGroup, removeTrashed } from './remove.ts'

/** @returns its id. @throws RadosError ENOENT, EBUSY (it is open elsewhere), EMLINK (it is in a group). */
export async function moveToTrash(io: IoCtx, name: string, keepMs = 0): Promise<string> {
  const spec = `${io.poolName}/${name}`
  const id = await idOf(io, name)
  const header = await readHeader(io, id)
  checkChangeable(spec, header)
  checkNoGroup(spec, header)
  if ((await io.listWatchers(headerObject(id))).length > 0)
    throw new RadosError('EBUSY', `image ${spec} is open elsewhere (it has watchers)`)
  const nowMs = io.client.env.clock.now()
  await setTrashed(io.withFullTry(), {
    id,
    name,
    source: 'user',
    state: 'normal',
    deleted: new Date(nowMs),
    deferredUntil: new Date(nowMs + keepMs),
  })
  await releaseName(io, name)
  await removeFromDirectory(io, name, id)
  return id
}

/** @returns the name it has now. @throws RadosError ENOENT, EEXIST, EBUSY (it is half removed, or the source of a migration). */
export async function restoreFromTrash(io: IoCtx, id: string, asName?: string): Promise<string> {
  const entry = await lookUpTrashed(io, id)
  if (entry.source === 'migration' || entry.source === 'removing' || entry.state === 'removing') {
    throw new RadosError('EBUSY', `image ${id} ('${entry.name}') is being ${entry.source === 'migration' ? 'migrated' : 'removed'}`)
  }
  const name = asName ?? entry.name
  checkImageName(name)
  try {
    await takeName(io, name, id)
  } catch (error) {
    if (!isCode(error, 'EEXIST') || (await lookUpId(io, name)) !== id) throw error
  }
  await addToDirectory(io, name, id)
  await forgetTrashed(io, id)
  return name
}

/** @throws RadosError ENOENT, EPERM (kept until later), ENOTEMPTY, EBUSY. */
export async function removeFromTrash(io: IoCtx, id: string, given: LongCallOptions & { force?: boolean } = {}): Promise<void> {
  checkOptions(given, { ...LONG_CALL_OPTIONS, force: 'boolean' })
  const { force = false, ...options } = given
  const entry = await lookUpTrashed(io, id)
  if (!force && entry.deferredUntil.getTime() > io.client.env.clock.now()) {
    throw new RadosError('EPERM', `image ${id} ('${entry.name}') is kept in the trash until ${entry.deferredUntil.toISOString()}`)
  }
  if (entry.state === 'restoring') throw new RadosError('EBUSY', `image ${id} ('${entry.name}') is being restored`)
  await removeTrashed(io, entry, options)
}

/** Removes what users have put there and need not be kept any longer. @returns the ids removed. @throws why one stays, after all others are gone. */
export async function purgeTrash(io: IoCtx, options: LongCallOptions & { expiredBefore?: Date } = {}): Promise<string[]> {
  checkOptions(options, { ...LONG_CALL_OPTIONS, expiredBefore: 'object' })
  const until = options.expiredBefore?.getTime() ?? io.client.env.clock.now()
  const due = (await listTrash(io)).filter(
    ({ source, deferredUntil }) => (source === 'user' || source === 'user_parent') && deferredUntil.getTime() <= until,
  )
  // Round after round, since a parent goes only after its clones.
  for (let left = due.map(({ id }) => id); left.length > 0; ) {
    const refusals = new Map<string, RadosError>()
    for (const id of left) {
      await removeFromTrash(io, id, { signal: options.signal, force: true }).catch(async (error) => {
        if (!isCode(error, 'ENOENT', 'ENOTEMPTY', 'EBUSY', 'EMLINK', 'EOPNOTSUPP')) throw error
        if (await absent(lookUpTrashed(io, id))) refusals.set(id, error)
      })
    }
    if (refusals.size === left.length) throw refusals.values().next().value
    left = [...refusals.keys()]
  }
  return due.map(({ id }) => id)
}
