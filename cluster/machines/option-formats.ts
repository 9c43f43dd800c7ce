// Checks a joined machine's own options against the cluster's format. The monitors check the options that all machines share.
import { type AdminCommand, ask } from '../../src/base/commands/ask.ts'
import { formatOfOption, requireOptionFormat, UNNAMED_FORMAT } from '../../src/base/mod.ts'
import type { ClusterLayout } from '../../src/datadir/layout.ts'

/** @throws FormatTooOld if an option that `before` lacks would keep the previous release from starting. */
export async function checkOptionFormats(layout: ClusterLayout, before: ClusterLayout | undefined, command: AdminCommand): Promise<void> {
  const added = Object.keys(layout.options).filter((name) => formatOfOption(name) > UNNAMED_FORMAT && !(name in (before?.options ?? {})))
  if (added.length === 0) return
  const cluster = await ask(command, { prefix: 'upgrade status' }).catch((error: { code?: string }) => {
    // A monitor of format 2 does not know the command.
    if (error.code === 'EINVAL') return { format: UNNAMED_FORMAT }
    throw error
  })
  for (const name of added) requireOptionFormat(cluster, name)
}
