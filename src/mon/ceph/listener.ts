// The monitor's listener for the Ceph protocol. Authenticates Ceph clients with the cluster's keys and issues tickets to them.

import { assert } from '../../base/mod.ts'
import { EntityKind } from '../../ceph/encoding/mod.ts'
import {
  authenticateByKey,
  authenticateByTicket,
  CephListener,
  type CephListenerOptions,
  cephMonMap,
  type KeyHost,
  v1Redirect,
} from '../../ceph/mod.ts'
import type { Endpoint } from '../../env/mod.ts'
import { MonMap } from '../../maps/mod.ts'
import { openTicket, sealTicket, type TicketContents } from '../../msg/mod.ts'
import { MANAGER_NONCE } from '../core/manager/mgrmap.ts'
import type { Services } from '../core/services.ts'
import type { ClientSessions } from '../sessions/client-sessions.ts'
import { CephClients } from './clients.ts'

type ListenerDependencies = Pick<CephListenerOptions, 'env' | 'options' | 'log'> & {
  readonly services: Services
  readonly monSecret: Uint8Array
}
type Monitor = Pick<KeyHost, 'lookupKey'> & { readonly isReadable: boolean; readonly addr: Endpoint; readonly rank: number }

export function createCephListener(
  { env, options, log, services, monSecret }: ListenerDependencies,
  monitor: Monitor,
  sessions: ClientSessions,
): CephListener {
  const sealing = (service: 'osd' | 'mds') => services.auth.secrets(service).at(-2)
  const sealFor = (service: 'osd' | 'mds') => (contents: TicketContents) => {
    const secret = sealing(service)
    assert(secret !== undefined, 'tickets are sealed only once there are service secrets')
    services.auth.noteExposure()
    return sealTicket(secret, contents, env.random)
  }
  const auth = authenticateByKey({
    env,
    monSecret,
    lookupKey: (name) => monitor.lookupKey(name),
    isCurrent: () => monitor.isReadable && sealing('osd') !== undefined && sealing('mds') !== undefined,
    ticketLifeMs: () => options.get('auth_service_ticket_ttl_ms'),
    // OSDs do not have this secret, so they cannot forge a manager ticket.
    sealForManagers: (contents) => sealTicket({ id: 0, secret: monSecret }, contents, env.random),
    sealForOsds: sealFor('osd'),
    sealForMdss: sealFor('mds'),
  })
  // The rank drops when an earlier monitor is removed. A monitor without a rank serves no clients.
  const rank = (): number => Math.max(0, monitor.rank)
  const self = (kind: CephListenerOptions['self']['kind'], nonce: number): CephListenerOptions['self'] => ({
    kind,
    nonce,
    get id() {
      return rank()
    },
  })
  const clients = new CephClients({ log, rank, clock: env.clock, services, sessions, isReadable: () => monitor.isReadable })
  const openForManager = (blob: Uint8Array) => {
    const ticket = openTicket(() => monSecret, blob, 0)
    // The ticket's age does not matter: see `serveAsManager`.
    return ticket && { ...ticket, isGood: () => true }
  }
  const manager: CephListenerOptions['also'] = {
    self: self(EntityKind.mgr, MANAGER_NONCE),
    auth: authenticateByTicket({ openTicket: openForManager }, env.random),
    serve: (session) => clients.serveAsManager(session),
  }
  return new CephListener({
    env,
    options,
    log,
    self: self(EntityKind.mon, 0),
    auth,
    serve: (session) => clients.serve(session),
    also: manager,
    v1Redirect: (client) => v1Redirect(monitor.addr, rank(), client, cephMonMap(MonMap.fromPb(services.monmap.map))),
  })
}
