// `ceph tell mon.X`: sends a command to a specific monitor, regardless of the monitor that this client is connected to.
// It needs no quorum.
import type { pb } from '../../../proto/mod.ts'
import { ask } from '../../base/commands/ask.ts'
import type { MonStatus } from '../../base/commands/replies.ts'
import { entity, hostPort, type Options, parseMonHosts, silentLogger } from '../../base/mod.ts'
import { type Endpoint, type Env, sleep } from '../../env/mod.ts'
import { createMessenger, type MonClientApi, randomNonce, requestOnce } from '../../msg/mod.ts'
import { noMonitor, tellResultOf } from '../ports/tell-result.ts'
import type { CallOptions, TellResult } from '../types.ts'

/** The time after which a caller that needs no quorum stops waiting for a quorum. */
export const QUORUM_WAIT_MS = 500

interface Connection {
  readonly env: Env
  readonly monitors: MonClientApi
  readonly options: Options
}

type Call = CallOptions & { timeoutMs: number }

/** Returns the map of the monitors. Without a quorum, it is the map of the first monitor that answers. */
export async function monitorsOf(connection: Connection, call: Call): Promise<MonStatus['monmap']['mons']> {
  const { env, monitors } = connection
  const answered = new AbortController()
  const each = { ...call, signal: call.signal ? AbortSignal.any([call.signal, answered.signal]) : answered.signal }
  const ofQuorum = () => ask({ monCommand: (args) => monitors.command(args, undefined, each) }, { prefix: 'mon dump' })
  const isConnected = monitors.monitor !== undefined
  const ofOne = async (addr: Endpoint): Promise<MonStatus['monmap']> => {
    if (isConnected) await sleep(env.timers, QUORUM_WAIT_MS, each.signal)
    return ((await tellAt(connection, `the monitor at ${hostPort(addr)}`, addr, { prefix: 'mon_status' }, each)).json as MonStatus).monmap
  }
  try {
    return (await Promise.any([...(isConnected ? [ofQuorum()] : []), ...monitors.monHosts.map(ofOne)])).mons
  } catch (error) {
    throw error instanceof AggregateError ? error.errors[0] : error
  } finally {
    answered.abort()
  }
}

/** @throws RadosError ENOENT (no such monitor), or the error that the monitor returned. */
export async function tellMon(connection: Connection, name: string, command: object, call: Call): Promise<TellResult> {
  const mons = await monitorsOf(connection, call)
  const [addr] = parseMonHosts(mons.filter((mon) => mon.name === name).map((mon) => mon.public_addr.replace(/\/\d+$/, '')))
  if (!addr)
    throw noMonitor(
      name,
      mons.map((mon) => mon.name),
    )
  return tellAt(connection, `mon.${name}`, addr, command, call)
}

async function tellAt(
  { env, monitors, options }: Connection,
  who: string,
  addr: Endpoint,
  command: object,
  call: Call,
): Promise<TellResult> {
  const body: pb.MonCommand.$Properties = { tid: 1, cmd: JSON.stringify(command), tell: true }
  const reply = await requestOnce(
    env.timers,
    (dispatcher) =>
      createMessenger({
        env,
        self: entity(monitors.name),
        nonce: randomNonce(env),
        auth: { client: monitors },
        options,
        log: silentLogger,
        dispatcher,
      }),
    {
      who,
      addr,
      peerType: 'mon',
      question: { type: 'MonCommand', body },
      answer: (message) =>
        message.type === 'MonCommandReply' ? { result: message.body.rc, text: message.body.outs, data: message.data } : undefined,
      timeoutMs: call.timeoutMs,
      signal: call.signal,
    },
  )
  return tellResultOf(reply)
}
