// The pool options that guide the PG autoscaler. `osd pool create` and `osd pool set` take them with the same names and rules.
import type { Pool } from '../../../../maps/mod.ts'
import { textArg } from '../../common/command-output.ts'
import type { CommandRequest } from '../../common/service.ts'
import { autoscaleModes, optionOf, PG_NUM_MAX } from '../../osdmap/autoscale.ts'
import { invalid, parseBooleanArg, parseFloatArg, parseIntegerArg } from '../args.ts'

type Options = Pool['options']

function parseMode(value: string): string {
  if (!autoscaleModes.some((mode) => mode === value)) throw invalid(`specified invalid mode ${value}: expected on, off or warn`)
  return value
}
/** Parses a size such as 1000000, 500G or 2Ti. */
export function parseBytes(name: string, value: string): number {
  const [, digits, unit = ''] = /^(\d{1,16})(?:([KMGTP])i?)?B?$/.exec(value) ?? []
  const bytes = Number(digits) * 1024 ** (unit === '' ? 0 : 1 + 'KMGTP'.indexOf(unit))
  if (!Number.isSafeInteger(bytes)) throw invalid(`invalid ${name} '${value}': expected a size below 8P, such as 500G`)
  return bytes
}

/** A result of 0 removes the option. */
const PARSERS = new Map<string, (value: string) => string | number>([
  ['pg_autoscale_mode', parseMode],
  ['bulk', (value) => Number(parseBooleanArg(value))],
  ['pg_num_min', (value) => parseIntegerArg('pg_num_min', value, { max: PG_NUM_MAX })],
  ['pg_num_max', (value) => parseIntegerArg('pg_num_max', value, { max: PG_NUM_MAX })],
  ['pg_autoscale_bias', (value) => parseFloatArg('pg_autoscale_bias', value, { min: 0, max: 1000 })],
  ['target_size_bytes', (value) => parseBytes('target_size_bytes', value)],
  ['target_size_ratio', (value) => parseFloatArg('target_size_ratio', value, { min: 0, max: 1e6 })],
])
export const AUTOSCALE_OPTIONS = [...PARSERS.keys()]

/** @param name One of AUTOSCALE_OPTIONS. @throws SepiolaError EINVAL. */
export function withAutoscaleOption(before: Options, name: string, value: string): Options {
  const options = { ...before }
  const parsed = PARSERS.get(name)?.(value)
  if (parsed) options[name] = String(parsed)
  else delete options[name]
  const [least, most] = [optionOf({ options }, 'pg_num_min'), optionOf({ options }, 'pg_num_max')]
  if (most > 0 && least > most) throw invalid(`pg_num_min ${least} is greater than pg_num_max ${most}: change one of them`)
  return options
}

/** Returns the options that the arguments of `osd pool create` set. @throws SepiolaError EINVAL. */
export const autoscaleOptionsOf = (request: CommandRequest, defaultMode: string): Options =>
  AUTOSCALE_OPTIONS.reduce(
    (options: Options, name) => {
      const value = textArg(request, name === 'pg_autoscale_mode' ? 'autoscale_mode' : name)
      return value === undefined ? options : withAutoscaleOption(options, name, value)
    },
    defaultMode === 'on' ? {} : { pg_autoscale_mode: parseMode(defaultMode) },
  )

/** Returns the nearest number of PGs that pg_num_min and pg_num_max allow. */
export const withinBounds = (options: Options, pgNum: number): number =>
  Math.min(Math.max(pgNum, optionOf({ options }, 'pg_num_min')), optionOf({ options }, 'pg_num_max') || PG_NUM_MAX)

/** @throws SepiolaError EINVAL. */
export function checkBounds(options: Options, pgNum: number): void {
  const bound = withinBounds(options, pgNum)
  if (bound > pgNum) throw invalid(`specified pg_num ${pgNum} < pg_num_min ${bound}: lower pg_num_min first`)
  if (bound < pgNum) throw invalid(`specified pg_num ${pgNum} > pg_num_max ${bound}: raise pg_num_max first`)
}
