// Decides why a small file differs from its copy. Users edit these files, and older releases rewrite them without updating the copy, so a
// difference is not always damage. This file has no I/O.
import { isUtf8 } from 'node:buffer'
import { textOf } from '../../base/mod.ts'
import type { Copy, Stamp } from './copy-file.ts'

/** Whether a text has the form of its kind of file. */
export type Form = (text: string) => boolean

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
  return !hasControls(text) && form(text)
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

/** @param found the file's content, which differs from the copy's. */
export function judge(found: Buffer, stamp: Stamp, { content, original }: Copy, form: Form): Verdict {
  // Older releases and most editors replace a file. Damage never does.
  const isReplaced = original !== undefined && stamp.identity !== original.identity
  const damaged = (how: string): Verdict => ({ kind: 'damaged', how: isReplaced ? `${how} after a change that its copy may lack` : how })
  const isUnwritten = original !== undefined && !isReplaced && stamp.modified === original.modified
  const isSameSize = found.length === content.length
  const isPrefix = found.length < content.length && found.equals(content.subarray(0, found.length))
  const isValid = isWellFormed(found, form)
  const endsInLine = (): boolean => found.at(-1) !== 0x0a && content[found.length] !== 0x0a
  if (isPrefix && (!isValid || endsInLine())) return damaged('was truncated')
  if (!isValid) {
    const text = textOf(found)
    const isEdit = (isReplaced || !isSameSize) && !hasControls(text) && keepsMostLines(text, textOf(content))
    return isEdit ? { kind: 'mistyped' } : damaged('was damaged')
  }
  if (isSameSize && (isUnwritten || (isUtf8(content) && !isUtf8(found)))) return damaged('was damaged')
  if (isSameSize && differsInOneBit(found, content))
    return isReplaced ? { kind: 'changed', isDoubtful: true } : damaged('had one flipped bit')
  return { kind: 'changed', isDoubtful: !isReplaced && (isSameSize || isPrefix) }
}
