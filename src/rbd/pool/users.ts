// The users of an image, read from its header object without opening the image.

import { checkOptions } from '../../base/mod.ts'
import type { CallOptions, IoCtx, LockInfo, Watcher } from '../../librados/mod.ts'
import { CALL_OPTIONS } from '../../librados/mod.ts'
import { headerObject, LOCK_NAME } from '../records/names.ts'

/** Returns the watchers and the lock of the image with this id. @throws RadosError ENOENT. */
export async function usersOfImage(io: IoCtx, id: string, call?: CallOptions): Promise<{ watchers: Watcher[]; lock: LockInfo }> {
  call = checkOptions(call, CALL_OPTIONS)
  const [watchers, lock] = await Promise.all([io.listWatchers(headerObject(id), call), io.lockInfo(headerObject(id), LOCK_NAME, call)])
  return { watchers, lock }
}
