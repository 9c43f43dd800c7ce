// The small files of a data directory that have a copy, and how they are read. A reader gets the copy's content in place of a damaged file,
// and changes nothing. The start repairs the file (repair-files.ts).
import { closeSync, existsSync, fstatSync, lstatSync, openSync, readFileSync } from 'node:fs'
import { basename, dirname, isAbsolute, join } from 'node:path'
import { jsonOrUndefined } from '../../base/mod.ts'
import { isBadSector } from '../bad-sector.ts'
import { DAEMON_FOLDER } from '../daemon-folder.ts'
import { type Copy, readCopy, type Stamp, stampOf } from './copy-file.ts'
import { type Form, isWellFormed, judge, type Verdict } from './judge.ts'

interface Kind {
  /** The form tells the file from the other small files, whose content a misdirected write can bring. */
  readonly form: (text: string, folder: string) => boolean
  /** Whether a missing file has been lost. Some files are removed on purpose, by users or by older releases, which leave the copy. */
  readonly isLost: (folder: string) => boolean
}

const jsonWith =
  (...fields: string[]): Form =>
  (text) => {
    const value = jsonOrUndefined(text)
    return typeof value === 'object' && value !== null && fields.some((field) => field in value)
  }
const pemOf =
  (label: string): Form =>
  (text) =>
    text.includes(`${label}-----`) && text.split('-----BEGIN ').length === text.split('-----END ').length
const keyringOf =
  (entityPrefix: string): Form =>
  (text) =>
    text.includes(`[${entityPrefix}`) && text.includes('key') && text.includes('=')
const certificate = pemOf('CERTIFICATE')
const privateKey = pemOf('PRIVATE KEY')

/** Returns undefined for the data directory, and for a daemon's disk that is not reached through its link. */
const daemonIn = (folder: string): string | undefined =>
  DAEMON_FOLDER.test(basename(folder)) && !isDirectory(folder) ? basename(folder) : undefined
const isDirectory = (folder: string): boolean => existsSync(join(folder, 'cluster.json'))

function keyring(text: string, folder: string): boolean {
  const daemon = daemonIn(folder)
  if (daemon === undefined) return keyringOf(isDirectory(folder) ? 'client.admin' : '')(text)
  return keyringOf(daemon.startsWith('mon.') ? 'mon.' : `${daemon.startsWith('rgw.') ? 'client.' : ''}${daemon}]`)(text)
}
function mark(text: string, folder: string): boolean {
  const [id = '', owner] = text.trim().split(' ')
  const daemon = daemonIn(folder)
  const isInPlace = daemon === undefined ? owner === undefined || !isDirectory(folder) : owner === daemon
  return id.length === 36 && id.split('-').length === 5 && isInPlace
}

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
  ['cluster.json', { form: jsonWith('fsid'), isLost: unless('provisioning') }],
  ['directory.id', { form: mark, isLost: always }],
  ['directory.path', { form: (text) => isAbsolute(text), isLost: always }],
  ['machine.keyring', { form: keyringOf('client.machine.'), isLost: always }],
  // A user may take the administrator's key off a machine that has joined.
  ['keyring', { form: keyring, isLost: unless('machine.keyring') }],
  ['ceph.client.admin.keyring', { form: keyringOf('client.admin'), isLost: unless('machine.keyring') }],
  ['ceph.conf', { form: (text) => text.includes('='), isLost: unless('machine.keyring') }],
  ['osd.json', { form: jsonWith('whoami'), isLost: always }],
  ['disks.json', { form: jsonWith('disks'), isLost: always }],
  ['dashboard.json', { form: jsonWith('formatVersion'), isLost: never }],
  ['others.json', { form: jsonWith('monHosts'), isLost: never }],
  ['mkfs.json', { form: jsonWith('monmap'), isLost: never }],
  ['ca-key.pem', { form: privateKey, isLost: unlessReplaced('ca.pem') }],
  ['s3-ca.pem', { form: certificate, isLost: unlessReplaced('s3-cert.pem') }],
  ...['ca', 'cert', 's3-cert'].map((name) => [`${name}.pem`, { form: certificate, isLost: always }] as const),
  ...['key', 's3-key'].map((name) => [`${name}.pem`, { form: privateKey, isLost: always }] as const),
  ['host_ed25519', { form: privateKey, isLost: never }],
  ['password', { form: (text) => text.trim() !== '', isLost: never }],
])

/** The form of the small file at a path. */
export const formOf =
  (path: string): Form =>
  (text) =>
    SMALL_FILES.get(basename(path))?.form(text, dirname(path)) === true

/**
 * Whether the disk has put an earlier copy, or the copy of another file, beside a well-formed file. Such a copy has a valid checksum, but was
 * written for another place. That is true of all copies after the folder has been copied, so the neighbours decide.
 */
function isMisplaced(path: string, copy: Copy): boolean {
  if (copy.original) return false
  const others = [...SMALL_FILES.keys()].flatMap((name) => (name === basename(path) ? [] : (readCopy(join(dirname(path), name)) ?? [])))
  return !isWellFormed(copy.content, formOf(path)) || others.filter(({ original }) => original).length * 2 > others.length
}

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
    const stats = fstatSync(fd, { bigint: true })
    const stamp = stampOf(stats)
    const found = readFileSync(fd)
    if (found.equals(copy.content)) return { kind: 'intact', copy, found, stamp }
    if (isWellFormed(found, formOf(path)) && isMisplaced(path, copy)) return { kind: 'unprotected' }
    const file = { bytes: found, stamp, changedNs: stats.ctimeNs, nowNs: BigInt(Date.now() + 1) * 1_000_000n }
    return { ...judge(file, copy, formOf(path)), copy, found, stamp }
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
