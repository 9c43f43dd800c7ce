// Argument parsers for monitor commands: ids, weights, ratios and names. Each throws an error whose message is shown to the user.
import { type PgId, parsePgId, SepiolaError } from '../../../base/mod.ts'
import type { OSDMap, Pool } from '../../../maps/mod.ts'
import { listArg, textArg } from '../common/command-output.ts'
import type { CommandRequest } from '../common/service.ts'
import type { PendingMap } from '../osdmap/pending.ts'
import type { OsdMapService } from '../osdmap/service.ts'

export const invalid = (text: string): SepiolaError => new SepiolaError('EINVAL', text)
export const missing = (text: string): SepiolaError => new SepiolaError('ENOENT', text)

/** The committed map. @throws SepiolaError EAGAIN before the cluster has one. */
export function mapOf(osdmap: OsdMapService): OSDMap {
  if (!osdmap.map) throw new SepiolaError('EAGAIN', 'the cluster has no OSD map yet')
  return osdmap.map
}
/** A pool of the committed map. @throws SepiolaError ENOENT. */
export function poolNamed(osdmap: OsdMapService, name: string): Pool {
  const pool = mapOf(osdmap).poolByName(name)
  if (!pool) throw missing(`unrecognized pool '${name}'`)
  return pool
}
/** Returns a pool as it will be once pending changes are committed. @throws SepiolaError ENOENT. */
export function pendingPoolNamed(osdmap: OsdMapService, name: string): NonNullable<ReturnType<PendingMap['poolByName']>> {
  mapOf(osdmap)
  const pool = osdmap.pending.poolByName(name)
  if (!pool) throw missing(`unrecognized pool '${name}'`)
  return pool
}

/** Checks the optional pool_id of a request against its pool name. @throws SepiolaError ENOENT if the pool has been renamed since. */
export function checkPoolId(request: CommandRequest, { pending }: OsdMapService): void {
  const [id, name] = [optionalIntegerArg(request, 'pool_id'), text(request, 'pool')]
  if (id === undefined || pending.poolByName(name)?.name === pending.pools.find((pool) => pool.id === id)?.name) return
  throw missing(`pool ${id} is no longer named '${name}'`)
}

export function text(request: CommandRequest, name: string): string {
  const value = textArg(request, name)
  if (value === undefined || value === '') throw invalid(`missing required parameter ${name}`)
  return value
}
/** Whether a flag such as --yes-i-really-mean-it was given. */
export function isSet(request: CommandRequest, name: string): boolean {
  const value = request.args[name]
  return value === true || value === 'true' || value === `--${name.replaceAll('_', '-')}`
}
/** Returns true if a --yes-i-really-* confirmation was given, as a named flag or as the positional `sure` argument. */
export const isConfirmed = (request: CommandRequest): boolean =>
  isSet(request, 'yes_i_really_mean_it') ||
  isSet(request, 'yes_i_really_really_mean_it') ||
  textArg(request, 'sure')?.startsWith('--yes-i-really') === true

export function integerArg(request: CommandRequest, name: string, bounds: { min?: number; max?: number } = {}): number {
  return parseIntegerArg(name, text(request, name), bounds)
}
export function parseIntegerArg(
  name: string,
  value: string,
  { min = 0, max = Number.MAX_SAFE_INTEGER }: { min?: number; max?: number } = {},
): number {
  const n = /^-?\d{1,16}$/.test(value) ? Number(value) : Number.NaN
  if (Number.isNaN(n)) throw invalid(`error parsing integer value '${value}': ${name} is a whole number`)
  if (n < min || n > max) throw invalid(`${name} must be between ${min} and ${max}, not ${n}`)
  return n
}
export function optionalIntegerArg(request: CommandRequest, name: string, bounds: { min?: number; max?: number } = {}): number | undefined {
  return textArg(request, name) === undefined ? undefined : integerArg(request, name, bounds)
}
export function floatArg(request: CommandRequest, name: string, bounds: { min: number; max: number }): number {
  return parseFloatArg(name, text(request, name), bounds)
}
export function parseFloatArg(name: string, value: string, { min, max }: { min: number; max: number }): number {
  const n = /^[+-]?(\d+(?:\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(value) ? Number(value) : Number.NaN
  if (!(n >= min && n <= max)) throw invalid(`${name} must be a number between ${min} and ${max}, not '${value}'`)
  return n
}

export function parseBooleanArg(value: string): boolean {
  if (['true', '1', 'yes'].includes(value)) return true
  if (['false', '0', 'no'].includes(value)) return false
  throw invalid(`expecting value 'true', 'false', '0', or '1', not '${value}'`)
}

/** Looks up a CRUSH item by name. `what` is the noun for the error message. @throws SepiolaError ENOENT. */
export function crushItemOf(crush: OSDMap['crush'], word: string, what: string): number {
  const id = crush.itemId(word)
  if (id === undefined) throw missing(`${what} '${word}' does not exist`)
  return id
}
export function osdIdOf(word: string): number {
  const found = /^(?:osd\.)?(\d{1,7})$/.exec(word)
  if (!found) throw invalid(`invalid osd id '${word}'`)
  return Number(found[1])
}
/** Parses OSD ids given as "osd.1" or "1". "all", "any" and "*" select every OSD. @throws SepiolaError EINVAL if none is given. */
export function osdIds(request: CommandRequest, name: string, map: OSDMap): number[] {
  const words = listArg(request, name).filter((word) => !word.startsWith('--'))
  if (words.length === 0) throw invalid(`missing required parameter ${name}`)
  if (words.some((word) => word === 'all' || word === 'any' || word === '*')) return map.osds.map(({ id }) => id)
  return words.map(osdIdOf)
}
export function pgArg(request: CommandRequest, map: OSDMap, name = 'pgid'): PgId {
  const word = text(request, name)
  const pg = parsePgId(word)
  if (!pg) throw invalid(`invalid pgid '${word}'`)
  const pool = map.pools.get(pg.pool)
  if (!pool || pg.seed >= pool.pgNum) throw missing(`pgid '${word}' does not exist`)
  return pg
}
/** Parses a CRUSH location given as type=name words. */
export function locationArg(request: CommandRequest, name: string): Record<string, string> {
  const location: Record<string, string> = {}
  for (const word of listArg(request, name)) {
    const found = /^([A-Za-z0-9_.-]+)=([A-Za-z0-9_.-]+)$/.exec(word)
    if (!found) throw invalid(`invalid CRUSH location '${word}': expected TYPE=NAME`)
    location[found[1] as string] = found[2] as string
  }
  if (Object.keys(location).length === 0) throw invalid(`missing required parameter ${name} (type=name ...)`)
  return location
}
