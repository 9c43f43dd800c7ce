// `ceph tell DAEMON config ...`: the commands for a daemon's own options, shared by monitors and OSDs.

import type { Options } from '../config/option-values.ts'
import { type OptionName, optionNames, optionSpecs } from '../config/options.ts'
import { OptionError, parseOption } from '../config/parse-option.ts'
import { unknownOption } from '../config/unknown-option.ts'
import { SepiolaError } from '../errors.ts'

export interface ConfigCommand {
  readonly permission: 'r' | 'rw'
  /** Argument names in order. */
  readonly args: readonly string[]
  /** @throws SepiolaError ENOENT for an unknown option, EINVAL for an invalid value. */
  run(options: Options, args: Readonly<Record<string, unknown>>): object
}

function named({ var: name }: Readonly<Record<string, unknown>>): OptionName {
  const known = optionNames.find((option) => option === String(name).replaceAll('-', '_'))
  if (!known) throw new SepiolaError('ENOENT', unknownOption(String(name), optionNames))
  return known
}

/**
 * Implements `ceph tell DAEMON injectargs '--osd-max-backfills 3 --debug=1'`. It sets all options, or none if any is invalid.
 * @returns Ceph's output for the command.
 * @throws SepiolaError EINVAL.
 */
export function injectArgs(options: Options, given: unknown): string {
  const words = (Array.isArray(given) ? given.map(String) : [String(given ?? '')]).join(' ').split(/\s+/).filter(Boolean)
  const wanted: [OptionName, string][] = []
  for (let i = 0; i < words.length; i++) {
    const found = /^--?([a-z][\w-]*)(?:=(.*))?$/s.exec(words[i] as string)
    const name = found && optionNames.find((option) => option === found[1]?.replaceAll('-', '_'))
    const value = found?.[2] ?? words[++i]
    if (found && !name) throw new SepiolaError('EINVAL', unknownOption(found[1] as string, optionNames))
    if (!name || value === undefined)
      throw new SepiolaError('EINVAL', `failed to parse arguments: ${words.slice(name ? i - 1 : 0).join(' ')}`)
    try {
      parseOption(name, value)
    } catch (error) {
      throw new SepiolaError('EINVAL', (error as Error).message)
    }
    wanted.push([name, value])
  }
  if (wanted.length === 0) throw new SepiolaError('EINVAL', "injectargs needs options and values, such as '--osd-max-backfills 3'")
  return wanted
    .map(([name, value]) => {
      options.set(name, value, 'override')
      const late = optionSpecs[name].takesEffect === 'on restart'
      return `${name} = '${options.get(name)}'${late ? ' (not observed, change may require restart)' : ''}`
    })
    .join(' ')
}

export const configCommands: Readonly<Record<string, ConfigCommand>> = {
  'config show': {
    permission: 'r',
    args: [],
    run: (options) => Object.fromEntries(optionNames.map((name) => [name, options.get(name)])),
  },
  'config diff': { permission: 'r', args: [], run: (options) => ({ diff: options.diff() }) },
  'config get': {
    permission: 'r',
    args: ['var'],
    run: (options, args) => ({ [named(args)]: options.get(named(args)) }),
  },
  'config set': {
    permission: 'rw',
    args: ['var', 'val'],
    run: (options, args) => {
      const name = named(args)
      try {
        options.set(name, args['val'], 'override')
      } catch (error) {
        if (error instanceof OptionError) throw new SepiolaError('EINVAL', error.message)
        throw error
      }
      const late = optionSpecs[name].takesEffect === 'on restart'
      return { success: late ? `${name} = '${options.get(name)}' (not observed, change may require restart)` : '' }
    },
  },
  'config unset': {
    permission: 'rw',
    args: ['var'],
    run: (options, args) => {
      options.unset(named(args), 'override')
      return { success: '' }
    },
  },
}
