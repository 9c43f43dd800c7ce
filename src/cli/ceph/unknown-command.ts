// The error for an unknown top-level command. It suggests the most similar monitor commands and Sepiola commands.
import { ownCommands, toolNames } from '../common/names.ts'
import { unknownCommand } from '../common/tool.ts'
import { cephTool } from './tool.ts'

/** @param more additional command names to consider as suggestions. */
export function unknownTopLevelCommand(words: readonly string[], more: readonly string[] = []): Error {
  const names = [
    ...more,
    ...[...toolNames, ...ownCommands, 'user', 'bucket', 'object', 'daemon', 'help'].filter((name) => name !== words[0]),
  ]
  return unknownCommand({ ...cephTool, usages: { ...cephTool.usages, ...Object.fromEntries(names.map((name) => [name, ''])) } }, words)
}
