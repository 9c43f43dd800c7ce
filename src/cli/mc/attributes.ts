// --preserve: a file's mode, owner and times, in the metadata field in which MinIO's client keeps them.
import { chmodSync, statSync, utimesSync } from 'node:fs'
import { setOwnerIfRoot } from '../../env/node/modes.ts'
import type { Content } from './upload.ts'

const HEADER = 'x-amz-meta-mc-attrs'
const SECOND_NS = 1_000_000_000n

const timeText = (ns: bigint): string => `${ns / SECOND_NS}#${ns % SECOND_NS}`

export function attributeHeader(path: string): Content['headers'] {
  const { atimeNs, mtimeNs, mode, uid, gid } = statSync(path, { bigint: true })
  return { [HEADER]: `atime:${timeText(atimeNs)}/gid:${gid}/mode:${mode}/mtime:${timeText(mtimeNs)}/uid:${uid}` }
}

/** Gives a file the attributes that its object has. Only root can set the owner, and a stored mode never makes a program set-user-ID. */
export function applyAttributes(path: string, headers: Content['headers']): void {
  const fields = new Map((headers[HEADER] ?? '').split('/').map((field) => field.split(':') as [string, string]))
  function numberOf(name: string): number | undefined {
    const text = fields.get(name)
    if (text === undefined) return undefined
    const [, whole, nanoseconds = 0] = /^(-?\d{1,12})(?:#(-?\d{1,9}))?$/.exec(text) ?? []
    if (whole === undefined) throw new Error(`invalid value '${text}' for ${name} in the object's attributes: copy it without --preserve`)
    return Number(whole) + Number(nanoseconds) / Number(SECOND_NS)
  }
  const [uid, gid, mode, atime, mtime] = ['uid', 'gid', 'mode', 'atime', 'mtime'].map(numberOf)
  if (uid !== undefined && gid !== undefined) setOwnerIfRoot(path, uid, gid)
  if (mode !== undefined) chmodSync(path, mode & 0o777)
  if (mtime !== undefined) utimesSync(path, new Date((atime ?? mtime) * 1000), new Date(mtime * 1000))
}
