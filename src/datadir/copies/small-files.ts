// The small files of a data directory that have a copy, and how they are read. A reader gets the copy's content in place of a damaged file,
// and changes nothing. The start repairs the file (repair-files.ts).
import { closeSync, existsSync, fstatSync, lstatSync, openSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { jsonOrUndefined } from '../../base/mod.ts'
import { isBadSector } from '../bad-sector.ts'
import { type Copy, readCopy, type Stamp, stampOf } from './copy-file.ts'
import { type Form, judge, type Verdict } from './judge.ts'

interface Kind {
  readonly form: Form
  /** Whether a missing file has been lost. Some files are removed on purpose, by users or by older releases, which leave the copy. */
  readonly isLost: (folder: string) => boolean
}

function json(text: string): boolean {
  const value = jsonOrUndefined(text)
  return typeof value === 'object' && value !== null && Object.keys(value).length > 0
}
const keyring: Form = (text) => text.includes('[') && text.includes('key') && text.includes('=')
const pem: Form = (text) => text.includes('-----BEGIN ') && text.split('-----BEGIN ').length === text.split('-----END ').length
const line: Form = (text) => text.trim() !== ''
const mark: Form = (text) => text.slice(0, 36).split('-').length === 5

const always = (): boolean => true
const never = (): boolean => false
const unless =
  (name: string): Kind['isLost'] =>
  (folder) =>
    !existsSync(join(folder, name))
/** A CA's file is removed when the certificate that it belongs to is replaced. */
const unlessReplaced =
  (name: string): Kind['isLost'] =>
  (folder) =>
    inspect(join(folder, name)).kind === 'intact'

/** In the order of their repair: a file comes before the file that its `isLost` inspects. */
export const SMALL_FILES: ReadonlyMap<string, Kind> = new Map<string, Kind>([
  ['cluster.json', { form: json, isLost: unless('provisioning') }],
  ['directory.id', { form: mark, isLost: always }],
  ['directory.path', { form: line, isLost: always }],
  ['machine.keyring', { form: keyring, isLost: always }],
  // A user may take the administrator's key off a machine that has joined.
  ['keyring', { form: keyring, isLost: unless('machine.keyring') }],
  ['ceph.client.admin.keyring', { form: keyring, isLost: unless('machine.keyring') }],
  ['ceph.conf', { form: (text) => text.includes('='), isLost: unless('machine.keyring') }],
  ['osd.json', { form: json, isLost: always }],
  ['disks.json', { form: json, isLost: always }],
  ['dashboard.json', { form: json, isLost: never }],
  ['others.json', { form: json, isLost: never }],
  ['mkfs.json', { form: json, isLost: never }],
  ['ca-key.pem', { form: pem, isLost: unlessReplaced('ca.pem') }],
  ['s3-ca.pem', { form: pem, isLost: unlessReplaced('s3-cert.pem') }],
  ...['ca', 'cert', 'key', 's3-cert', 's3-key'].map((name) => [`${name}.pem`, { form: pem, isLost: always }] as const),
  ['host_ed25519', { form: pem, isLost: never }],
  ['password', { form: line, isLost: never }],
])

export type Finding =
  /** The file has no valid copy, is a link of the user's, or has been removed on purpose. */
  | { readonly kind: 'unprotected' }
  | ((Verdict | { readonly kind: 'intact' }) & { readonly copy: Copy; readonly found: Buffer; readonly stamp?: Stamp })

/** Compares a file with its copy. `found` is empty if the file is missing or unreadable. @throws the system's error, except EIO. */
export function inspect(path: string): Finding {
  const kind = SMALL_FILES.get(basename(path))
  const copy = kind && readCopy(path)
  if (!kind || !copy) return { kind: 'unprotected' }
  const gone = (how: string): Finding => ({ kind: 'damaged', how, copy, found: Buffer.alloc(0) })
  const entry = lstatSync(path, { throwIfNoEntry: false })
  if (!entry) return kind.isLost(dirname(path)) ? gone('was missing') : { kind: 'unprotected' }
  if (!entry.isFile()) return { kind: 'unprotected' }
  let fd: number | undefined
  try {
    fd = openSync(path, 'r')
    const [stamp, found] = [stampOf(fstatSync(fd, { bigint: true })), readFileSync(fd)]
    return { ...(found.equals(copy.content) ? { kind: 'intact' } : judge(found, stamp, copy, kind.form)), copy, found, stamp }
  } catch (error) {
    if (isBadSector(error)) return gone('was unreadable')
    throw error
  } finally {
    if (fd !== undefined) closeSync(fd)
  }
}

/** Reads any file as `readFileSync` does, but from its copy if it is damaged. */
export function readSmallFile(path: string): Buffer {
  const finding = inspect(path)
  if (finding.kind === 'unprotected') return readFileSync(path)
  return finding.kind === 'damaged' ? finding.copy.content : finding.found
}
