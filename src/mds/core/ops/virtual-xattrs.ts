// Ceph's virtual extended attributes: statistics, layouts, quotas and settings.
import { Cap } from '../../../../proto/mod.ts'
import { fromUtf8, MdsMay } from '../../../base/mod.ts'
import { FILE, hasWriter } from '../clients/cap-rules.ts'
import { FSCRYPT_KEYS, isFscryptTooLarge, withValue } from '../clients/fscrypt.ts'
import { BLANK_INODE, type InodeData } from '../format/records.ts'
import { MdsError } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import { inheritedLayout, layoutText, pairsIn, parseLayout, wholeNumber } from './layouts.ts'
import { type Request, W_OK } from './request.ts'
import { isSetting, settingText, withSetting } from './settings.ts'

const LAYOUT = /^ceph\.(file|dir)\.layout(?:\.(\w+))?$/
const QUOTA = /^ceph\.quota(?:\.(max_bytes|max_files))?$/

const isFscrypt = (name: string): boolean => name === FSCRYPT_KEYS.auth || name === FSCRYPT_KEYS.file
export const isVirtual = (name: string): boolean => name.startsWith('ceph.')

/** Returns the value of a virtual attribute, or undefined if the inode does not have it. */
export function virtualValue(request: Request, inode: Inode, name: string): string | number | undefined {
  const [, kind, field] = LAYOUT.exec(name) ?? []
  if (kind) return (kind === 'dir' ? inode.isDir : inode.isFile) ? layoutText(request, inode, field) : undefined
  if (!inode.isDir) return undefined
  const { files, subdirs, quotaMaxBytes, quotaMaxFiles, rstat } = inode.data
  const { rbytes, rfiles, rsubdirs, rctime } = rstat
  switch (name) {
    case 'ceph.dir.entries':
      return files + subdirs
    case 'ceph.dir.files':
      return files
    case 'ceph.dir.subdirs':
      return subdirs
    case 'ceph.dir.rentries':
      return rfiles + rsubdirs
    case 'ceph.dir.rfiles':
      return rfiles
    case 'ceph.dir.rsubdirs':
      return rsubdirs
    case 'ceph.dir.rbytes':
      return rbytes
    case 'ceph.dir.rctime':
      return `${rctime.sec}.${String(rctime.nsec).padStart(9, '0')}`
    case 'ceph.quota':
      return quotaMaxBytes + quotaMaxFiles === 0 ? undefined : `max_bytes=${quotaMaxBytes} max_files=${quotaMaxFiles}`
    case 'ceph.quota.max_bytes':
      return quotaMaxBytes || undefined
    case 'ceph.quota.max_files':
      return quotaMaxFiles || undefined
    default:
      return settingText(inode, name)
  }
}

/** Sets a virtual attribute. An empty value removes it. */
export function setVirtual(request: Request, bytes: Uint8Array): void {
  const { msg } = request
  const { inode } = request.target(msg.ino, msg.path)
  request.may(inode, MdsMay.vxattr)
  const value = fromUtf8(bytes)
  const quota = QUOTA.exec(msg.name)
  const [, kind, field] = LAYOUT.exec(msg.name) ?? []
  if (quota) setQuota(request, inode, quota[1], value)
  else if (kind === 'dir' ? inode.isDir : kind === 'file' && inode.isFile) setLayout(request, inode, field, value)
  else if (isSetting(msg.name)) {
    if (request.core.format < 3) throw new MdsError('EOPNOTSUPP', 'the previous release would drop the setting')
    if (!request.isOwner(inode)) throw new MdsError('EPERM')
    store(request, inode, { settings: withSetting(inode, msg.name, value, request.isCeph) })
  } else if (isFscrypt(msg.name) && inode.isFile && !request.isCeph && request.isPrivileged) setFscrypt(request, inode, bytes)
  else throw new MdsError(kind || request.isCeph ? 'EINVAL' : 'EOPNOTSUPP')
}

