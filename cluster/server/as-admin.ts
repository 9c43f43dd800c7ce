// Monitor commands that a server sends to its own cluster, on a connection that ends with the work.
import type { AdminCommand } from '../../src/datadir/keys.ts'
import { type CallOptions, RadosError } from '../../src/librados/mod.ts'
import type { Cluster } from '../cluster.ts'

/** @param options apply to each command. @throws RadosError. */
export async function asAdmin<T>(cluster: Cluster, options: CallOptions, work: (command: AdminCommand) => Promise<T>): Promise<T> {
  await using rados = await cluster.connect()
  return await work(async (args) => {
    const { rc, outs, out } = await rados.monCommand(args, undefined, options)
    if (rc < 0) throw RadosError.of(rc, outs)
    return out
  })
}

export const markOsdDown = (cluster: Cluster, osd: string, options: CallOptions): Promise<unknown> =>
  asAdmin(cluster, options, (command) => command({ prefix: 'osd down', ids: [osd.slice(4)] }))
