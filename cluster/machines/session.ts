// A monitor session for commands only. It needs no capability to read maps, which a token does not grant.
import { hasCause } from '../../src/base/causes.ts'
import { type AdminCommand, adminCommand, ask } from '../../src/base/commands/ask.ts'
import type { JoinReply, JoinRequest } from '../../src/base/commands/machine-types.ts'
import { entity, Options, parseMonHosts, SepiolaError, silentLogger, utf8 } from '../../src/base/mod.ts'
import { ownCredentials } from '../../src/datadir/identity.ts'
import { type ClusterLayout, hasJoined } from '../../src/datadir/layout.ts'
import { clientTls } from '../../src/datadir/tls.ts'
import { createNodeEnv } from '../../src/env/node/mod.ts'
import { MonClient } from '../../src/msg/mod.ts'

export interface Caller {
  readonly name: string
  readonly key: Uint8Array
  readonly tls: { readonly ca: string } | undefined
  /** The message to use instead of the monitors' if they reject the key. */
  readonly refused?: string | undefined
}
export interface Session extends AsyncDisposable {
  readonly command: AdminCommand
  /** Applies for a machine's daemons, and returns the monitors' admission. */
  send(command: { readonly prefix: 'machine join' | 'machine update'; readonly name?: string }, request: JoinRequest): Promise<JoinReply>
}

/** @throws SepiolaError ETIMEDOUT (no quorum), EACCES. */
export async function openSession(monHosts: readonly string[], caller: Caller, timeoutMs: number, signal?: AbortSignal): Promise<Session> {
  const client = new MonClient({
    env: createNodeEnv(caller.tls ? { tls: caller.tls } : {}),
    monHosts: parseMonHosts(monHosts),
    name: entity(caller.name),
    secret: caller.key,
    options: new Options(),
    log: silentLogger,
    services: [],
  })
  const limits = signal ? { signal } : {}
  const command = adminCommand(
    { monCommand: (args, input) => client.command(args, input, limits) },
    { explain: ({ code, outs }) => new SepiolaError(code, outs) },
  )
  try {
    await client.start({ timeoutMs, ...limits })
  } catch (cause) {
    await client.stop()
    const isKey = cause instanceof SepiolaError && cause.code === 'EACCES' && !hasCause(cause, 'tls')
    throw isKey && caller.refused ? new SepiolaError('EACCES', caller.refused, { cause }) : cause
  }
  client.subscribe('monmap', 0)
  return {
    command,
    send: (args, request) => ask(command, args, { input: utf8(JSON.stringify(request)) }),
    [Symbol.asyncDispose]: () => client.stop(),
  }
}

/** Returns the credentials of the directory's own machine. */
export function ownCaller(dir: string, layout: ClusterLayout): Caller {
  const refused = `the machine ${layout.machine?.name} has been removed from the cluster. To join again, delete ${dir} first`
  return { ...ownCredentials(dir, layout), tls: clientTls(dir, layout), refused: hasJoined(layout) ? refused : undefined }
}
