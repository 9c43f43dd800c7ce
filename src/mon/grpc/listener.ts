// The TCP listener for a monitor's gRPC API. grpc-js and protobufjs are loaded when the first client connects. Most monitors never have
// a gRPC client, and the libraries cost as much startup time and memory as the messenger.

import { createServer, type Socket } from 'node:net'
import { logFailure, processLog, SepiolaError } from '../../base/mod.ts'
import type { Endpoint } from '../../env/mod.ts'
import { admitClient } from '../../env/node/descriptors.ts'
import type { GrpcServerOptions, MonApiServer } from './server.ts'

export interface GrpcServer {
  readonly endpoint: Endpoint
  close(): Promise<void>
}

/** @throws SepiolaError EBUSY if the port is in use. */
export async function createGrpcServer(options: GrpcServerOptions & { readonly at: Endpoint }): Promise<GrpcServer> {
  const { at, env, log } = options
  const waiting = new Set<Socket>()
  let api: Promise<MonApiServer> | undefined
  const serve = async (socket: Socket): Promise<void> => {
    if (!admitClient(socket, log)) return
    if (env.isBackground) socket.unref()
    waiting.add(socket)
    socket.on('error', () => {}) // the gRPC server handles the close
    try {
      api ??= import('./server.ts').then(({ serveMonApi }) => serveMonApi(options))
      const { accept } = await api
      if (!socket.destroyed) accept(socket)
    } catch (error) {
      log.error({ err: String(error) }, 'cannot start the gRPC server')
      socket.destroy()
    } finally {
      waiting.delete(socket)
    }
  }
  const listener = createServer({ noDelay: true }, (socket) => void serve(socket))
  await new Promise<void>((resolve, reject) => {
    const fail = (cause: Error): void =>
      reject(new SepiolaError('EBUSY', `cannot serve gRPC on ${at.host}:${at.port}: ${cause.message}`, { cause }))
    listener.once('error', fail)
    listener.listen({ host: at.host, port: at.port }, () => {
      listener.off('error', fail)
      listener.on('error', (error) => log.warn({ err: String(error) }, 'a gRPC connection could not be accepted'))
      resolve()
    })
  })
  if (env.isBackground) listener.unref()
  return {
    endpoint: { host: at.host, port: (listener.address() as { port: number }).port },
    async close() {
      listener.close()
      for (const socket of waiting) socket.destroy()
      await api?.then((served) => served.close()).catch(logFailure(processLog, 'cannot close the gRPC server'))
    },
  }
}
