// A monitor session for commands only. It needs no capability to read maps, which a token does not grant.
import { hasCause } from '../../src/base/causes.ts'
import { entity, errorCodeOf, fromUtf8, Options, parseMonHosts, SepiolaError, silentLogger, utf8 } from '../../src/base/mod.ts'
import { ownCredentials } from '../../src/datadir/identity.ts'
import type { AdminCommand } from '../../src/datadir/keys.ts'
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
  /** Runs a command with JSON input and parses its JSON output. */
  send<T>(args: Readonly<Record<string, unknown>>, data: object): Promise<T>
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
  const ask = async (args: Readonly<Record<string, unknown>>, data?: Uint8Array): Promise<Uint8Array> => {
    const { rc, outs, out } = await client.command(args, data, limits)
    if (rc < 0) throw new SepiolaError(errorCodeOf(rc), outs)
    return out
  }
  try {
    await client.start({ timeoutMs, ...limits })
  } catch (cause) {
    await client.stop()
    const isKey = cause instanceof SepiolaError && cause.code === 'EACCES' && !hasCause(cause, 'tls')
    throw isKey && caller.refused ? new SepiolaError('EACCES', caller.refused, { cause }) : cause
  }
  client.subscribe('monmap', 0)
  return {
    command: ask,
    send: async (args, data) => JSON.parse(fromUtf8(await ask(args, utf8(JSON.stringify(data))))),
    [Symbol.asyncDispose]: () => client.stop(),
  }
}

/** Returns the credentials of the directory's own machine. */
export function ownCaller(dir: string, layout: ClusterLayout): Caller {
  const refused = `the machine ${layout.machine?.name} has been removed from the cluster. To join again, delete ${dir} first`
  return { ...ownCredentials(dir, layout), tls: clientTls(dir, layout), refused: hasJoined(layout) ? refused : undefined }
}
