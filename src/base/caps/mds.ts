// Capabilities for metadata servers, with Ceph's grammar and semantics (MDSAuthCaps). Grants are separated by commas or semicolons, and a
// single grant must allow each request:
//   allow r|rw[f][p][s]|*|all [fsname=NAME] [path=DIR] [root_squash] [uid=N [gids=N,...]] [network CIDR]
// The rights are r (read), w (write), f (write to a full pool), p (quotas and layouts) and s (snapshots). A bare "allow", as in older
// daemon keys, means rwps.
import { isInNetwork, type NetworkRange, parseNetwork } from './network.ts'
import { type CapParse, type CapReader, type CapReview, parseGrants, reviewCaps } from './words.ts'

/** The rights, as bits. */
export const MdsMay = { read: 1, write: 2, full: 4, vxattr: 8, snapshot: 16 } as const
const RIGHTS: Readonly<Record<string, number>> = {
  r: MdsMay.read,
  w: MdsMay.write,
  f: MdsMay.full,
  p: MdsMay.vxattr,
  s: MdsMay.snapshot,
}
/** All rights except `full`, so that the usual client key cannot overfill a pool. */
const ALL = MdsMay.read | MdsMay.write | MdsMay.vxattr | MdsMay.snapshot

export interface MdsGrant {
  readonly rights: number
  /** "*" also allows commands to the MDS itself. */
  readonly isAll: boolean
  /** The path components from the root. Empty for the whole file system. */
  readonly path: readonly string[]
  readonly fsName: string | undefined
  readonly rootSquash: boolean
  readonly uid: number | undefined
  readonly gids: readonly number[]
  readonly network: NetworkRange | undefined
}

const ID_MAX = 2 ** 32 - 1
function id(reader: CapReader): number {
  const n = Number(reader.match(/^\d{1,10}$/) ?? reader.fail())
  return n <= ID_MAX ? n : reader.fail()
}

function parseGrant(reader: CapReader): MdsGrant {
  if (!reader.key('allow')) reader.fail()
  const bits = reader.isGrantDone ? 'rwps' : (reader.match(/^(\*|all|r|rw[fps]*)$/) ?? reader.fail())
  const isAll = bits === '*' || bits === 'all'
  let path: string[] = []
  let fsName: string | undefined
  let network: NetworkRange | undefined
  let rootSquash = false
  let uid: number | undefined
  let gids: number[] = []
  const seen = new Set<string>()
  while (!reader.isGrantDone) {
    const clause = reader.key('path', 'fsname', 'network', 'root_squash', 'uid', 'gids') ?? reader.fail()
    reader.once(clause, seen)
    switch (clause) {
      case 'path':
        path = reader
          .value()
          .split('/')
          .filter((name) => name !== '')
        break
      case 'fsname':
        fsName = reader.value()
        break
      case 'network':
        network = parseNetwork(reader.value()) ?? reader.fail()
        break
      case 'root_squash':
        rootSquash = true
        break
      case 'uid':
        if (!reader.equals()) reader.fail()
        uid = id(reader) || undefined
        if (uid === undefined) reader.warn('uid=0 allows every user, as in Ceph')
        break
      case 'gids':
        if (!reader.equals()) reader.fail()
        gids = [id(reader)]
        while (reader.continuesWith(/^\d+$/)) gids.push(id(reader))
    }
  }
  if (gids.length > 0 && uid === undefined) reader.refuse("'gids' applies only together with a 'uid' other than 0")
  const rights = isAll ? ALL : [...bits].reduce((sum, letter) => sum | (RIGHTS[letter] as number), 0)
  return { rights, isAll, path, fsName, rootSquash, uid, gids, network }
}

const parse = (text: string): CapParse<MdsGrant> => parseGrants(text, parseGrant)
const grantsOf = (text: string): readonly MdsGrant[] => {
  const parsed = parse(text)
  return 'grants' in parsed ? parsed.grants : []
}
export const reviewMdsCaps = (text: string): CapReview => reviewCaps('mds', text, parse(text))
/** Whether the capabilities allow commands to an MDS, which requires "allow *" without conditions. */
export const mayCommandMds = (text: string): boolean =>
  grantsOf(text).some(
    ({ isAll, path, fsName, rootSquash, uid, network }) =>
      isAll && path.length === 0 && !fsName && !rootSquash && uid === undefined && !network,
  )

