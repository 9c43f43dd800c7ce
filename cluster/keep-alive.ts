// Lifeline: keeps the program of a cluster alive, for as long as the cluster runs or only while it is used.
import { setTimeout } from 'node:timers'
import { anchor } from '../src/env/node/mod.ts'
import type { ClusterOptions } from './config/options.ts'

/** After its last use: a program may still wait for what follows from that, such as a notification. */
const LINGER_MS = 1000
/** An event whose listener throws is told again after a while. */
const LINGER_FOR_EVENTS_MS = 5000
/** Set by `node --test`, Vitest and Jest. */
const TEST_RUNNER_VARIABLES = ['NODE_TEST_CONTEXT', 'VITEST_WORKER_ID', 'JEST_WORKER_ID']

/** A cluster is a server for other programs if it is where they could look for it. */
function servesOtherPrograms({ dir, host, portBase, s3Host, s3Port, dashboard }: ClusterOptions): boolean {
  return Boolean(dir || host || portBase || s3Host || s3Port || dashboard) && !TEST_RUNNER_VARIABLES.some((name) => name in process.env)
}

export class Lifeline {
  /** The program lives for as long as the cluster runs. */
  readonly isPermanent: boolean
  #lingering: NodeJS.Timeout | undefined

  constructor(options: ClusterOptions) {
    this.isPermanent = options.keepAlive ?? servesOtherPrograms(options)
    const lingerMs = options.onS3Event ? LINGER_FOR_EVENTS_MS : LINGER_MS
    this.#lingering = setTimeout(() => this.isPermanent && this.touch(), lingerMs)
  }

  /** The cluster is being used. */
  touch(): void {
    this.#lingering?.refresh()
  }
  // As an Anchor of librados.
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
