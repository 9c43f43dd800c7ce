// Connection options. The monitors, client name and key come from the caller or from a cluster's data directory.
import { type Logger, type OptionTypes, SepiolaError } from '../base/mod.ts'
import type { Env } from '../env/mod.ts'
import type { Anchor } from './objecter/keep-alive.ts'
import { RadosError } from './types.ts'

/** The options of `Rados.connect`. Specify either `dir`, or `monHosts` and `key`. */
export interface ConnectOptions {
  /** The monitor addresses, each as "host:port". */
  monHosts?: readonly string[]
  /** The client name. Default: client.admin. */
  name?: string
  /** The client's key, as bytes or as the base64 text from a keyring. */
  key?: Uint8Array | string
  /** The data directory of a cluster created by `sepiola up`. It provides the monitor addresses and the key. */
  dir?: string
  /** The CA certificate (PEM) of a cluster that uses TLS. With `dir`, it is read from the data directory. */
  tls?: { readonly ca: string | Uint8Array } | undefined
  /** Configuration options by name. `sepiola config ls` lists them. */
  options?: Readonly<Record<string, unknown>>
  /** The logger for diagnostic messages. Default: no logging. */
  log?: Logger
  /**
   * Called with a description when a file system or image call has been waiting for a while, for example for another client to release a
   * file.
   */
  onWait?: ((what: string) => void) | undefined
  /** Aborts the connection attempt. */
  signal?: AbortSignal | undefined
  /** The timeout for connecting, in milliseconds. Default: the option rados_mon_op_timeout_ms. */
  timeoutMs?: number
}

export const CONNECT_OPTIONS: OptionTypes<ConnectOptions> = {
  monHosts: 'string[]',
  name: 'string',
  key: 'string|object',
  dir: 'string',
  tls: 'object',
  options: 'object',
  log: 'object',
  onWait: 'function',
  signal: 'signal',
  timeoutMs: 'number',
}

/** The environment and settings for one connection attempt. */
export interface ConnectContext {
  readonly env: Env
  /** The settings from the data directory, if one was given. */
  readonly found: Partial<Pick<ConnectOptions, 'monHosts' | 'name' | 'key'>>
  /** Adds information from the data directory to an error, such as which monitors are down. */
  explain(error: SepiolaError): SepiolaError
  /** Keeps the process alive while calls are pending. */
  readonly anchor: Anchor | undefined
  /** Ends the attempt, so that it no longer keeps the process alive. */
  over(): void
}

/**
 * A caller-supplied Env already has its network, and keeps the process alive either itself or through the given anchor. @throws RadosError.
 */
export async function prepareConnect(
  connect: ConnectOptions,
  name: string,
  { env: given, anchor }: { env?: Env; anchor?: Anchor },
): Promise<ConnectContext> {
  const { dir } = connect
  const [node, directory] = await Promise.all([
    given ? undefined : import('../env/node/mod.ts'),
    dir === undefined ? undefined : import('../datadir/access.ts'),
  ])
  node?.anchor.hold()
  const over = (): void => node?.anchor.release()
  try {
    const found = dir === undefined ? undefined : await directory?.accessTo(dir, name, connect)
    const tls = connect.tls ?? found?.tls
    const env = given ?? (node as NonNullable<typeof node>).createNodeEnv({ tls })
    return {
      env,
      found: found ?? {},
      explain: (error) => directory?.withDownMonitors(dir as string, error) ?? error,
      over,
      anchor: anchor ?? node?.anchor,
    }
  } catch (error) {
    over()
    throw error instanceof SepiolaError ? new RadosError(error.code, error.message, { cause: error }) : error
  }
}
