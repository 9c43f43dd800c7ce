// Ends a mount whose user has given up: its calls may wait for ever, and a session that is left open holds other clients up.
import { addAbortListener } from 'node:events'
import type { FileSystem } from './mod.ts'

/** A failure is told to whoever calls `unmount` afterwards. */
export const unmountOnAbort = (fs: FileSystem, signal: AbortSignal): Disposable =>
  addAbortListener(signal, () => void fs.unmount().catch(() => {}))
