// Keeps a fuzzed process from connecting to anything but the loopback servers of that same process.
import dns from 'node:dns'
import { syncBuiltinESMExports } from 'node:module'
import { Server, Socket } from 'node:net'

export const LOOPBACK = '127.0.0.1'

const refusal = (): Error => Object.assign(new Error('the fuzzer allows no connection to this address'), { code: 'ECONNREFUSED' })

/** TCP, TLS, HTTP and fetch all connect through Socket.connect. @returns a function that lifts the isolation. */
export function isolate(): () => void {
  const [{ connect }, { listen }, { lookup }, promised] = [Socket.prototype, Server.prototype, dns, dns.promises.lookup]
  const servers = new Set<Server>()
  Server.prototype.listen = function (this: Server, ...args: unknown[]) {
    servers.add(this.once('close', () => servers.delete(this)))
    return Reflect.apply(listen, this, args)
  }
  const isOwn = ({ host, port, path }: Record<string, unknown>): boolean =>
    [...servers].some((server) => {
      const own = server.address()
      return typeof own === 'string' ? own === path : !path && host === LOOPBACK && own?.address === LOOPBACK && own.port === Number(port)
    })
  Socket.prototype.connect = function (this: Socket, ...args: unknown[]) {
    const [first, second] = args.flat()
    if (isOwn(typeof first === 'object' ? { ...first } : { port: first, host: second })) return Reflect.apply(connect, this, args)
    return this.destroy(refusal())
  }
  dns.lookup = ((host: string, ...rest: unknown[]) => {
    if (host === LOOPBACK) Reflect.apply(lookup, dns, [host, ...rest])
    else setImmediate(rest.at(-1) as (error: Error) => void, refusal())
  }) as typeof lookup
  dns.promises.lookup = (): Promise<never> => Promise.reject(refusal())
  syncBuiltinESMExports()
  return () => {
    Socket.prototype.connect = connect
    Server.prototype.listen = listen
    dns.lookup = lookup
    dns.promises.lookup = promised
    syncBuiltinESMExports()
  }
}
