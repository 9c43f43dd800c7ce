// `sepiola radosgw-admin ...` and its short forms `sepiola user|bucket|object|gc ...`. As in `radosgw-admin`, the output is always JSON.
import type { CliIo, Connect } from '../common/io.ts'
import { findCommand, type Tool, unknownCommand, unsupportedCommand } from '../common/tool.ts'
import { readFlags } from './flags.ts'
import { type Command, rgwTool } from './usage.ts'

/** @throws UsageError; SepiolaError. */
export async function runRgw(argv: readonly string[], io: CliIo, connect: Connect, tool: Tool = rgwTool): Promise<number> {
  const instead = unsupportedCommand(tool, argv)
  if (instead) throw instead
  const found = findCommand(tool, argv)
  if (!found) throw unknownCommand(tool, argv)
  const given = readFlags(found.command.name as Command, found.args)
  const [{ createNodeEnv }, { openStore }, { handlers, printAnswer, withStoredNames }] = await Promise.all([
    import('../../env/node/mod.ts'),
    import('../../rgw/mod.ts'),
    import('./handlers.ts'),
  ])
  const rados = await connect()
  rados.limitWaits()
  const store = await openStore(createNodeEnv(), rados)
  try {
    const answer = await handlers[found.command.name as Command](store, await withStoredNames(store, given), io)
    if (answer !== undefined) printAnswer(answer, given, io)
  } finally {
    await store.stop()
  }
  return 0
}
