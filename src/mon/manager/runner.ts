// Runs the manager while this monitor leads. The manager is loaded by its first command, or immediately if it has unfinished work.
import { createHmac } from 'node:crypto'
import {
  EMPTY_BYTES,
  entity,
  hostPort,
  isInterruption,
  type Logger,
  logFailure,
  MANAGER_ENTITY,
  negativeErrno,
  reportedElsewhere,
  SepiolaError,
} from '../../base/mod.ts'
import type { Endpoint, Env } from '../../env/mod.ts'
import type { Entity } from '../core/auth/entities.ts'
import type { ManagerReply, ManagerRequest } from '../core/manager/types.ts'
import type { Services } from '../core/services.ts'
import type { Dispatch, Request } from '../requests/dispatch.ts'
import type { LocalCommands, Reply } from '../requests/local-requests.ts'
import { type ActiveManager, MANAGER_KEYS, type ManagerHost, type ManagerProgram } from './types.ts'

const ALL_RIGHTS = { mon: 'allow *', osd: 'allow *', mds: 'allow *' }
const RUNNING_MAX = 1024
/** The number of finished commands whose results are kept for clients that send them again. */
const RESULTS_MAX = 256

export const managerIdentity = (monSecret: Uint8Array): Entity => ({
  key: createHmac('sha256', monSecret).update(MANAGER_ENTITY).digest(),
  caps: ALL_RIGHTS,
})

export interface ManagerRunnerHost {
  readonly env: Env
  readonly log: Logger
  readonly services: Pick<Services, 'configKey' | 'fsmap' | 'pgmap' | 'servicemap'>
  readonly manager?: ManagerProgram | undefined
  readonly monSecret: Uint8Array
  readonly localCommands: LocalCommands
  addr(): Endpoint
  readonly dispatch: Pick<Dispatch, 'handle'>
}

const termEnded = (): SepiolaError => new SepiolaError('ESHUTDOWN', 'this monitor no longer leads')

/** The manager of one term. */
class Term {
  isOver = false
  readonly manager: Promise<ActiveManager>
  /** By request id. */
  readonly results = new Map<string, Promise<ManagerReply>>()
  /** The ids of the results that are complete, oldest first. */
  readonly finished: string[] = []
  /** One function for each running command, which returns the command to its sender. */
  readonly interrupts = new Set<() => void>()
  /** The manager's own unanswered commands to the monitor, with the functions that reject them. */
  readonly ownRequests = new Map<Request, (error: Error) => void>()

  constructor(start: (term: Term) => Promise<ActiveManager>) {
    this.manager = Promise.resolve(this).then(start)
  }

  end(): void {
    this.isOver = true
    for (const [{ requester }, reject] of this.ownRequests) {
      requester.done()
      reject(termEnded())
    }
    for (const interrupt of this.interrupts) interrupt()
    this.interrupts.clear()
  }
}

export class ManagerRunner {
  readonly #host: ManagerRunnerHost
  #term: Term | undefined
  #stopped: Promise<unknown> = Promise.resolve()

  constructor(host: ManagerRunnerHost) {
    this.#host = host
  }

  /** Called when this monitor's term as leader has begun. */
  elected(): void {
    if (this.#host.manager && this.#host.services.configKey.hasKeysUnder(MANAGER_KEYS)) this.#current()
  }

  /** Called when the term has ended. Resolves when the manager has stopped. */
  deposed(): Promise<unknown> {
    const term = this.#term
    if (!term) return this.#stopped
    this.#term = undefined
    term.end()
    const stopped = term.manager.then((active) => active.stop(), reportedElsewhere)
    this.#stopped = Promise.all([this.#stopped, stopped.catch(logFailure(this.#host.log, 'cannot stop the manager', isInterruption))]).then(
      () => {},
    )
    return this.#stopped
  }

  /**
   * Runs a command, and calls one of `done` and `interrupted`. Leader only.
   * @param id identifies a command that its client may send again, as it does with a slow one. Within a term, it then runs only once.
   */
  run(request: ManagerRequest, id: string | undefined, done: (reply: ManagerReply) => void, interrupted: () => void): void {
    const term = this.#current()
    if (term.interrupts.size >= RUNNING_MAX) {
      done({ rc: negativeErrno('EBUSY'), outs: `the manager is already running ${RUNNING_MAX} commands; try again later`, out: '' })
      return
    }
    term.interrupts.add(interrupted)
    const result = (id === undefined ? undefined : term.results.get(id)) ?? this.#begin(term, request, id)
    void result.then((reply) => term.interrupts.delete(interrupted) && done(reply))
  }

  async #begin(term: Term, request: ManagerRequest, id: string | undefined): Promise<ManagerReply> {
    const result = term.manager.then(
      (active) => active.run(request),
      (error: Error) => ({ rc: negativeErrno('EIO'), outs: `the manager cannot start: ${error.message}`, out: '' }),
    )
    if (id === undefined) return result
    term.results.set(id, result)
    await result
    if (term.finished.push(id) > RESULTS_MAX) term.results.delete(term.finished.shift() as string)
    return result
  }

  #current(): Term {
    if (this.#term) return this.#term
    const { manager, log } = this.#host
    const term = new Term(async (own) => {
      if (!manager) throw new SepiolaError('ENOENT', 'this monitor was started without a manager')
      return manager.start(this.#managerHost(own))
    })
    term.manager.catch((error: Error) => log.error({ error: error.stack }, 'the manager cannot start'))
    this.#term = term
    return term
  }

  #managerHost(term: Term): ManagerHost {
    const { env, log, services, monSecret, localCommands } = this.#host
    return {
      env,
      log: log.child({ part: 'mgr' }),
      access: { name: MANAGER_ENTITY, key: managerIdentity(monSecret).key, monHosts: [hostPort(this.#host.addr())] },
      command: (args) =>
        new Promise((resolve, reject) => {
          if (term.isOver) throw termEnded()
          const settle = (reply: Reply): void => {
            term.ownRequests.delete(request)
            resolve(reply)
          }
          const from = { name: entity(MANAGER_ENTITY), caps: ALL_RIGHTS, host: undefined }
          const request = localCommands.request(from, args, EMPTY_BYTES, settle, () => term.isOver)
          term.ownRequests.set(request, reject)
          this.#host.dispatch.handle(request)
        }),
      fsMap: () => services.fsmap.map,
      serviceStatus: () => services.servicemap.statuses(env.clock.now() - env.clock.monotonic()),
      osdRates: (osd) => services.pgmap.osdRates(osd),
    }
  }
}
