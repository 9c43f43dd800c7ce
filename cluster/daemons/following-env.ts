// An Env whose network follows cluster.json, because a running server can move to another address and to TLS (server/open.ts). A client on
// it keeps its session and its operations across the move, as it does when the daemons restart.
import { hostPort } from '../../src/base/mod.ts'
import { type ClusterLayout, daemonsByAddress } from '../../src/datadir/layout.ts'
import { daemonTls } from '../../src/datadir/tls.ts'
import type { Endpoint, Env, Network } from '../../src/env/mod.ts'
import { createNodeEnv } from '../../src/env/node/mod.ts'

export function followingEnv(dir: string, layout: () => ClusterLayout, options: Parameters<typeof createNodeEnv>[0] = {}): Env {
  let seen = layout()
  let env = createNodeEnv({ ...options, tls: daemonTls(dir, seen) })
  /** The ids of the monitors, by their former addresses. Clients learn every other address from a monitor. */
  const former = new Map<string, string>()
  const current = (): Network => {
    const now = layout()
    if (now === seen) return env.network
    env = createNodeEnv({ ...options, tls: daemonTls(dir, now) })
    for (const mon of seen.mons) former.set(hostPort(mon), mon.id)
    for (const address of daemonsByAddress(now).keys()) former.delete(address)
    seen = now
    return env.network
  }
  const forwarded = (to: Endpoint): Endpoint => seen.mons.find(({ id }) => id === former.get(hostPort(to))) ?? to
  const network: Network = {
    listen: async (at, onConnection) => current().listen(at, onConnection),
    connect: async (to, limits) => current().connect(forwarded(to), limits),
  }
  return { ...env, network }
}
