// The health check for the gateways that should be running (machines/gateways.ts).
import { type Check, check, plural } from './result.ts'

export function checkGateways(down: readonly { readonly id: string; readonly machine: string }[]): Check | undefined {
  const lines = down.map(
    ({ id, machine }) => `rgw.${id} on machine ${machine} has failed or does not respond: check its log, and restart it`,
  )
  return check('RGW_DOWN', 'HEALTH_WARN', `${plural(down.length, 'gateway')} down`, lines)
}
