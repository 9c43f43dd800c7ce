// The HTTP client of the health webhook. It follows no redirect, which could carry the token to another host, and ignores the reply's body.
import { version } from '../../src/base/mod.ts'

export async function postJson(url: string, token: string, body: string, signal: AbortSignal): Promise<number> {
  const { request } = await (url.startsWith('https:') ? import('node:https') : import('node:http'))
  const headers = {
    'content-type': 'application/json',
    'content-length': Buffer.byteLength(body),
    'user-agent': `sepiola/${version}`,
    ...(token === '' ? {} : { authorization: `Bearer ${token}` }),
  }
  return new Promise((resolve, reject) => {
    const sent = request(url, { method: 'POST', headers, signal, agent: false }, (reply) => {
      resolve(reply.statusCode ?? 0)
      reply.destroy()
    })
    sent.on('upgrade', (reply, socket) => {
      resolve(reply.statusCode ?? 0)
      socket.destroy()
    })
    sent.on('error', reject).end(body)
  })
}
