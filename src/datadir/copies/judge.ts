// Decides why a small file differs from its copy. Users edit these files, and older releases rewrite them without updating the copy, so a
// difference is not always damage. This file has no I/O.
import { isUtf8 } from 'node:buffer'
import { textOf } from '../../base/mod.ts'
import { type Copy, looksLikeCopy, type Stamp } from './copy-file.ts'

/** Whether a text has the form of its kind of file. */
export type Form = (text: string) => boolean

/** A file as a reader has found it. */
export interface Found {
  readonly bytes: Buffer
  readonly stamp: Stamp
  /** The file's ctime, which every write and rename advances, and which no program can set. */
  readonly changedNs: bigint
  readonly nowNs: bigint
}

export type Verdict =
  /** The file counts. It is `doubtful` if damage could also explain the change. */
  | { readonly kind: 'changed'; readonly isDoubtful: boolean }
  /** An edit has left a syntax error. The file counts, so that its reader reports the error, but the copy stays. */
  | { readonly kind: 'mistyped' }
  /** The copy counts. `how` follows the file's name in a sentence. */
  | { readonly kind: 'damaged'; readonly how: string }

const isControl = (code: number): boolean => code < 0x20 && code !== 0x09 && code !== 0x0a
function hasControls(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (isControl(text.charCodeAt(i))) return true
  return false
}

export function isWellFormed(bytes: Buffer, form: Form): boolean {
  const text = textOf(bytes)
  return !hasControls(text) && !looksLikeCopy(bytes) && form(text)
}

function differsInOneBit(a: Buffer, b: Buffer): boolean {
  const at = a.findIndex((byte, i) => byte !== b[i])
  const bits = (a[at] as number) ^ (b[at] as number)
  return (bits & (bits - 1)) === 0 && a.subarray(at + 1).equals(b.subarray(at + 1))
}

function keepsMostLines(text: string, before: string): boolean {
  const kept = new Set(text.split('\n'))
  const lines = before.split('\n').filter((line) => line !== '')
  return lines.filter((line) => kept.has(line)).length * 2 > lines.length
}

/** Whether the file was last touched before the copy's content was written, so that the disk has lost the later write or rename. */
function isFromEarlier({ changedNs, nowNs }: Found, { original, writtenNs }: Copy): boolean {
  // After the clock has been set back, a new edit looks old too.
  return original !== undefined && changedNs < BigInt(original.modified) && changedNs < writtenNs && writtenNs <= nowNs
}

/** Judges a file whose content differs from the copy's. */
export function judge(file: Found, copy: Copy, form: Form): Verdict {
  if (isFromEarlier(file, copy)) return { kind: 'damaged', how: 'had returned to an earlier state' }
  const { bytes: found, stamp } = file
  const { content, original } = copy
  // Older releases and most editors replace a file. Damage never does.
  const isReplaced = original !== undefined && stamp.identity !== original.identity
  const damaged = (how: string): Verdict => ({ kind: 'damaged', how: isReplaced ? `${how} after a change that its copy may lack` : how })
  const isUnwritten = original !== undefined && !isReplaced && stamp.modified === original.modified
  const isSameSize = found.length === content.length
  const isPrefix = found.length < content.length && found.equals(content.subarray(0, found.length))
  const isValid = isWellFormed(found, form)
  const endsInLine = (): boolean => found.at(-1) !== 0x0a && content[found.length] !== 0x0a
  if (isPrefix && (!isValid || isUnwritten || endsInLine())) return damaged('was truncated')
  if (!isValid) {
    const text = textOf(found)
    const isEdit = (isReplaced || !isSameSize) && isWellFormed(found, () => true) && keepsMostLines(text, textOf(content))
    return isEdit ? { kind: 'mistyped' } : damaged('was damaged')
  }
  if (isSameSize && (isUnwritten || (isUtf8(content) && !isUtf8(found)))) return damaged('was damaged')
  if (isSameSize && differsInOneBit(found, content))
    return isReplaced ? { kind: 'changed', isDoubtful: true } : damaged('had one flipped bit')
  const isOlder = original !== undefined && BigInt(stamp.modified) < BigInt(original.modified)
  const isOverwritten = !isReplaced && (isSameSize || isPrefix || !keepsMostLines(textOf(found), textOf(content)))
  return { kind: 'changed', isDoubtful: isOlder || isOverwritten }
}
