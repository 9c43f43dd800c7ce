// The lock that lets one migration at a time write to a cluster. Each run watches one object. A run that answers a notification is alive.
// A run that does not answer is blocklisted, so none of its delayed writes can follow the writes of the new run.
import { isInterruption, logFailure, processLog, SepiolaError } from '../../base/mod.ts'
import type { IoCtx, Rados, Watch, Watcher } from '../../librados/mod.ts'

const LOCK_OBJECT = 'lock'
const ANSWER_MS = 5000

const nonceOf = (addr: string): string => addr.slice(addr.lastIndexOf('/'))

/** @param onLost is called if another run may have taken the lock. @throws SepiolaError EBUSY. */
export async function lockTarget(rados: Rados, io: IoCtx, onLost: (error: Error) => void): Promise<Watch> {
  await io.operate(LOCK_OBJECT, (op) => op.create())
  const watch = await io.watch(LOCK_OBJECT, {
    onNotify: () => {},
    onError: (cause) =>
      onLost(new SepiolaError('ESHUTDOWN', `lost the lock on the target cluster (${cause.message}); run the command again`, { cause })),
  })
  try {
    const isOther = ({ addr }: Watcher): boolean => nonceOf(addr) !== nonceOf(rados.addr)
    const others = async (): Promise<Watcher[]> => (await io.listWatchers(LOCK_OBJECT)).filter(isOther)
    if ((await others()).length === 0) return watch
    const { acks } = await io.notify(LOCK_OBJECT, undefined, { timeoutMs: ANSWER_MS })
    if (acks.length > 1) throw new SepiolaError('EBUSY', 'another migration is writing to the target cluster; wait until it has finished')
    for (const { addr } of await others()) await rados.blocklistAdd(addr)
    return watch
  } catch (error) {
    await watch.close().catch(logFailure(processLog, 'cannot release the lock of the migration', isInterruption))
    throw error
  }
}
