// Parses the JSON of a command that a client sent to a daemon. As in Ceph, an argument is a scalar or a list of scalars, so nothing that
// handles a command meets nested values.

import { SepiolaError } from '../errors.ts'
import { jsonOrUndefined } from '../expected-errors.ts'

export type CommandArguments = Record<string, unknown> & { prefix: string }

export const COMMAND_CHARS_MAX = 1 << 20

const isScalar = (value: unknown): boolean => typeof value !== 'object' || value === null

/** @throws SepiolaError EINVAL. */
export function parseCommandJson(text: string): CommandArguments {
  if (text.length > COMMAND_CHARS_MAX)
    throw new SepiolaError('EINVAL', `the command is too long: the limit is ${COMMAND_CHARS_MAX} characters`)
  const command = jsonOrUndefined(text) as Partial<CommandArguments> | null | undefined
  if (typeof command?.prefix !== 'string') throw new SepiolaError('EINVAL', 'a command is a JSON object with a prefix')
  for (const [name, value] of Object.entries(command)) {
    if (isScalar(value) || (Array.isArray(value) && value.every(isScalar))) continue
    throw new SepiolaError('EINVAL', `the argument '${name.slice(0, 64)}' must be a string, a number, a boolean, or a list of these`)
  }
  return command as CommandArguments
}