function store(request: Request, inode: Inode, changes: Partial<InodeData>, notify?: () => void): void {
  const { core } = request
  const txn = core.begin('virtual xattr')
  txn.touch(inode)
  Object.assign(inode.data, changes)
  txn.changed(inode, core.now())
  core.complete(txn, request, { ino: inode.ino })
  const target = request.stat(inode)
  request.changed(txn.commit())
  notify?.()
  request.reply({ target })
}

/** Ceph's clients set these fields with setattr. Root sets them here to copy a file. */
function setFscrypt(request: Request, inode: Inode, value: Uint8Array): void {
  if (request.core.format < 3) throw new MdsError('EOPNOTSUPP', 'the previous release would drop the setting')
  if (isFscryptTooLarge({ auth: value })) throw new MdsError('E2BIG')
  request.demand([[inode, FILE | Cap.authShared | Cap.authExcl]])
  store(request, inode, { settings: withValue(inode.data.settings, request.msg.name, value) })
}

function setLayout(request: Request, inode: Inode, field: string | undefined, value: string): void {
  request.access(inode, W_OK)
  const isRemoval = value === '' && field !== 'pool_namespace'
  if (isRemoval && (inode.isFile || field !== undefined)) throw new MdsError(request.isCeph ? 'ENODATA' : 'EINVAL')
  const layout = isRemoval ? BLANK_INODE.layout : parseLayout(request, inheritedLayout(request, inode), field, value)
  if (inode.isFile) {
    // Ceph's clients set the layout of a file that they have just created and still have open.
    request.demand([[inode, FILE, request.isCeph]])
    // Existing data is stored according to the old layout.
    if (inode.data.size > 0 || inode.data.truncateFrom > 0 || hasWriter(inode)) throw new MdsError('ENOTEMPTY')
  }
  store(request, inode, { layout, layoutSet: !isRemoval && inode.isDir })
}

function setQuota(request: Request, dir: Inode, field: string | undefined, value: string): void {
  const { core } = request
  if (!dir.isDir) throw new MdsError('EINVAL', 'a quota can only be set on a directory')
  if (!request.isOwner(dir)) throw new MdsError('EPERM')
  const limits = parseQuota(dir, field, value)
  request.demand([[dir, Cap.xattrShared]])
  core.rstats.propagate()
  store(request, dir, limits, () => {
    core.realms.refreshBelow(dir)
    core.quotas.report(dir)
  })
}

function parseQuota({ data }: Inode, field: string | undefined, value: string): Pick<InodeData, 'quotaMaxBytes' | 'quotaMaxFiles'> {
  if (value === '' && field === undefined) return { quotaMaxBytes: 0, quotaMaxFiles: 0 }
  const next = { quotaMaxBytes: data.quotaMaxBytes, quotaMaxFiles: data.quotaMaxFiles }
  const pairs = field === undefined ? pairsIn(value) : [[field, value === '' ? '0' : value]]
  for (const [key, text = ''] of pairs) {
    if (key === 'max_bytes') next.quotaMaxBytes = byteCount(text)
    else if (key === 'max_files') next.quotaMaxFiles = wholeNumber(text)
    else throw new MdsError('EINVAL', `unknown quota field '${key}': expected max_bytes or max_files`)
  }
  return next
}
/** Parses a number with an optional binary unit, such as 10G, 10Gi or 10GiB. */
function byteCount(text: string): number {
  const [, digits = text, unit = ''] = /^\+?(\d{1,15})(?:([KMGTP])i?)?B?$/.exec(text) ?? []
  const bytes = wholeNumber(digits) * 1024 ** (unit === '' ? 0 : 1 + 'KMGTP'.indexOf(unit))
  if (!Number.isSafeInteger(bytes)) throw new MdsError('EINVAL', `the quota ${text} is too large`)
  return bytes
}
