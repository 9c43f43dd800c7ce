// Capabilities for OSDs, modelled on Ceph's OSDCap. Grants are separated by commas or semicolons. A single grant must cover everything that
// an operation reads and writes. Its class methods may be allowed by several such grants.
//   allow SPEC [pool=NAME] [namespace=NAME] [object_prefix PREFIX] [tag APPLICATION KEY=VALUE] [network CIDR]
//   [allow] profile read-only|read-write|rbd|rbd-read-only [pool=NAME] [namespace=NAME] [network CIDR]
// Any other profile is accepted with a warning, and grants nothing.
// SPEC: "*" or "all"; any of r, w, x, class-read, class-write; or class NAME [METHOD]. A namespace may end in "*". KEY and VALUE may be
// "*" or "all".
import { jsonOrUndefined } from '../expected-errors.ts'
import { isInNetwork, type NetworkRange, parseNetwork } from './network.ts'
import { type CapParse, type CapReader, type CapReview, parseGrants, reviewCaps } from './words.ts'

export interface ClassCall {
  readonly name: string
  readonly method: string
  readonly write: boolean
}
export interface OsdAccess {
  readonly pool: string
  /** The pool's application metadata: for each application, its keys and values as JSON, or '' if it has none. */
  readonly applications?: Readonly<Record<string, string>>
  /** ALL_NAMESPACES for an operation on all namespaces. */
  readonly namespace: string
  /** Undefined for an operation that has no single object, such as a listing. */
  readonly object?: string
  readonly read: boolean
  readonly write: boolean
  readonly classes?: readonly ClassCall[]
  /** The client's address. */
  readonly host?: string | undefined
}
/** Not a valid namespace name, so a grant for one namespace does not cover it. */
export const ALL_NAMESPACES = '\u0001'

interface Rights {
  read: boolean
  write: boolean
  classRead: boolean
  classWrite: boolean
  /** Also allows commands to the daemon. */
  all: boolean
}
interface OsdGrant extends Readonly<Rights> {
  readonly cls?: { readonly name: string; readonly method: string | undefined } | undefined
  readonly pool?: string | undefined
  readonly namespace?: string | undefined
  readonly objectPrefix?: string | undefined
  readonly tag?: { readonly application: string; readonly key: string; readonly value: string } | undefined
  readonly network?: NetworkRange | undefined
}

const NONE: Rights = { read: false, write: false, classRead: false, classWrite: false, all: false }
const RWX: Rights = { read: true, write: true, classRead: true, classWrite: true, all: false }
const ALL: Rights = { ...RWX, all: true }

/** The grants of each profile, before pool, namespace and network restrictions. */
const profiles: Readonly<Record<string, readonly OsdGrant[]>> = {
  'read-only': [{ ...NONE, read: true }],
  'read-write': [{ ...NONE, read: true, write: true }],
  rbd: [RWX],
  // A client that opens an image may inspect its lock and register a clone as its child.
  'rbd-read-only': [
    { ...NONE, read: true, classRead: true },
    { ...NONE, objectPrefix: 'rbd_header.', cls: { name: 'rbd', method: 'child_attach' } },
    { ...NONE, objectPrefix: 'rbd_header.', cls: { name: 'rbd', method: 'child_detach' } },
  ],
}
/** Grants that apply to all pools even if the profile is restricted to one, because a clone's parent may be in another pool. */
const profileExtras: Readonly<Record<string, readonly OsdGrant[]>> = {
  rbd: [
    { ...NONE, read: true, objectPrefix: 'rbd_info' },
    { ...NONE, classRead: true, objectPrefix: 'rbd_children' },
    { ...NONE, classRead: true, objectPrefix: 'rbd_mirroring' },
  ],
}
/** librbd reads the options of a pool whenever it opens an image, also one in a namespace. */
const POOL_OPTIONS: OsdGrant = { ...NONE, namespace: '', objectPrefix: 'rbd_info', cls: { name: 'rbd', method: 'metadata_list' } }

function parseGrant(reader: CapReader): readonly OsdGrant[] {
  const allow = reader.key('allow') !== undefined
  if (reader.key('profile')) return parseProfile(reader)
  if (!allow) reader.fail()
  const rights = { ...NONE }
  let cls: OsdGrant['cls']
  const where: { -readonly [K in keyof OsdGrant]?: OsdGrant[K] } = {}
  const seen = new Set<string>()
  let isSpecified = false
  while (!reader.isGrantDone) {
    if (parsePlace(reader, where, seen)) continue
    isSpecified = true
    if (reader.key('class')) {
      if (cls) reader.fail()
      const name = reader.name()
      const atMethod = !reader.isGrantDone && !isPlace(reader)
      cls = { name, method: atMethod ? reader.name() : undefined }
    } else addRights(reader, rights)
  }
  if (!isSpecified || (cls && (rights.read || rights.write || rights.classRead || rights.classWrite))) reader.fail()
  return [{ ...rights, cls, ...where }]
}

function parseProfile(reader: CapReader): readonly OsdGrant[] {
  const name = reader.value()
  const where: { pool?: string; namespace?: string; network?: NetworkRange } = {}
  const seen = new Set<string>()
  while (!reader.isGrantDone) {
    if (!parsePlace(reader, where, seen)) reader.fail()
  }
  if (seen.has('object_prefix') || seen.has('tag')) reader.refuse("a profile can be restricted only by 'pool', 'namespace' and 'network'")
  if (!Object.hasOwn(profiles, name)) {
    if (!['osd', 'mds', 'mon', 'admin'].includes(name)) reader.format = 3
    reader.warn(`profile '${name}' is unknown and grants nothing`)
    return []
  }
  return [
    ...(profiles[name] as readonly OsdGrant[]).map((grant) => ({ ...grant, ...where })),
    ...(profileExtras[name] ?? []).map((grant) => ({ ...grant, network: where.network })),
    ...(name.startsWith('rbd') ? [{ ...where, ...POOL_OPTIONS }] : []),
  ]
}

