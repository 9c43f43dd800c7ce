// A simulated daemon with lossless sessions, and simulated Ceph clients that connect to it with their keys.
import { Options, silentLogger, utf8 } from '../../../../src/base/mod.ts'
import type { Authenticator, AuthStep } from '../../../../src/ceph/auth/types.ts'
import { EntityKind } from '../../../../src/ceph/encoding/mod.ts'
import { authenticateByKey, CephListener, type CephMessage, type LosslessCephSession } from '../../../../src/ceph/mod.ts'
import { SimWorld, type SimWorldOptions } from '../../../../src/env/sim/mod.ts'
import { cephKeyOf } from '../../../../src/msg/mod.ts'
import { Credentials, Entity } from '../../../sim/ceph-client/wire/cephx.ts'
import { Link, type ReceivedMessage } from '../../../sim/ceph-client/wire/link.ts'

const KEY = new Uint8Array(16).fill(3)
export const KIND = { type: 0x310, version: 1, compat: 1 }

/** What the daemon has seen of one session. */
interface Served {
  readonly session: LosslessCephSession
  readonly events: string[]
  readonly messages: CephMessage[]
  onMessage?: (message: CephMessage) => void
}
export interface Settings extends SimWorldOptions {
  /** The time after which a connection's ticket expires. */
  readonly ticketMs?: number
  readonly options?: Record<string, unknown>
}

export async function losslessWorld({ ticketMs = Number.POSITIVE_INFINITY, options = {}, ...settings }: Settings) {
  const world = new SimWorld(settings)
  const env = world.process('mds')
  const caps = { mon: 'allow r', mds: 'allow rw' }
  const byKey = authenticateByKey({
    env,
    monSecret: utf8('monitors'),
    lookupKey: () => ({ secret: KEY, caps: { ...caps } }),
    isCurrent: () => true,
    ticketLifeMs: () => 1e9,
    sealForOsds: () => utf8('ticket'),
  })
  const expiring =
    (step: AuthStep): AuthStep =>
    (payload) => {
      const answer = step(payload)
      if (answer === 'later' || 'refused' in answer) return answer
      const untilMs = world.nowMs + ticketMs
      return 'next' in answer ? { ...answer, next: expiring(answer.next) } : { ...answer, isGood: () => world.nowMs < untilMs }
    }
  const auth: Authenticator = (...args) => expiring(byKey(...args))
  const served: Served[] = []
  const warnings: string[] = []
  const self = { kind: EntityKind.mds, id: 0, nonce: 7 }
  const listener = new CephListener({
    env,
    options: new Options(options),
    log: { ...silentLogger, warn: (_, text) => void warnings.push(text) },
    self,
    auth,
    serve: {
      lossless(session) {
        const one: Served = { session, events: [], messages: [] }
        served.push(one)
        return {
          onMessage(message) {
            one.messages.push({ ...message, front: Buffer.from(message.front), middle: Buffer.from(message.middle) })
            one.onMessage?.(message)
          },
          onDisconnect: () => void one.events.push('disconnect'),
          onReconnect: () => void one.events.push('reconnect'),
          onEnd: (reason) => void one.events.push(reason),
        }
      },
    },
  })
  const listening = env.network.listen({ host: '0.0.0.0', port: 6800 }, (connection) => {
    connection.onData = (first) => listener.accept(connection, first)
  })
  const address = { ...(await world.run(listening))!.endpoint, kind: 2, nonce: self.nonce }

  function client(id: string, secure = false) {
    const context = {
      env: world.process(id),
      id,
      key: cephKeyOf(KEY),
      nonce: 1,
      secure,
      host: undefined,
      monitors: [],
      speedup: 10,
      count() {},
    }
    const state = { credentials: new Credentials(context), received: [] as ReceivedMessage[], resets: 0, handshakes: 0 }
    const link = (): Link =>
      new Link(context, Entity.mds, address, {
        authenticate: () => (state.credentials = new Credentials(context, state.credentials)).withMonitor(),
        onMessage: (message) => state.received.push(message),
        onReady: () => state.handshakes++,
        onReset: () => state.resets++,
        onRefused() {},
      })
    return { context, state, link: link(), newLink: link }
  }
  return { world, self, caps, served, warnings, client, pass: (ms: number) => world.run(world.sleep(ms)) }
}
