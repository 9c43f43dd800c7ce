// The policy for starting a server. A server counts as started once its monitors accept commands, because a command is what repairs it. It
// never times out, and gives up only if none of its OSDs can open its store.
import { SepiolaError } from '../../src/base/mod.ts'
import { isAmongOthers } from '../../src/datadir/layout.ts'
import { restoreAdminKey } from '../provision/admin-key.ts'
import { makeFileSystem } from '../startup/apply-changes.ts'
import { retryOnTimeout } from '../startup/deadline.ts'
import { cannotServe, NO_DATA } from '../startup/missing-daemons.ts'
import { announceMachine, existingCluster, newCluster, untilSettled } from '../startup/policies.ts'
import type { PolicyChoice, Start, StartPolicy } from '../startup/types.ts'

export const serverPolicy: PolicyChoice = async (dir, { layout, before }) => {
  if (!isAmongOthers(dir, layout)) return before ? existingServer : newServer
  const { oneMachine } = await import('../startup/multi-host.ts')
  return (start) => oneMachine(start, { alwaysStaysUp: true })
}

const stayingUp = (start: Start): Pick<StartPolicy, 'timesOut' | 'judge'> => ({
  timesOut: false,
  judge: untilSettled(start, { withoutData: true, whenStuck: () => true }),
})

const newServer = (start: Start): StartPolicy => ({ ...newCluster(start), ...stayingUp(start) })

function existingServer(start: Start): StartPolicy {
  const { cluster, command, failed, warn } = start
  const base = existingCluster(start)
  // A stored limit can refuse the pools, and a server has to run so that the limit can be changed.
  const onRefused = ({ message }: Error): void => warn(`the file system could not be created: ${message}; the next start tries again`)
  return {
    ...base,
    ...stayingUp(start),
    findQuorum: (monitors) => base.findQuorum(monitors.then(() => ensureAdminKey(start))),
    whileDaemonsStart: () => Promise.all([announceMachine(start), makeFileSystem(cluster.layout, command).catch(onRefused)]),
    assertViable(absent) {
      base.assertViable?.(absent)
      // A server whose store does not open has to end, because a repair of the store needs it stopped.
      const { osds } = cluster.layout
      if (osds.length > 0 && osds.every(({ id }) => failed.has(`osd.${id}`))) throw cannotServe(cluster, absent, NO_DATA)
    },
  }
}

async function ensureAdminKey({ cluster, command, failed, mayRepeat, warn }: Start): Promise<void> {
  if (failed.size > 0) return
  try {
    await command({ prefix: 'auth get', entity: 'client.admin' })
  } catch (error) {
    if (!(error instanceof SepiolaError && error.code === 'EACCES')) throw error
    await retryOnTimeout(() => restoreAdminKey(cluster.dir, cluster.layout), mayRepeat)
    warn('the key client.admin had been removed or changed, and has been restored because the server needs it')
  }
}
