// MinIO's health routes on the dashboard's port, which the health checks of many compose files use. A gateway gives the answer.
import { logUnless } from '../../../src/base/mod.ts'
import { S3Outage } from '../../../src/s3/client/mod.ts'
import type { ClusterHost } from '../host.ts'
import { type Call, HttpError } from '../http/route.ts'
import { answerWithin, READ_MS } from '../timeouts.ts'
import { Gateways } from './gateways.ts'

const isSilence = (error: unknown): boolean => error instanceof S3Outage || error instanceof HttpError

/** Returns the handler for the paths below /minio/health/. */
export function healthRoutes(host: ClusterHost): (call: Call) => Promise<void> {
  const gateways = new Gateways(host)
  return async ({ request, response, signal }) => {
    const status = await answerWithin(READ_MS, 'the gateway does not respond', signal, (wait) =>
      gateways.probe(request.url ?? '', wait),
    ).catch((error: unknown) => logUnless(error, host.log, 'cannot ask the gateway for its health', isSilence, () => signal.aborted) ?? 503)
    response.writeHead(status).end()
  }
}
