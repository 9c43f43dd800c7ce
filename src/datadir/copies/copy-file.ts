// The checksummed copy of a small file (proto/FORMATS.md, "Copies of small files"). A copy is written after its original, and is replaced
// atomically and durably, so a failed write leaves the previous copy. A copy that a crash leaves outdated is written again by the next start.
import { createHash } from 'node:crypto'
import { type BigIntStats, fstatSync, lstatSync, readFileSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { isMissingPath, logUnless, processLog } from '../../base/mod.ts'
import { removeFile, syncFolderSync } from '../../env/node/mod.ts'
import { writeAndRename } from '../temporary-file.ts'
import { copyPathOf } from './names.ts'

/** Identifies a file and its last write. A file that replaces it, or a copy of it, has another identity. */
export interface Stamp {
  readonly identity: string
  readonly modified: string
}
const identityOf = ({ ino, birthtimeNs }: BigIntStats): string => `${ino}:${birthtimeNs}`
export const stampOf = (stats: BigIntStats): Stamp => ({ identity: identityOf(stats), modified: String(stats.mtimeNs) })

export interface Copy {
  readonly content: Buffer
  /**
   * The original when it had this content. Undefined if the copy was not written in this place: the folder has been copied since, which
   * gives every file a new identity, or the disk has returned an earlier copy or the copy of another file.
   */
  readonly original: Stamp | undefined
  /** When the copy was written, in nanoseconds. */
  readonly writtenNs: bigint
}
interface Header {
  readonly formatVersion: 1
  readonly identity: string
  readonly original: Stamp
}

const CHECKSUM_LINE_BYTES = 65
const checksumLine = (bytes: Buffer): string => `${createHash('sha256').update(bytes).digest('hex')}\n`

/** Whether bytes begin as a copy does. An original that does has received a misdirected write. */
export const looksLikeCopy = (bytes: Buffer): boolean => /^[0-9a-f]{64}\n\{"formatVersion":/.test(bytes.toString('latin1', 0, 128))

export const hasCopy = (path: string): boolean => lstatSync(copyPathOf(path), { throwIfNoEntry: false })?.isFile() === true

/** Returns undefined if the copy is missing, unreadable or damaged. */
export function readCopy(path: string): Copy | undefined {
  try {
    if (!hasCopy(path)) return undefined
    const bytes = readFileSync(copyPathOf(path))
    const body = bytes.subarray(CHECKSUM_LINE_BYTES)
    if (bytes.toString('latin1', 0, CHECKSUM_LINE_BYTES) !== checksumLine(body)) return undefined
    const end = body.indexOf('\n')
    const { formatVersion, identity, original } = JSON.parse(body.toString('utf8', 0, end)) as Header
    if (formatVersion !== 1) return undefined
    const stats = statSync(copyPathOf(path), { bigint: true })
    return { content: body.subarray(end + 1), original: identity === identityOf(stats) ? original : undefined, writtenNs: stats.mtimeNs }
  } catch (error) {
    // A start reports a denied access, with its remedy.
    return logUnless(error, processLog, `cannot read the copy of ${path}`, isMissingPath, 'EACCES')
  }
}

export function removeCopy(path: string): void {
  if (hasCopy(path)) removeFile(copyPathOf(path))
}

/**
 * Records the content that a file has now. The original is durable, so the caller's work does not fail for lack of a copy.
 * @returns the error that has left the file without a valid copy. The next start tries again, and reports a failure.
 */
export function writeCopy(path: string, content: Buffer): Error | undefined {
  try {
    const original = stampOf(statSync(path, { bigint: true }))
    const contentOf = (fd: number): Buffer => {
      const header: Header = { formatVersion: 1, identity: identityOf(fstatSync(fd, { bigint: true })), original }
      const body = Buffer.concat([Buffer.from(`${JSON.stringify(header)}\n`), content])
      return Buffer.concat([Buffer.from(checksumLine(body)), body])
    }
    writeAndRename(path, copyPathOf(path), contentOf, true)
    syncFolderSync(dirname(path))
    return undefined
  } catch (error) {
    return error as Error
  }
}

/** Removes a small file permanently. Its copy goes first, because a copy without its original means that the original was lost. */
export function removeWithCopy(path: string): void {
  removeCopy(path)
  removeFile(path)
}
