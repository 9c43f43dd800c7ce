// The interface through which the dashboard's server is started. The dashboard imports this module, so an entry point supplies the
// implementation (src/entry/dashboard.ts).
import { SepiolaError } from '../../src/base/errors.ts'
import type { Logger } from '../../src/base/mod.ts'
import type { ClusterLayout } from '../../src/datadir/layout.ts'
import type { Runner } from '../daemons/runner.ts'

/** Among the origins, accepts every host name. */
export const ANY_ORIGIN = '*'

/** The cluster that a dashboard shows. */
export interface ServedCluster {
  readonly dir: string
  readonly runner: Runner
  readonly log: Logger
  layout(): ClusterLayout
  /** Resolves when the startup of the daemons has ended. Until then, the S3 users may be missing or have outdated keys. */
  readonly started?: Promise<void> | undefined
  /** A server's startup does not wait long for its gateway, which may therefore not have stored the root key yet. */
  readonly isGatewayStarting?: (() => boolean) | undefined
}

export interface DashboardServerOptions {
  readonly host: string
  /** 0 selects a free port. */
  readonly port: number
  /** The origins of reverse proxies in front of the server. */
  readonly origins?: readonly string[]
  /** The ID of the S3 user whose access keys open the whole dashboard. */
  readonly rootUser?: string
  /** The URL at which clients reach the S3 gateway. */
  readonly s3Url?: string
  /** The URL at which browsers reach the dashboard through a proxy. */
  readonly url?: string
  /** Serves HTTPS with the certificate of the cluster's S3 endpoint. */
  readonly tls?: boolean
  /** Whether fault injection is offered. Default: true. */
  readonly faults?: boolean
  /** Without a cluster, the server offers only the laboratory, which needs no password. */
  readonly cluster?: ServedCluster & { readonly password: string }
}

export interface DashboardServer {
  readonly port: number
  /** The time since the last API call ended. An open browser tab always has a call in progress. Metrics scrapes are not counted. */
  readonly idleMs: number
  stop(): Promise<void>
}

type DashboardStarter = (options: DashboardServerOptions) => Promise<DashboardServer>

let starter: DashboardStarter | undefined

export function setDashboardStarter(start: DashboardStarter): void {
  starter = start
}

/** Starts the dashboard's server in this process. @throws SepiolaError EBUSY or EINVAL if it cannot listen on the address. */
export async function startDashboardServer(options: DashboardServerOptions): Promise<DashboardServer> {
  if (!starter) throw new SepiolaError('EINVAL', "the dashboard is not loaded in this process: import Cluster from 'sepiola' to load it")
  return starter(options)
}
