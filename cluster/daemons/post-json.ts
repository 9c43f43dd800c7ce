// The HTTP client of the health webhook. It follows no redirect, which could carry the token to another host, and ignores the reply's body.
import { version } from '../../src/base/mod.ts'

export async function postJson(url: string, token: string, body: string, signal: AbortSignal): Promise<number> {
  const { Routes, targetOf } = await import('../../src/env/node/http/routes.ts')
  const routes = new Routes()
  const address = new URL(url)
  const headers = {
    'content-type': 'application/json',
    'content-length': Buffer.byteLength(body),
    'user-agent': `sepiola/${version}`,
    ...(token === '' ? {} : { authorization: `Bearer ${token}` }),
  }
  return new Promise<number>((resolve, reject) => {
    const sent = routes.to(address.origin).request({ ...targetOf(address), method: 'POST', headers, signal }, (reply) => {
      resolve(reply.statusCode ?? 0)
      reply.destroy()
    })
    sent.on('upgrade', (reply, socket) => {
      resolve(reply.statusCode ?? 0)
      socket.destroy()
    })
    sent.on('error', reject).end(body)
    // A request that waits for its tunnel ends only when the tunnel does.
    signal.addEventListener('abort', () => routes.close(), { once: true })
  }).finally(() => routes.close())
}
