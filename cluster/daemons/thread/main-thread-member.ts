// A gateway's first thread when it is the main thread, which the OSD uses too.

import { reportedElsewhere } from '../../../src/base/mod.ts'
import type { Env } from '../../../src/env/mod.ts'
import { type HostedDaemon, type Hosting, hostDaemon } from '../hosted.ts'
import type { InlineParts } from '../start.ts'
import { type Member, runCall } from './member.ts'
import type { ThreadCall } from './protocol.ts'

export class MainThreadMember implements Member {
  readonly exited: Promise<Error>
  readonly #started: Promise<HostedDaemon>
  #hasStopped = false
  #killed: Promise<void> | undefined

  constructor(env: Env, hosting: Hosting, parts: InlineParts) {
    const failure = Promise.withResolvers<Error>()
    this.exited = failure.promise
    this.#started = hostDaemon(env, { ...hosting, onFatal: (error, ended) => void ended.then(() => failure.resolve(error)) }, parts)
  }

  async start(): Promise<void> {
    await this.#started
  }

  async call(call: ThreadCall): Promise<void> {
    if (this.#hasStopped || this.#killed) return
    await runCall(await this.#started, call)
    if (call[0] === 'stop') this.#hasStopped = true
  }

  async terminate(): Promise<void> {
    if (!this.#hasStopped) this.#killed ??= this.#started.then((daemon) => daemon.kill(), reportedElsewhere)
    await this.#killed
  }
}
