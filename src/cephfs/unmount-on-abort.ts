// Unmounts a file system when its command is aborted. Pending calls could wait forever, and an open session would block other clients.
import { addAbortListener } from 'node:events'
import { reportedElsewhere } from '../base/expected-errors.ts'
import type { FileSystem } from './mod.ts'

/** A failure is reported to the next caller of `unmount`. */
export const unmountOnAbort = (fs: FileSystem, signal: AbortSignal): Disposable =>
  addAbortListener(signal, () => void fs.unmount().catch(reportedElsewhere))
