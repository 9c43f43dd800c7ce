// The values that a task throws: MdsError if it fails, LoadNeeded if it needs data from the metadata pool, and WaitNeeded if it must wait
// for clients. A task throws before it changes anything, so after a load or wait it is run again from the start.
import type { ErrorCode } from '../../../base/mod.ts'
import type { Inode } from './inode.ts'
import type { OmapRead } from './overlay.ts'

export class MdsError {
  readonly code: ErrorCode
  readonly text: string
  constructor(code: ErrorCode, text = '') {
    this.code = code
    this.text = text
  }
}

export type ReadRange = { readonly after: string; readonly max: number } | { readonly keys: readonly string[] }
/** A request to read one object. Tasks that need the same read share it. */
export class LoadNeeded {
  readonly key: string
  readonly oid: string
  readonly range: ReadRange
  /** Receives the result, merged with the overlay. @throws CorruptRecord. */
  readonly apply: (read: OmapRead) => void
  /** Only reads with the same `tag` are shared. */
  constructor(oid: string, range: ReadRange, apply: (read: OmapRead) => void, tag = '') {
    this.key = `${tag}\u0002${'keys' in range ? `${oid}\u0000${range.keys.join('\u0000')}` : `${oid}\u0001${range.after}`}`
    this.oid = oid
    this.range = range
    this.apply = apply
  }
}
/** Suspends a task until the caps on one of these inodes change or its dirfrags are unfrozen. */
export class WaitNeeded {
  readonly inodes: readonly Inode[]
  constructor(inodes: readonly Inode[]) {
    this.inodes = inodes
  }
}
/** A protocol violation. It ends only the sender's session. */
export class MalformedMessage {
  readonly why: string
  constructor(why: string) {
    this.why = why
  }
}
