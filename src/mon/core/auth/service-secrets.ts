// The rotation of the secrets under which tickets are sealed.
//
// A service has a previous, a current and a next secret. Each seals tickets for one ticket lifetime, and also opens them for one lifetime
// before and after that period. If the lifetime is shortened, a secret that sealed longer tickets is kept until they have expired, because
// Ceph's clients keep using a ticket that a daemon has refused.
import type { MonContext } from '../common/service.ts'

export interface ServiceSecretRecord {
  readonly service: string
  readonly id: number
  readonly secret: Uint8Array
  /** With `expiresMs`, the period from creation to the end of sealing. After that, it is the period in which tickets may still be valid. */
  readonly createdMs: number
  readonly expiresMs: number
}
type Secrets = readonly ServiceSecretRecord[]

export const TICKET_SERVICES = ['osd', 'mds'] as const
const KEY_BYTES = 32
/** The most secrets of a service that are kept for tickets with an earlier, longer lifetime. */
const OUTLIVING_MAX = 8

/** Returns the ticket lifetime at the last rotation. */
export function lifetimeOf(secrets: Secrets): number {
  const next = secrets.at(-1)
  return next ? (next.expiresMs - next.createdMs) / 2 : 0
}

/**
 * Returns the secrets of all services after a rotation, or undefined if none is due.
 * @param keepsOutliving whether a service may have more than three secrets.
 */
export function rotated(
  secrets: Secrets,
  firstId: number,
  keepsOutliving: boolean,
  { nowMs, randomBytes, options }: Pick<MonContext, 'nowMs' | 'randomBytes' | 'options'>,
): ServiceSecretRecord[] | undefined {
  const ttlMs = options.get('auth_service_ticket_ttl_ms')
  let id = firstId
  const all = TICKET_SERVICES.flatMap((service): Secrets => {
    const create = (lifetimes: number): ServiceSecretRecord => ({
      ...{ service, id: id++, secret: randomBytes(KEY_BYTES) },
      ...{ createdMs: nowMs, expiresMs: nowMs + lifetimes * ttlMs },
    })
    const own = secrets.filter((one) => one.service === service)
    const [current, next] = own.slice(-2)
    if (!current || !next) return [create(1), create(2)]
    const sinceMs = nowMs - next.createdMs
    if (Math.abs(lifetimeOf(own) - ttlMs) <= 1 && sinceMs < ttlMs && sinceMs >= -ttlMs) return own
    // A secret whose period is far in the future was retired by a monitor with a wrong clock.
    const outlives = ({ createdMs, expiresMs }: ServiceSecretRecord): boolean =>
      keepsOutliving && Math.abs(nowMs - createdMs) < expiresMs - createdMs
    const retired = { ...current, createdMs: nowMs, expiresMs: nowMs + Math.max(ttlMs, lifetimeOf(own)) }
    return [...own.slice(0, -2).filter(outlives).slice(-OUTLIVING_MAX), retired, next, create(2)]
  })
  return id === firstId ? undefined : all
}
