// The error for an unknown top-level command. It suggests the most similar monitor commands and Sepiola commands.
import { UsageError } from '../common/io.ts'
import { unknownCommand } from '../common/tool.ts'
import { cephCommands } from './commands.ts'

const ADVICE: ReadonlyMap<string, string> = new Map([
  ['start', "use 'sepiola up' for a cluster, 'sepiola server DIR' for an S3 server, or 'sepiola cluster start NAME' for one daemon"],
  ['stop', "use 'sepiola down' to stop the cluster"],
  ['restart', "use 'sepiola down' and then 'sepiola up', or 'sepiola server DIR' for a server"],
])

/** @param own the names of the commands that do not go to the monitors. */
export function unknownTopLevelCommand(words: readonly string[], own: readonly string[]): Error {
  const advice = ADVICE.get(words[0] ?? '')
  if (advice) return new UsageError(`unknown command '${words[0]}'; ${advice}`)
  const names = own.filter((name) => name !== words[0])
  return unknownCommand({ ...cephCommands, commands: [...cephCommands.commands, ...names.map((name) => ({ name, summary: '' }))] }, words)
}