const PLACES = ['pool', 'namespace', 'object_prefix', 'tag', 'network'] as const
const isPlace = (reader: CapReader): boolean => reader.sees(...PLACES)

function parsePlace(reader: CapReader, where: { -readonly [K in keyof OsdGrant]?: OsdGrant[K] }, seen: Set<string>): boolean {
  const place = reader.key(...PLACES)
  if (!place) return false
  reader.once(place, seen)
  switch (place) {
    case 'pool':
      where.pool = reader.value()
      if (where.pool === '') reader.refuse("the pool's name is empty")
      break
    case 'namespace':
      where.namespace = reader.value()
      break
    case 'object_prefix':
      where.objectPrefix = reader.value()
      break
    case 'network':
      where.network = parseNetwork(reader.value()) ?? reader.fail()
      break
    case 'tag': {
      const application = reader.name()
      const pattern = (): string => (reader.key('all') ? '*' : reader.name())
      const key = pattern()
      if (!reader.equals()) reader.fail()
      where.tag = { application, key, value: pattern() }
    }
  }
  return true
}

function addRights(reader: CapReader, rights: Rights): void {
  if (reader.key('*', 'all')) Object.assign(rights, ALL)
  else if (reader.key('class-read')) rights.classRead = true
  else if (reader.key('class-write')) rights.classWrite = true
  else {
    const letters = reader.match(/^[rwx]+$/) ?? reader.fail()
    rights.read ||= letters.includes('r')
    rights.write ||= letters.includes('w')
    if (letters.includes('x')) rights.classRead = rights.classWrite = true
  }
}

/** Whether an application's metadata has "key=value". "*" matches anything. */
function hasTag(applications: OsdAccess['applications'], { application, key, value }: NonNullable<OsdGrant['tag']>): boolean {
  const names = application === '*' ? Object.keys(applications ?? {}) : [application]
  return names.some((name) => {
    if (!applications || !Object.hasOwn(applications, name)) return false
    if (key === '*' && value === '*') return true
    const pairs = Object.entries(applicationMetadata(applications[name] as string))
    return pairs.some(([k, v]) => (key === '*' || k === key) && (value === '*' || v === value))
  })
}
/** Parses one application's metadata from a pool's map entry. */
export function applicationMetadata(text: string): Record<string, string> {
  if (text === '') return {}
  const parsed = jsonOrUndefined(text)
  if (typeof parsed !== 'object' || parsed === null) return {}
  return Object.fromEntries(Object.entries(parsed).filter((pair): pair is [string, string] => typeof pair[1] === 'string'))
}

const parse = (text: string): CapParse<readonly OsdGrant[]> => parseGrants(text, parseGrant)
export const reviewOsdCaps = (text: string): CapReview => reviewCaps('osd', text, parse(text))

/** Parsed OSD capabilities. An invalid string grants nothing. */
export class OsdCaps {
  readonly #grants: readonly OsdGrant[]

  constructor(text: string) {
    const parsed = parse(text)
    this.#grants = 'grants' in parsed ? parsed.grants.flat() : []
  }

  allows(access: OsdAccess): boolean {
    const { read, write, classes = [] } = access
    const called = new Set<ClassCall>()
    return this.#grants.some((grant) => {
      if ((read && !grant.read) || (write && !grant.write) || !covers(grant, access)) return false
      for (const call of classes) if (mayCall(grant, call)) called.add(call)
      return called.size === classes.length
    })
  }
  /** Whether a grant allows writing in all pools without restriction, or in this pool by name, in any namespace and under any prefix. */
  allowsWritingIn({ pool, applications, host }: Pick<OsdAccess, 'pool' | 'applications' | 'host'>): boolean {
    return this.#grants.some(({ write, pool: named, namespace, objectPrefix, tag, network }) => {
      if (!write || (network && !isInNetwork(host, network))) return false
      return named ? named === pool && (!tag || hasTag(applications, tag)) : namespace === undefined && objectPrefix === undefined && !tag
    })
  }
  /** Whether everything is allowed everywhere, including commands to the daemon. */
  allowsAll(host: string | undefined): boolean {
    return this.#grants.some(
      (g) =>
        g.all &&
        g.pool === undefined &&
        g.namespace === undefined &&
        g.objectPrefix === undefined &&
        !g.tag &&
        (!g.network || isInNetwork(host, g.network)),
    )
  }
}

const mayCall = ({ classRead, classWrite, cls }: OsdGrant, { name, method, write }: ClassCall): boolean =>
  (write ? classWrite : classRead) || (cls?.name === name && (cls.method === undefined || cls.method === method))

function covers(grant: OsdGrant, { pool, applications, namespace, object, host }: OsdAccess): boolean {
  if (grant.pool !== undefined && grant.pool !== '' && grant.pool !== pool) return false
  if (grant.namespace !== undefined) {
    const isPrefix = grant.namespace.endsWith('*')
    if (isPrefix ? !namespace.startsWith(grant.namespace.slice(0, -1)) : grant.namespace !== namespace) return false
  }
  if (grant.objectPrefix !== undefined && !(object ?? '').startsWith(grant.objectPrefix)) return false
  if (grant.tag && !hasTag(applications, grant.tag)) return false
  return !grant.network || isInNetwork(host, grant.network)
}
