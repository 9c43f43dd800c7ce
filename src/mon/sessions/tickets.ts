// Ticket issuing, modelled on cephx. An entity presents a ticket to OSDs and MDSs instead of its key. Tickets are sealed under the
// service's rotating secret.
import { pb } from '../../../proto/mod.ts'
import { type EntityName, globalIdOf, type Options, parseEntity } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { generateKey, sealFor, sealTicket } from '../../msg/mod.ts'
import { mayReport, parseMonCaps } from '../core/auth/caps.ts'
import type { Entity } from '../core/auth/entities.ts'
import { TICKET_SERVICES } from '../core/auth/service-secrets.ts'
import type { Services } from '../core/services.ts'

/** Returns the reply to AuthGetTickets, or undefined if no service secrets exist yet. */
export function issueTickets(
  env: Env,
  { auth, monmap }: Pick<Services, 'auth' | 'monmap'>,
  who: { name: EntityName; nonce: number; host: string | undefined; secret: Uint8Array | undefined; isInProcess?: boolean | undefined },
  entity: Entity | undefined,
  request: { tid: number; services: readonly string[] },
  options: Options,
): object | undefined {
  const ttlMs = options.get('auth_service_ticket_ttl_ms')
  if (!entity || who.name.startsWith('mon.')) return { tid: request.tid, rc: -13, tickets: [], globalId: 0 }
  if (!who.isInProcess) auth.noteExposure()
  const globalId = globalIdOf(who.name, who.nonce)
  const expiresMs = env.clock.now() + ttlMs
  const key = who.secret ?? entity.key // the key it authenticated with, because it may not have its new key yet
  const tickets: object[] = []
  for (const service of TICKET_SERVICES) {
    if (!request.services.includes(service) || entity.caps[service] === undefined) continue
    const secrets = auth.secrets(service)
    const current = secrets.at(-2)
    if (!current) return undefined
    const sessionKey = generateKey(env.random)
    const contents = { name: who.name, globalId, caps: entity.caps, sessionKey, expiresMs }
    tickets.push({
      service,
      secretId: current.id,
      blob: sealTicket(current, contents, env.random),
      sessionKeySealed: sealFor(key, sessionKey, env.random),
      expiresMs,
      validForMs: ttlMs,
    })
  }
  const type = parseEntity(who.name)?.type ?? 'client'
  const caps = parseMonCaps(entity.caps['mon'])
  let serviceSecretsSealed = new Uint8Array(0)
  if ((TICKET_SERVICES as readonly string[]).includes(type) && caps && mayReport(caps, type, who)) {
    const own = auth.secrets(type)
    if (own.length === 0) return undefined
    // A secret's validity depends only on its position in the list, not on this clock. A daemon that gets no new list stops using the
    // secret after that time.
    const secrets = own.map((s, i) => {
      const validForMs = Math.max(1, i + 4 - own.length) * ttlMs
      return { service: s.service, secretId: s.id, secret: s.secret, expiresMs: s.expiresMs, validForMs }
    })
    serviceSecretsSealed = new Uint8Array(sealFor(key, pb.ServiceSecrets.encode({ secrets }), env.random))
  }
  const { recovery } = monmap.map
  return { tid: request.tid, rc: 0, tickets, globalId, serviceSecretsSealed, restoredMs: options.get('mon_restored_ms'), recovery }
}
