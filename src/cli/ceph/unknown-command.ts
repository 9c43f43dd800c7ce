// The error for words that begin no command at all: it names the nearest commands, the monitors' and Sepiola's own.
import { ownCommands, toolNames } from '../common/names.ts'
import { unknownCommand } from '../common/tool.ts'
import { cephTool } from './tool.ts'

/** @param more names that count as well where the words were typed. */
export function unknownTopLevelCommand(words: readonly string[], more: readonly string[] = []): Error {
  const names = [
    ...more,
    ...[...toolNames, ...ownCommands, 'user', 'bucket', 'object', 'daemon', 'help'].filter((name) => name !== words[0]),
  ]
  return unknownCommand({ ...cephTool, usages: { ...cephTool.usages, ...Object.fromEntries(names.map((name) => [name, ''])) } }, words)
}
