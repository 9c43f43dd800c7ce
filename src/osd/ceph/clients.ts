// The OSD's Ceph clients: their sessions and the dispatch of their messages.
import { errno } from '../../base/mod.ts'
import { decode } from '../../ceph/encoding/mod.ts'
import {
  type CephMessage,
  COMMAND,
  isPgStep,
  OSD_BACKOFF,
  OSD_OP,
  type OsdOp,
  osdBackoff,
  readOsdOp,
  type ServeCeph,
} from '../../ceph/mod.ts'
import { acceptCephOp } from './accept.ts'
import { serveCommand } from './commands.ts'
import type { CephHost } from './host.ts'
import { servePgOp } from './pg-ops.ts'
import { reply } from './reply.ts'
import { CephClient } from './session.ts'

/** @returns whether `done` will be called. */
function begin(client: CephClient, op: OsdOp, done: () => void): boolean {
  if (!client.backoffs.leave(op) || client.closed) return false
  const { host } = client
  client.shareMaps()
  const pool = host.map.pools.get(op.pg.pool)
  if (!pool) reply(client, op, -errno.ENOENT)
  else if (op.pg.seed >= pool.pgNum) client.backoffs.block(op)
  else if (!isPgStep(op.steps[0]?.code ?? 0)) return acceptCephOp(client, op, pool, done)
  else {
    servePgOp(client, op, pool).then(done, (error) => host.fatal(error))
    return true
  }
  return false
}

/** Dispatches a message. Other message types are ignored, as in Ceph. Pings need no reply. */
function onMessage(client: CephClient, message: CephMessage): void {
  const { host, backoffs } = client
  if (!host.isRunning) return
  if (message.type === OSD_OP.type) {
    const op = readOsdOp(message)
    client.epoch = Math.max(client.epoch, op.epoch, 1)
    if (backoffs.enter(op))
      host.admit(client, message.front.length + op.data.length, client.epoch, (done) => begin(client, op, done) || done())
  } else if (message.type === OSD_BACKOFF.type) {
    const { target, id } = decode(osdBackoff, message.front)
    backoffs.acknowledged(target, id)
  } else if (message.type === COMMAND.type) {
    const { parts } = decode(COMMAND.front, message.front)
    host.admit(client, message.front.length, 1, (done) => serveCommand(client, message.tid, parts).then(done, (error) => host.fatal(error)))
  }
}

export class CephClients {
  readonly #host: CephHost
  readonly #clients = new Set<CephClient>()

  constructor(host: CephHost) {
    this.#host = host
  }

  readonly serve: ServeCeph = (wire) => {
    const client: CephClient = new CephClient(this.#host, wire, () => {
      if (this.#clients.delete(client)) this.#host.onReset(client)
    })
    this.#clients.add(client)
    this.#host.onConnect(client)
    return { onMessage: (message) => onMessage(client, message), onEnd: () => client.close() }
  }

  mapChanged(): void {
    for (const client of this.#clients) if (client.lingers) client.shareMaps()
  }
}
