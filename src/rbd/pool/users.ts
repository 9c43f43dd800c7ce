// The clients of an image, read from its header without opening it: who watches it, and who holds its lock.

import { checkOptions } from '../../base/mod.ts'
import type { CallOptions, IoCtx, LockInfo, Watcher } from '../../librados/mod.ts'
import { CALL_OPTIONS } from '../../librados/mod.ts'
import { headerObject, LOCK_NAME } from '../records/names.ts'

/** @throws RadosError ENOENT. */
export async function usersOfImage(io: IoCtx, id: string, call?: CallOptions): Promise<{ watchers: Watcher[]; lock: LockInfo }> {
  checkOptions(call, CALL_OPTIONS)
  const [watchers, lock] = await Promise.all([io.listWatchers(headerObject(id), call), io.lockInfo(headerObject(id), LOCK_NAME, call)])
  return { watchers, lock }
}
