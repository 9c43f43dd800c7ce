// Tests whether a TCP port can be used. The systems differ in the ports that they reserve, and in the listeners that may share a port.
import { connect, createServer, type Server } from 'node:net'
import { type System, thisSystem } from './system.ts'

/** The system accepts a local connection at once, but a firewall may drop one instead of refusing it. */
const ANSWER_MS = 200
const LOOPBACK_OF: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' }

function isAnswered(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: LOOPBACK_OF[host] ?? host, port, timeout: ANSWER_MS })
    const done = (answer: boolean) => (): void => {
      socket.destroy()
      resolve(answer)
    }
    socket.once('connect', done(true)).once('timeout', done(false)).once('error', done(false))
  })
}

function bind(host: string, port: number): Promise<Server | undefined> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy())
    server.once('error', (error: NodeJS.ErrnoException) => (error.code === 'EADDRINUSE' ? resolve(undefined) : reject(error)))
    server.listen({ host, port, exclusive: true }, () => resolve(server))
  })
}

/**
 * Listens on a port, or returns undefined if another program does. @throws the system's error, which is EACCES for a reserved port.
 *
 * Except on Linux, 127.0.0.1:9000 can be bound beside another program's *:9000, and the reverse. Clients would then reach either program.
 * A trial of the wildcard address would make the firewall ask the user, so a connection finds the other program instead.
 */
export async function holdPort(host: string, port: number, system: System = thisSystem): Promise<Server | undefined> {
  const server = await bind(host, port)
  if (!server || system === 'linux' || port === 0) return server
  // The first bind has shown that the address is this machine's. The connection must not reach this listener.
  await new Promise((resolve) => server.close(resolve))
  return (await isAnswered(host, port)) ? undefined : bind(host, port)
}

/** Explains why a bind has failed with EACCES. */
export function whyPortIsDenied(port: number, system: System = thisSystem): string {
  if (system === 'windows')
    return "Windows has reserved it, as for Hyper-V and WSL ('netsh int ipv4 show excludedportrange protocol=tcp' lists such ports), or another program holds it exclusively"
  return port < 1024 ? 'ports below 1024 need privileges' : 'a security policy of the system forbids it'
}

/** Returns the text of an error of `listen`, with the reason if the port is denied. */
export const listenFailure = ({ code, message }: NodeJS.ErrnoException, port: number): string =>
  code === 'EACCES' ? `${message} (${whyPortIsDenied(port)})` : message