/** The user on whose behalf a request is made. */
export interface MdsCaller {
  readonly uid: number
  readonly gid: number
  readonly gids: readonly number[]
}
/** The file or directory that a request concerns. */
export interface MdsSubject {
  /** The path components from the root. Undefined if the path is no longer known and the caller has held the inode since it was. */
  readonly path: readonly string[] | undefined
  readonly uid: number
  readonly gid: number
  readonly mode: number
}
/** A new owner or group. */
export interface MdsNewOwner {
  readonly uid?: number | undefined
  readonly gid?: number | undefined
}

const isBelow = (path: MdsSubject['path'], directory: readonly string[]): boolean =>
  path === undefined || directory.every((name, i) => path[i] === name)
const has = (rights: number, want: number): boolean => (rights & want) === want

/** The grants of a key that apply to one file system and one client. It is exported because type declarations refer to it. */
export class MdsAccess {
  readonly #grants: readonly MdsGrant[]
  /** The rights that apply to every path and user. This is the fast path for most keys. */
  readonly #everywhere: number

  constructor(grants: readonly MdsGrant[]) {
    this.#grants = grants
    const plain = grants.filter(({ path, rootSquash, uid }) => path.length === 0 && !rootSquash && uid === undefined)
    // A single grant must allow all of the requested rights.
    this.#everywhere = plain.reduce((most, { rights }) => (has(rights, most) ? rights : most), 0)
  }
  isFree(want: number): boolean {
    return has(this.#everywhere, want)
  }
  /** Whether a single grant allows all of the requested rights. */
  allows(want: number, subject: MdsSubject, caller: MdsCaller, newOwner: MdsNewOwner = {}): boolean {
    return this.isFree(want) || this.#grants.some((grant) => allows(grant, want, subject, caller, newOwner))
  }
  /** Whether any user with this key could have these rights. An owner always could, by changing the mode. */
  mayEver(want: number, subject: MdsSubject): boolean {
    const isEver = (grant: MdsGrant): boolean => {
      const { uid = 1, gids } = grant
      if (uid === subject.uid) return has(grant.rights, want) && isBelow(subject.path, grant.path)
      return allows({ ...grant, rootSquash: false }, want, subject, { uid, gid: gids[0] ?? 1, gids }, {})
    }
    return this.isFree(want) || this.#grants.some(isEver)
  }
  /** Whether a single grant gives every user these rights on the path. */
  allowsAnyone(want: number, path: MdsSubject['path']): boolean {
    return this.#grants.some(
      (grant) => has(grant.rights, want) && isBelow(path, grant.path) && !grant.rootSquash && grant.uid === undefined,
    )
  }
}
export const FULL_MDS_ACCESS = new MdsAccess(grantsOf('allow *'))

function allows(grant: MdsGrant, want: number, subject: MdsSubject, { uid, gid, gids }: MdsCaller, newOwner: MdsNewOwner): boolean {
  if (!has(grant.rights, want) || !isBelow(subject.path, grant.path)) return false
  if (grant.rootSquash && (want & MdsMay.write) !== 0 && (uid === 0 || gid === 0)) return false
  if (grant.uid === undefined) return true
  if (grant.uid !== uid) return false
  const groups = [gid, ...gids].filter((one) => grant.gids.includes(one))
  if (grant.gids.length > 0 && groups.length === 0) return false
  // With a grant for one user, the file's mode must also allow that user the access.
  const isOwner = subject.uid === uid
  if (newOwner.uid !== undefined && newOwner.uid !== subject.uid) return false
  if (newOwner.gid !== undefined && newOwner.gid !== subject.gid && !(isOwner && groups.includes(newOwner.gid))) return false
  const bits = subject.mode >> (isOwner ? 6 : groups.includes(subject.gid) ? 3 : 0)
  return ((want & MdsMay.read) === 0 || (bits & 4) !== 0) && ((want & MdsMay.write) === 0 || (bits & 2) !== 0)
}

/** Returns a key's access to this file system from this host, or undefined if it has none or the string is invalid. */
export function mdsAccess(text: string, fsName: string, host?: string): MdsAccess | undefined {
  const grants = grantsOf(text).filter(
    (grant) =>
      (grant.fsName === undefined || grant.fsName === '*' || grant.fsName === fsName) &&
      (!grant.network || isInNetwork(host, grant.network)),
  )
  return grants.length === 0 ? undefined : new MdsAccess(grants)
}
