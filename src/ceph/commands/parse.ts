// The parser of commands from Ceph clients. A command is JSON and may be split into several parts.
import { COMMAND_CHARS_MAX, type CommandArguments, parseCommandJson } from '../../base/mod.ts'

export type { CommandArguments }

/** Ceph's parser ignores a comma before a closing bracket, and programs that build JSON by concatenation rely on that. */
const STRING_OR_LAST_COMMA = /("[^"\\]*(?:\\.[^"\\]*)*"?)|,(?=\s*[\]}])/gs

/** @throws SepiolaError EINVAL. */
export function parseCommand(parts: readonly string[]): CommandArguments {
  const text = parts.join('')
  // Ceph ignores text after the object, and `rbd perf` sends a trailing quote.
  const object = (): string => text.slice(0, text.lastIndexOf('}') + 1).replace(STRING_OR_LAST_COMMA, '$1')
  return parseCommandJson(text.length > COMMAND_CHARS_MAX ? text : object())
}
