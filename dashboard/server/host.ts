// ClusterHost: the cluster as the parts of the dashboard's server reach it.

import type { ServedCluster } from '../../cluster/dashboard/starter.ts'
import { type ClusterLayout, paths, type Runner, readKey } from '../../cluster/mod.ts'
import type { Logger } from '../../src/base/mod.ts'
import type { Rados } from '../../src/librados/mod.ts'
import type { CommandOutcome, CommandRequest } from '../contract/commands.ts'
import { GRACE_MS, withTimeout } from './timeouts.ts'

/** The command line, as the dashboard's buttons run it. An entry point supplies it (src/entry/dashboard.ts). */
export interface CommandRunner {
  /** Returns true if the words include a global option other than `--format VALUE`. */
  hasGlobalOptions(words: readonly string[]): boolean
  runCommand(cluster: ServedCluster, request: CommandRequest, signal: AbortSignal): Promise<CommandOutcome>
}

interface SharedConnection {
  readonly rados: Rados
  /** That of client.admin when it was made. */
  readonly key: Uint8Array
}

/** Without a quorum the monitors would be waited for without end. */
const MONITORS_MS = 5000

export class ClusterHost implements ServedCluster {
  readonly dir: string
  readonly runner: Runner
  readonly log: Logger
  readonly layout: () => ClusterLayout
  readonly commands: CommandRunner
  readonly #stopping = new AbortController()
  /** Aborts when the server stops. */
  readonly signal: AbortSignal = this.#stopping.signal
  readonly #atStop: (() => unknown)[] = []
  readonly #atChange: ((words?: readonly string[]) => void)[] = []
  #shared: Promise<SharedConnection> | undefined

  constructor(cluster: ServedCluster, commands: CommandRunner) {
    this.commands = commands
    this.dir = cluster.dir
    this.runner = cluster.runner
    this.log = cluster.log
    this.layout = cluster.layout
  }

  /** A connection of its own as client.admin; the caller closes it. @throws SepiolaError ETIMEDOUT, ESHUTDOWN. */
  async connect(): Promise<Rados> {
    const { Rados } = await import('../../src/librados/mod.ts')
    this.signal.throwIfAborted()
    return Rados.connect({ dir: this.dir, signal: this.signal, timeoutMs: MONITORS_MS })
  }

  /** The connection that all parts share. A new one takes its place when it is blocklisted, or the key of client.admin is replaced. */
  async rados(): Promise<Rados> {
    const key = readKey(paths.keyring(this.dir), 'client.admin')
    const shared = this.#share(key)
    const { rados, key: used } = await shared
    if (!rados.osdMap.isBlocklisted(rados.addr) && Buffer.compare(key, used) === 0) return rados
    if (this.#shared === shared) this.#shared = undefined
    await rados.close()
    return (await this.#share(key)).rados
  }
  #share(key: Uint8Array): Promise<SharedConnection> {
    this.#shared ??= this.connect().then(
      (rados) => ({ rados, key }),
      (error) => {
        this.#shared = undefined // the next call tries again
        throw error
      },
    )
    return this.#shared
  }

  /** A command to the monitors, and its answer in JSON. @throws RadosError, HttpError 504. */
  async ask<T>(command: Readonly<Record<string, unknown>>, timeoutMs = MONITORS_MS): Promise<T> {
    const rados = await this.rados()
    const { rc, outs, out } = await withTimeout(timeoutMs, 'the monitors do not answer: they may have no quorum', undefined, (signal) =>
      rados.monCommand({ ...command, format: 'json' }, undefined, { signal }),
    )
    if (rc < 0) throw (await import('../../src/librados/mod.ts')).RadosError.of(rc, outs)
    return JSON.parse(new TextDecoder().decode(out) || 'null') as T
  }

  /** Tells that a click has changed the cluster. @param words of its command. */
  changed(words?: readonly string[]): void {
    for (const listener of this.#atChange) listener(words)
  }
  onChanged(listener: (words?: readonly string[]) => void): void {
    this.#atChange.push(listener)
  }

  /** For what a part holds; the shared connection is still there then. */
  onStop(release: () => unknown): void {
    this.#atStop.push(release)
  }
  async stop(): Promise<void> {
    this.#stopping.abort()
    const released = Promise.allSettled(this.#atStop.splice(0).map(async (release) => release()))
    await withTimeout(GRACE_MS, 'the dashboard stops while calls still wait for the cluster', undefined, () => released).catch(
      (error: Error) => this.log.info({}, error.message),
    )
    await this.#shared?.then(({ rados }) => rados.close()).catch(() => {})
  }
}
