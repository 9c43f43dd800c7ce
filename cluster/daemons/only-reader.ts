// Tells a server's gateway whether it is the only reader of its pools. Every RADOS client keeps a session with a monitor, so a single
// monitor knows them all. The other clients in the server's process, such as the dashboard, read S3 data only through the gateway.
import type { ClusterLayout } from '../../src/datadir/layout.ts'
import type { Rados } from '../../src/librados/mod.ts'

type Daemons = Pick<ClusterLayout, 'machine'> & { readonly mons: readonly { readonly id: string }[]; readonly rgws: readonly unknown[] }

export function onlyReaderCheck(rados: Pick<Rados, 'tellMon'>, layout: () => Daemons): () => Promise<boolean> {
  return async () => {
    const { machine, mons, rgws } = layout()
    const [monitor] = mons
    if (machine || !monitor || mons.length > 1 || rgws.length > 1) return false
    const { json } = await rados.tellMon(monitor.id, { prefix: 'dump_other_programs' })
    return (json as { readonly may_be_connected?: boolean }).may_be_connected === false
  }
}
