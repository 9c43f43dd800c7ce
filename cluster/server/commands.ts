// The commands that a running server accepts from `sepiola cluster`, because no signal can address one daemon of its process. Their secret
// URL is in run/owner.json, which only the directory's owner can read.
import { allEnded, isInterruption, logFailure, processLog, SepiolaError } from '../../src/base/mod.ts'
import { isAlive } from '../../src/datadir/daemon-state.ts'
import type { Cluster } from '../cluster.ts'
import type { ClusterOptions } from '../config/options.ts'
import { serveCalls } from '../control.ts'
import { markOsdDown } from './as-admin.ts'
import type { OpenRequest } from './open.ts'

const REPORT_MS_MAX = 5000

/** The monitors notice the exit a moment later. This makes the health show it as soon as the command has returned. */
async function reportIfLast(cluster: Cluster, osd: string): Promise<void> {
  const running = (kind: string): number =>
    cluster.daemons().filter(({ name, state }) => name.startsWith(kind) && state === 'running').length
  // A kill must not wait for a monitor that is stopped, or on another machine.
  if (running('osd.') > 0 || running('mon.') < cluster.layout.monHosts.length) return
  await markOsdDown(cluster, osd, { timeoutMs: REPORT_MS_MAX })
}

async function kill(cluster: Cluster, name: string, signal?: NodeJS.Signals): Promise<void> {
  const states = cluster.daemons()
  const own = states.find((state) => state.name === name)
  // This ends the attempts to restart it.
  if (own?.state === 'dead') return cluster.stopDaemon(name)
  // Other commands recognise a server by the process that its daemons share.
  if (own && isAlive(own) && states.filter(isAlive).length <= 2)
    throw new SepiolaError('EBUSY', `cannot stop ${name}: a server needs two running daemons. To stop the server, run 'sepiola down'`)
  await cluster.kill(name, signal)
  if (name.startsWith('osd.')) await reportIfLast(cluster, name).catch(logFailure(processLog, `cannot mark ${name} down`, isInterruption))
}

/** @param started the options from the server's command line. */
export async function serveCommands(cluster: Cluster, started: ClusterOptions, onStarted: (name: string) => Promise<void>) {
  const moves = new Set<Promise<void>>()
  const { url, close } = await serveCalls({
    start: (name: string) => cluster.start(name).then(() => onStarted(name)),
    stop: (name: string) => cluster.stopDaemon(name),
    kill: (name: string, signal?: NodeJS.Signals) => kill(cluster, name, signal),
    open(request: OpenRequest): Promise<void> {
      const move = import('./open.ts').then(({ openServer }) => openServer(cluster, request, started))
      moves.add(move)
      return move.finally(() => moves.delete(move))
    },
  })
  return {
    url,
    /** Waits for a move, which would otherwise start daemons after the server has stopped them. */
    async close(): Promise<void> {
      close()
      await allEnded(moves)
    },
  }
}
