// Monitor commands that a server sends to its own cluster, on a connection that ends with the work.
import { type AdminCommand, adminCommand } from '../../src/base/commands/ask.ts'
import type { CallOptions } from '../../src/librados/mod.ts'
import type { Cluster } from '../cluster.ts'

/** @param options apply to each command. @throws RadosError. */
export async function asAdmin<T>(cluster: Cluster, options: CallOptions, work: (command: AdminCommand) => Promise<T>): Promise<T> {
  await using rados = await cluster.connect()
  return await work(adminCommand(rados, options))
}

export const markOsdDown = (cluster: Cluster, osd: string, options: CallOptions): Promise<unknown> =>
  asAdmin(cluster, options, (command) => command({ prefix: 'osd down', ids: [osd.slice(4)] }))
