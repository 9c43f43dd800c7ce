// Options of a connection: monitors, name, key and environment, as the caller gives them or as the directory of a cluster says.
import { type Logger, SepiolaError } from '../base/mod.ts'
import type { Env } from '../env/mod.ts'
import type { Anchor } from './objecter/keep-alive.ts'
import { RadosError } from './types.ts'

export interface ConnectOptions {
  /** Monitors as "host:port". */
  monHosts?: readonly string[]
  /** Who connects; default client.admin. */
  name?: string
  /** Its key: the bytes, or base64 as in a keyring. */
  key?: Uint8Array | string
  /** Instead of all three: the directory of a cluster that `sepiola up` made. */
  dir?: string
  /** For a cluster that speaks TLS: the authority that signed its certificates, PEM. With `dir` it is found there. */
  tls?: { readonly ca: string | Uint8Array } | undefined
  /** Options by name (src/base/config/options.ts). */
  options?: Readonly<Record<string, unknown>>
  log?: Logger
  /** Told what a call on a file system or an image waits for, when that takes more than a moment: "client.x (...) to let go of /a/b". */
  onWait?: ((what: string) => void) | undefined
  signal?: AbortSignal | undefined
  /** Gives up connecting; default rados_mon_op_timeout_ms. */
  timeoutMs?: number
}

/** What a connection is made with. */
export interface ConnectContext {
  readonly env: Env
  /** What the directory says, if one was named. */
  readonly found: Partial<Pick<ConnectOptions, 'monHosts' | 'name' | 'key'>>
  /** An error in words that name the directory's part in it. */
  explain(error: SepiolaError): SepiolaError
  /** For calls that are waited for. */
  readonly anchor: Anchor | undefined
  /** The attempt is over: the program may end again when it has nothing else to do. */
  over(): void
}

/** An Env that is given has its network already, and keeps its program alive by itself or by the anchor given. @throws RadosError. */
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
