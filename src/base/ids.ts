// Branded identifiers and their text forms. The brands keep an Epoch from being used as an OsdId, for example.
declare const brand: unique symbol
type Brand<T, B extends string> = T & { readonly [brand]: B }

/** A version of the OSDMap, starting at 1. 0 means that there is no map yet. */
export type Epoch = Brand<number, 'Epoch'>
/** 'mon.a', 'osd.0', 'client.admin', 'mds.a' (Ceph's entity name: type, dot, id). */
export type EntityName = Brand<string, 'EntityName'>

export const epoch = (n: number): Epoch => n as Epoch

const entityPattern = /^(mon|osd|mds|client)\.([A-Za-z0-9_.:-]{1,128})$/

/** Parses an entity name. Returns undefined if it is invalid. */
export function parseEntity(text: string): { name: EntityName; type: 'mon' | 'osd' | 'mds' | 'client'; id: string } | undefined {
  const m = entityPattern.exec(text)
  return m ? { name: text as EntityName, type: m[1] as 'mon', id: m[2] as string } : undefined
}
export const entity = (text: string): EntityName => {
  const parsed = parseEntity(text)
  if (!parsed) throw new TypeError(`invalid entity name ${JSON.stringify(text)}: expected TYPE.ID, such as client.admin`)
  return parsed.name
}

/**
 * A placement group (Ceph's pg_t), or a shard of it (spg_t) in an erasure-coded pool. The text form is the pool in decimal, a dot, the seed
 * in hex and the optional shard: "3.1f", "3.1fs2".
 */
export interface PgId {
  readonly pool: number
  readonly seed: number
  readonly shard?: number | undefined
}
const NAMES_MAX = 4096
const SEEDS = 2 ** 24
/** A cache of names by pool and seed, where both fit exactly into a number. Every message about a PG needs its name. */
const names = new Map<number, string>()
export function pgIdString({ pool, seed, shard }: PgId): string {
  if (shard !== undefined) return `${pool}.${seed.toString(16)}s${shard}`
  if (seed >= SEEDS || pool >= SEEDS) return `${pool}.${seed.toString(16)}`
  const known = names.get(pool * SEEDS + seed)
  if (known !== undefined) return known
  const name = `${pool}.${seed.toString(16)}`
  if (names.size >= NAMES_MAX) names.clear()
  names.set(pool * SEEDS + seed, name)
  return name
}
export function parsePgId(text: string): PgId | undefined {
  const m = /^(\d{1,10})\.([0-9a-f]{1,8})(?:s(\d{1,2}))?$/.exec(text)
  if (!m) return undefined
  return { pool: Number(m[1]), seed: Number.parseInt(m[2] as string, 16), ...(m[3] === undefined ? {} : { shard: Number(m[3]) }) }
}

/** A position in a PG's history (Ceph's eversion_t): ordered by epoch, then version. */
export interface Eversion {
  readonly epoch: number
  readonly version: number
}
export const ZERO_VERSION: Eversion = { epoch: 0, version: 0 }
export const compareEversion = (a: Eversion, b: Eversion): number => a.epoch - b.epoch || a.version - b.version
export const eversionString = (v: Eversion): string => `${v.epoch}'${v.version}`

/** Formats HOST:PORT, with an IPv6 address in brackets. */
export const hostPort = ({ host, port }: { readonly host: string; readonly port: number }): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`

/** Ceph's standard monitor port, which is also Sepiola's default. */
const MON_PORT = 6789

/** Parses monitor addresses: "host:port", "[v6]:port" or just a host. @throws TypeError. */
export function parseMonHosts(texts: readonly string[]): { host: string; port: number }[] {
  return texts.map((text) => {
    const m = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]\s]+))(?::(\d{1,5}))?$/.exec(text.trim())
    const port = Number(m?.[3] ?? MON_PORT)
    if (!m || port < 1 || port > 65_535) throw new TypeError(`invalid monitor address ${JSON.stringify(text)}: expected HOST:PORT`)
    return { host: (m[1] ?? m[2]) as string, port }
  })
}

/** An object in this namespace stands for data that a client has found missing. The OSDs list it as unreadable for as long as it exists. */
export const LOSS_NAMESPACE = 'sepiola.lost'
