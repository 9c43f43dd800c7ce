// Reads a command as Ceph's clients send it: JSON, in one piece or several.
import { COMMAND_CHARS_MAX, type CommandArguments, parseCommandJson } from '../../base/mod.ts'

export type { CommandArguments }

/** Ceph's parser passes over a comma before a closing bracket, and programs that paste their JSON together rely on it. */
const STRING_OR_LAST_COMMA = /("[^"\\]*(?:\\.[^"\\]*)*"?)|,(?=\s*[\]}])/gs

/** @throws SepiolaError EINVAL. */
export function parseCommand(parts: readonly string[]): CommandArguments {
  const text = parts.join('')
  // Ceph reads no further than the object, and `rbd perf` sends a quote behind it.
  const object = (): string => text.slice(0, text.lastIndexOf('}') + 1).replace(STRING_OR_LAST_COMMA, '$1')
  return parseCommandJson(text.length > COMMAND_CHARS_MAX ? text : object())
}
