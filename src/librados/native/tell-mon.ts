// `ceph tell mon.X`: sends a command to a specific monitor, regardless of the monitor that this client is connected to.
import type { pb } from '../../../proto/mod.ts'
import { ask } from '../../base/commands/ask.ts'
import { entity, type Options, parseMonHosts, silentLogger } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { createMessenger, type MonClientApi, randomNonce, requestOnce } from '../../msg/mod.ts'
import { noMonitor, tellResultOf } from '../ports/tell-result.ts'
import type { CallOptions, TellResult } from '../types.ts'

interface Connection {
  readonly env: Env
  readonly monitors: MonClientApi
  readonly options: Options
}

/** @throws RadosError ENOENT (no such monitor), or the error that the monitor returned. */
export async function tellMon(
  connection: Connection,
  name: string,
  command: object,
  call: CallOptions & { timeoutMs: number },
): Promise<TellResult> {
  const { env, monitors, options } = connection
  const { mons } = await ask({ monCommand: (args) => monitors.command(args, undefined, call) }, { prefix: 'mon dump' })
  const [addr] = parseMonHosts(mons.filter((mon) => mon.name === name).map((mon) => mon.public_addr.replace(/\/\d+$/, '')))
  if (!addr)
    throw noMonitor(
      name,
      mons.map((mon) => mon.name),
    )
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
      who: `mon.${name}`,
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
