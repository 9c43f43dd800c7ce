// Rotates the service secrets every few seconds in a quarter of the runs. Sessions expire with their tickets, and a daemon that was down
// returns with none of the current secrets.
import { SimRandom } from '../../../src/env/sim/mod.ts'

export function rotationOf(seed: number): Readonly<Record<string, number>> {
  const random = new SimRandom(seed, 'rotation')
  return random.chance(0.25) ? { auth_service_ticket_ttl_ms: 2000 + random.below(10_000) } : {}
}
