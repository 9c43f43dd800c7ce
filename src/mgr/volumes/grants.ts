// The edits of a client's capabilities that give or revoke its access to one subvolume. Other grants are left as they are.

export type Caps = Readonly<Record<string, string>>
export type AccessLevel = 'r' | 'rw'

/** Where a subvolume's names and data are. */
export interface Place {
  readonly path: string
  readonly pool: string
  readonly namespace: string
}

const LEVELS: readonly AccessLevel[] = ['r', 'rw']
/** Names with other characters are quoted. */
const word = (text: string): string => (/^[\w./-]+$/.test(text) ? text : `"${text}"`)
const mdsGrant = (level: AccessLevel, { path }: Place): string => `allow ${level} path=${word(path)}`
const osdGrant = (level: AccessLevel, { pool, namespace }: Place): string =>
  `allow ${level} pool=${word(pool)}${namespace === '' ? '' : ` namespace=${word(namespace)}`}`

/** Whether a grant can name the place exactly. In a namespace, a final asterisk would be a wildcard. */
export const isGrantable = (place: Place): boolean => !/["',;*\\]/.test(Object.values(place).join(''))

const grantsIn = (text: string | undefined): string[] => (text ? text.split(',') : [])
/** Removes one copy only. Subvolumes in the same pool each have their own copy of an OSD grant. */
function withoutOne(grants: readonly string[], grant: string): string[] {
  const index = grants.findIndex((one) => one.trim() === grant)
  return grants.filter((_, n) => n !== index)
}
const withLists = (caps: Caps, mds: readonly string[], osd: readonly string[]): Caps =>
  Object.fromEntries(Object.entries({ ...caps, mds: mds.join(',').trim(), osd: osd.join(',').trim() }).filter(([, text]) => text !== ''))

function withoutGrants(caps: Caps, place: Place): Caps {
  let [mds, osd] = [grantsIn(caps['mds']), grantsIn(caps['osd'])]
  for (const level of LEVELS) {
    const rest = withoutOne(mds, mdsGrant(level, place))
    if (rest.length < mds.length) [mds, osd] = [rest, withoutOne(osd, osdGrant(level, place))]
  }
  return withLists(caps, mds, osd)
}

export function withAccess(caps: Caps, place: Place, level: AccessLevel): Caps {
  const rest = withoutGrants(caps, place)
  const mds = [...grantsIn(rest['mds']), mdsGrant(level, place)]
  return withLists({ mon: 'allow r', ...rest }, mds, [...grantsIn(rest['osd']), osdGrant(level, place)])
}

/** Returns no capabilities at all if the client had only the grants that `withAccess` gave it. */
export function withoutAccess(caps: Caps, place: Place): Caps {
  const rest = withoutGrants(caps, place)
  const { mon, ...others } = rest
  return mon === 'allow r' && others['mds'] === undefined && others['osd'] === undefined ? others : rest
}
