// The smallest limit on open files with which a cluster can start. Below it, the daemons keep their last descriptors for their stores
// (src/env/node/descriptors.ts) and refuse the connections of the start itself, which would then wait in vain.
import { SepiolaError } from '../../src/base/mod.ts'
import type { ClusterLayout } from '../../src/datadir/layout.ts'
import { descriptorLimit } from '../../src/env/node/descriptors.ts'

const PER_PROCESS = 96
const PER_FURTHER_STORE = 24

/** @param isInline whether all daemons share this process. Daemons in their own processes inherit its limit. @throws SepiolaError ENOMEM. */
export function assertEnoughOpenFiles({ store, mons, osds }: ClusterLayout, isInline: boolean): void {
  const further = isInline && store === 'block' ? Math.max(0, mons.length + osds.length - 2) : 0
  const needed = PER_PROCESS + PER_FURTHER_STORE * further
  const limit = descriptorLimit()
  if (limit >= needed) return
  throw new SepiolaError(
    'ENOMEM',
    `too many open files: the limit is ${limit}, but the daemons need at least ${needed}. Raise the hard limit ('ulimit -Hn', or LimitNOFILE in a systemd unit), preferably to 4096 or more`,
  )
}
