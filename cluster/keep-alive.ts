// ClusterKeepAlive: keeps a cluster's program from exiting, either while the cluster runs or only while it is in use.
import { setTimeout } from 'node:timers'
import { anchor } from '../src/env/node/mod.ts'
import type { ClusterOptions } from './config/options.ts'

/** The time for which the program stays alive after the last use. It may be waiting for a consequence, such as a notification. */
const LINGER_MS = 1000
/** The linger time with `onS3Event`. An event whose listener throws is redelivered after a delay. */
const LINGER_FOR_EVENTS_MS = 5000
/** The timer of a permanent cluster only has to exist. */
const PERMANENT_MS = 2 ** 30
/** Set by `node --test`, Vitest and Jest. */
const TEST_RUNNER_VARIABLES = ['NODE_TEST_CONTEXT', 'VITEST_WORKER_ID', 'JEST_WORKER_ID']

/** Whether the options make the cluster reachable by other programs, outside a test runner. */
function servesOtherPrograms({ dir, host, portBase, s3Host, s3Port, dashboard }: ClusterOptions): boolean {
  return Boolean(dir || host || portBase || s3Host || s3Port || dashboard) && !TEST_RUNNER_VARIABLES.some((name) => name in process.env)
}

export class ClusterKeepAlive {
  /** Whether the program stays alive for as long as the cluster runs. */
  readonly isPermanent: boolean
  #lingering: NodeJS.Timeout | undefined

  constructor(options: ClusterOptions) {
    this.isPermanent = options.keepAlive ?? servesOtherPrograms(options)
    const lingerMs = options.onS3Event ? LINGER_FOR_EVENTS_MS : LINGER_MS
    this.#lingering = setTimeout(() => this.isPermanent && this.touch(), this.isPermanent ? PERMANENT_MS : lingerMs)
  }

  /** Records a use of the cluster. */
  touch(): void {
    this.#lingering?.refresh()
  }
  // `hold` and `release` implement the Anchor interface of librados.
  hold(): void {
    anchor.hold()
  }
  release(): void {
    anchor.release()
    this.touch()
  }
  async during<T>(work: () => Promise<T>): Promise<T> {
    this.hold()
    try {
      return await work()
    } finally {
      this.release()
    }
  }

  stop(): void {
    this.#lingering?.close()
    this.#lingering = undefined
  }
}
