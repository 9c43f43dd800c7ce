// Leads a recorded server through a failed sync: the sync fails, the server takes more writes, is killed, starts again, and takes more
// writes. Whenever the server ends by itself, it is started again, as a service manager would do.
import { setTimeout as sleep } from 'node:timers/promises'
import { now, readAcknowledged } from './acknowledged.ts'
import type { ApiName } from './content.ts'
import { type FailedSync, isPending, requestFailure, targetOf } from './failed-syncs.ts'
import type { Moment } from './moments.ts'
import { type RunningServer, serve } from './server.ts'

const POLL_MS = 50
/** Long enough for a machine that is busy with other work. */
const WAIT_MS_MAX = 300_000

interface Settings {
  readonly root: string
  readonly program: string | undefined
  readonly env: NodeJS.ProcessEnv & { readonly POWERCUT_FAILURE: string }
  readonly failure: FailedSync
}

export class FailingServer {
  readonly #settings: Settings
  #server: RunningServer | undefined
  #port = '0'
  #lastLine = ''

  constructor(settings: Settings) {
    this.#settings = settings
  }
  get #isPending(): boolean {
    return isPending(this.#settings.env.POWERCUT_FAILURE)
  }
  #requestIf(during: ReturnType<typeof targetOf>['during']): boolean {
    const { env, failure } = this.#settings
    if (targetOf(failure).during !== during) return false
    requestFailure(env.POWERCUT_FAILURE, failure)
    return true
  }

  /** Only a start in which the sync fails may fail. */
  async #serve(): Promise<void> {
    const { root, program, env } = this.#settings
    const wasPending = this.#isPending
    try {
      this.#server = await serve(root, { env, program, port: this.#port, onLine: (line) => (this.#lastLine = line) })
      this.#port = new URL(this.#server.s3.endpoint).port
    } catch (error) {
      if (!wasPending || this.#isPending) throw error
      await this.#serve()
    }
  }
  async #restart(): Promise<void> {
    await this.kill()
    await this.#serve()
  }
  async #until(what: string, isDone: () => boolean): Promise<void> {
    for (const deadline = performance.now() + WAIT_MS_MAX; !isDone(); await sleep(POLL_MS)) {
      if (performance.now() > deadline) throw new Error(`${what} within ${WAIT_MS_MAX / 1000} s; the server's last line: ${this.#lastLine}`)
      if (this.#server?.hasEnded()) await this.#serve()
    }
  }

  start(): Promise<void> {
    this.#requestIf('first start')
    return this.#serve()
  }
  async kill(): Promise<void> {
    await this.#server?.stop('SIGKILL')
  }

  /** Call it while the load runs. @returns the moments at which to cut the power. */
  async fail(acknowledgements: string, apis: readonly ApiName[]): Promise<Moment[]> {
    const { target, error } = this.#settings.failure
    /** Returns the time at which each interface has acknowledged a write that begins after this call. */
    const moreWrites = async (): Promise<number> => {
      const since = now()
      let times: (number | undefined)[] = []
      await this.#until('the server has taken no further writes', () => {
        const later = readAcknowledged(acknowledgements).filter(({ begunAt }) => begunAt > since)
        times = apis.map((name) => later.find(({ api }) => api === name)?.at)
        return !times.includes(undefined)
      })
      return Math.max(...(times as number[]))
    }
    this.#requestIf('load')
    if (this.#requestIf('restart')) await this.#restart()
    await this.#until(`the server has not synced ${target}`, () => !this.#isPending)
    const afterFailure = await moreWrites()
    await this.#restart()
    const afterRestart = await moreWrites()
    const why = `a sync of ${target} has failed with ${error}`
    return [
      { at: afterFailure, why, isAimed: true },
      { at: afterRestart, why: `${why}, and the server has been restarted`, isAimed: true, isRewritten: true },
    ]
  }
}
