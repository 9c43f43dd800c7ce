// The rules for options that Ceph has and Sepiola's daemons lack. The central configuration stores them, so that scripts written for Ceph
// run, and passes them to Ceph's clients. Setting an option that nothing acts on returns a warning.
import { OptionError, type OptionName, optionSpecs, parseOption } from '../../../../base/mod.ts'
import { type CephOptionRow, cephOptionRows } from './table.ts'

let rows: ReadonlyMap<string, CephOptionRow> | undefined
function rowOf(name: string): CephOptionRow | undefined {
  rows ??= new Map(Object.entries(cephOptionRows()))
  // mgr/MODULE/MANAGER/KEY sets the option of a module for one manager.
  const [first, module, , key, ...rest] = name.split('/')
  return rows.get(key !== undefined && rest.length === 0 ? `${first}/${module}/${key}` : name)
}

export const isOwnOption = (name: string): name is OptionName => Object.hasOwn(optionSpecs, name)

/** Matches the options of librados, librbd and libcephfs, including those of later releases. */
const isClientOption = (name: string): boolean =>
  /^(?:(?:rbd|objecter|mon_client|debug)_\w{1,100}|rados_(?:osd|mon)_op_timeout)$/.test(name) ||
  (/^(?:client|fuse|ms_client|ms_mon_client)_/.test(name) && rowOf(name) !== undefined)

/** Returns Sepiola's option for the same setting, whose name ends with its unit. */
const counterpartOf = (name: string): OptionName | undefined => [`${name}_ms`, `${name}_bytes`].find(isOwnOption)

const INTEGER = /^[+-]?\d{1,20} ?[KMGTPE]?$/
const DURATION = /^(?:\d{1,20}(?:\.\d{1,9})? ?[a-z]{0,7} ?){1,6}$/
/** The values of each type, and their description. Ceph's other types are text. */
const VALUES: Readonly<Record<string, readonly [(value: string) => boolean, string]>> = {
  bool: [(value) => /^(?:true|false|on|off|yes|no|\d{1,9})$/i.test(value), 'true or false'],
  int: [(value) => INTEGER.test(value), 'a whole number'],
  uint: [(value) => INTEGER.test(value) && !value.startsWith('-'), 'a whole number that is not negative'],
  size: [(value) => /^\d{1,20} ?(?:[KMGTPE]i?)?B?$/.test(value), 'a size, such as 4096 or 4G'],
  float: [(value) => value.trim() !== '' && Number.isFinite(Number(value)), 'a number'],
  secs: [(value) => DURATION.test(value), 'a duration, such as 30 or 5m'],
  millisecs: [(value) => DURATION.test(value), 'a number of milliseconds'],
}

function checkValue(name: string, [type, , choices]: CephOptionRow, value: string): void {
  const [isValid, expected] = VALUES[type] ?? [() => true, '']
  if (!isValid(value)) throw new OptionError(`option '${name}' must be ${expected}, not '${value}'`)
  if (choices !== undefined && !choices.split('|').includes(value))
    throw new OptionError(`option '${name}' must be one of ${choices.replaceAll('|', ', ')}, not '${value}'`)
}

export interface Setting {
  readonly section: string
  readonly name: string
  readonly value: string
  readonly isFromCeph: boolean
  /** With --force, a name that Ceph 16 and 20 do not list is stored too. */
  readonly isForced: boolean
}

/**
 * Checks a setting of an option that is not Sepiola's own.
 * @returns a warning, or '' if Ceph's clients act on the option. @throws OptionError.
 */
export function checkCephOption({ section, name, value, isFromCeph, isForced }: Setting): string {
  const [row, counterpart] = [rowOf(name), counterpartOf(name)]
  const reachesClients = /^(?:global|client)/.test(section)
  const isLogLevel = !row && /^debug_\w{1,100}$/.test(name)
  const isKnown = row !== undefined || isLogLevel || (reachesClients && isClientOption(name))
  // A user of Sepiola's own programs means Sepiola's counterpart, which the usual error names.
  const isMistake = !isFromCeph && (counterpart !== undefined || isLogLevel)
  if (isForced ? !/^[\w./]{1,200}$/.test(name) : !isKnown || isMistake) parseOption(name, value)
  if (row) checkValue(name, row, value)
  if (reachesClients && isClientOption(name))
    return row || isLogLevel ? '' : `warning: ${name} is not an option of Ceph 16 or 20; it is passed to Ceph's clients unchecked`
  const stored = reachesClients ? "is stored and passed to Ceph's clients" : 'is stored'
  return `warning: ${name} ${stored}, but Sepiola does not act on it${counterpart ? `; set ${counterpart} instead` : ''}`
}

/**
 * Returns the value of a Ceph option that is not set, or undefined if Ceph has no such option.
 * @param own returns the value of one of Sepiola's options, which takes the place of Ceph's default.
 */
export function cephDefault(name: string, own: (name: OptionName) => string): string | undefined {
  const counterpart = isClientOption(name) ? undefined : counterpartOf(name)
  const row = rowOf(name)
  return row && counterpart ? String(Number(own(counterpart)) / (counterpart.endsWith('_ms') ? 1000 : 1)) : row?.[1]
}

/** Returns the type and the default of a Ceph option, for `config help`. */
export function describeCephOption(name: string): { readonly type: string; readonly default: string } | undefined {
  const row = rowOf(name)
  return row && { type: row[0], default: row[1] }
}
