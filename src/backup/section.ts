// The interface between a backup repository and the kinds of data in it. A backup consists of named sections. A section is a sorted
// sequence of records, and a record refers to chunks of data. Equal chunks, and unchanged runs of records, are stored once.
import type { Rados } from '../librados/mod.ts'

/** The keyed hash of a chunk's content, as 32 hexadecimal digits. */
export type ChunkId = string

/** The names of all temporary snapshots begin with this text. */
export const SNAPSHOT_PREFIX = 'sepiola-backup-'
/** The repository's ID follows the prefix. Any other snapshot is a user's. */
export const isBackupSnapshot = (name: string): boolean =>
  name.startsWith(SNAPSHOT_PREFIX) && /^[0-9a-f]{16}$/.test(name.slice(SNAPSHOT_PREFIX.length))

/** The names of images and directories that a restore has not completed begin with this text. */
export const RESTORE_PREFIX = 'sepiola-restore-'

export const CHUNK_BYTES_MAX = 8 * 2 ** 20

export interface BackupRecord {
  /** Unique within the section. Records are sorted by the bytes of their keys. */
  readonly key: Uint8Array
  /** At most 1 MiB. It must stay the same while the data does, or every backup stores the record again. */
  readonly value: Uint8Array
  /** Every chunk that the record needs. A chunk that no record lists is deleted by `prune`. */
  readonly chunks: readonly ChunkId[]
}

export interface SectionWriter {
  /** Adds a record, whose key must be greater than the previous key. Wait for one call before the next. */
  add(record: BackupRecord): Promise<void>
  /**
   * Returns this key's record from the latest backup of the same cluster, which may be an interrupted backup. The caller decides by the
   * record's value whether its chunks are still current. A record whose chunks are missing is not returned. Calls may overlap.
   */
  previous(key: Uint8Array): Promise<BackupRecord | undefined>
}

/** Reads throw SepiolaError EBADMSG, which names the damaged file. */
export interface SectionReader {
  readonly name: string
  get(key: Uint8Array): Promise<BackupRecord | undefined>
  /** Yields the records whose keys begin with the prefix, in order. */
  records(prefix?: Uint8Array): AsyncGenerator<BackupRecord>
}

export interface ChunkReader {
  /** Returns a chunk's verified content, which the caller must not change. */
  get(id: ChunkId): Promise<Uint8Array>
}

interface Context {
  readonly rados: Rados
  readonly signal: AbortSignal
  /** Tells the user about something that was left out or changed. */
  note(text: string): void
}

export interface CaptureContext extends Context, ChunkReader {
  /**
   * The name for temporary snapshots in the cluster. It is the same for all backups to one repository, and only one of them runs at a
   * time. A snapshot that already has this name was left by a killed backup, and must be removed.
   */
  readonly snapshotName: string
  /** Stores a chunk of at most CHUNK_BYTES_MAX. Calls may overlap, and wait while the target is busy. */
  put(bytes: Uint8Array): Promise<ChunkId>
  /** Counts bytes that were read from the cluster. */
  countRead(bytes: number): void
  /** Writes a section. Its name begins with the kind's name and a slash. Sections are written one at a time. */
  section(name: string, fill: (writer: SectionWriter) => Promise<void>): Promise<void>
}

/** One part of a backup, and the name to restore it under. A bucket, pool, image (POOL/[NAMESPACE/]IMAGE) or directory ([FS:]/PATH). */
export interface Selection {
  readonly type: 'bucket' | 'pool' | 'image' | 'directory'
  readonly name: string
  readonly as?: string | undefined
}

export interface RestoreContext extends Context, ChunkReader {
  readonly backupId: string
  /** Undefined if the whole backup is restored. */
  readonly selection: Selection | undefined
  /** Returns the sections whose names begin with the prefix, in the order in which they were written. */
  sections(prefix: string): SectionReader[]
}

/** A step of a restore. The steps that have begun and finished are recorded in the cluster, so a killed restore can be repeated. */
export interface RestoreStep {
  /** A unique name for messages, such as "bucket photos". */
  readonly name: string
  /** Whether the step would overwrite something. If any new step would, the restore is refused before it changes anything. */
  conflicts(): Promise<boolean>
  /** @param isResumed whether an earlier restore of this backup was interrupted in this step. */
  run(isResumed: boolean): Promise<void>
}

export interface DataKind {
  /** Writes the kind's sections. Removes its temporary snapshots, even if it fails. */
  capture(context: CaptureContext): Promise<void>
  /** Returns the steps for the context's selection, which may be none. It changes nothing. */
  plan(context: RestoreContext): Promise<RestoreStep[]>
}
