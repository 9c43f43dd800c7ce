// Keeps others.json while daemons run. A monitor knows by itself; on a machine without one, each daemon has a session for it.
import { entity, hostPort, type Logger, Options, parseMonHosts } from '../../src/base/mod.ts'
import { ownCredentials } from '../../src/datadir/identity.ts'
import { type ClusterLayout, hasJoined } from '../../src/datadir/layout.ts'
import { recordOtherMachines } from '../../src/datadir/other-machines.ts'
import type { Env } from '../../src/env/mod.ts'
import type { Monitor } from '../../src/mon/mod.ts'
import { MonClient } from '../../src/msg/mod.ts'

interface Stoppable {
  stop(): Promise<void>
}
type Mons = readonly { readonly addr?: { readonly host?: string | null; readonly port?: number | null } | null }[]

const POLL_MS = 250

function note(dir: string, mons: Mons | undefined, log: Logger): void {
  try {
    recordOtherMachines(
      dir,
      mons?.map(({ addr }) => hostPort({ host: addr?.host ?? '', port: addr?.port ?? 0 })),
    )
  } catch (error) {
    log.warn({ err: (error as Error).message }, 'the addresses of the monitors could not be kept')
  }
}

export function trackMonitorsAsMonitor({ timers, log }: Env, dir: string, layout: ClusterLayout, monitor: Monitor): Stoppable {
  let seen = ''
  const look = (): void => {
    const { machines, monmap } = monitor.daemon.services
    const isAlone = !hasJoined(layout) && machines.joined === 0
    const now = `${isAlone} ${monmap.map.epoch}`
    // Out of the quorum it may know less than the file does.
    if (now === seen || monitor.quorum.length === 0) return
    seen = now
    note(dir, isAlone ? undefined : monmap.map.mons, log)
  }
  const timer = timers.every(POLL_MS, look)
  return {
    async stop(): Promise<void> {
      timer.cancel()
      look()
    },
  }
}

export function trackMonitorsAsClient(env: Env, dir: string, layout: ClusterLayout): Stoppable {
  const { name, key } = ownCredentials(dir, layout)
  const client = new MonClient({
    env,
    monHosts: parseMonHosts(layout.monHosts),
    name: entity(name),
    secret: key,
    options: new Options(layout.options),
    log: env.log,
    services: [],
    onMonMap: ({ mons }) => note(dir, mons ?? [], env.log),
  })
  client.subscribe('monmap', 0)
  client.start().catch(() => {}) // the daemon's own session fails likewise, and says why
  return client
}
