// Sends a browser that opens the S3 endpoint to the console, as MinIO does. It needs no cluster, so it works while S3 does not.
import { claimsSignature, parseRequest, type WireRequest } from '../http/request.ts'
import { endpointOf, type S3Response } from '../http/response.ts'
import type { Handler } from '../http/server/handler.ts'

/** Returns the console's URL for a browser that has opened this URL, or undefined if that browser cannot reach the console. */
export type ConsoleLocator = (opened: URL) => string | undefined

const UNREACHABLE =
  'This is the S3 endpoint of Sepiola. Its console has no address that this browser can reach.\n' +
  'To open the console from here, start the server with --console-address :9001. Behind a proxy, set MINIO_BROWSER_REDIRECT_URL to a separate URL for the console.\n'

function redirection(wire: WireRequest, domains: readonly string[], locate: ConsoleLocator): S3Response | undefined {
  const request = parseRequest(wire, domains)
  const { bucket, headers } = request
  const isBrowser = headers.get('user-agent')?.startsWith('Mozilla/') && headers.get('accept')?.includes('text/html')
  const opened = URL.parse(`${endpointOf(headers, wire.peer)}/`)
  if (!isBrowser || bucket !== '' || claimsSignature(request) || !opened) return undefined
  wire.notes.operation = 'Console'
  const location = locate(opened)
  if (location !== undefined) return { status: 307, headers: { location, 'cache-control': 'no-store' } }
  return { status: 200, headers: { 'content-type': 'text/plain; charset=utf-8', 'cache-control': 'no-store' }, body: UNREACHABLE }
}

export function withConsoleRedirect(next: Handler, domains: readonly string[], locate: ConsoleLocator | undefined): Handler {
  if (!locate) return next
  return {
    handle(wire) {
      const response = wire.url === '/' && wire.method === 'GET' ? redirection(wire, domains, locate) : undefined
      return response ? Promise.resolve({ response: Promise.resolve(response), slow: false }) : next.handle(wire)
    },
  }
}
