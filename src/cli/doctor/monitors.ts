// Monitors: the doctor's connection to a cluster. Every call has a time limit, so a dead or paused cluster cannot hold up the command.
import { type AdminCommand, adminCommand, ask } from '../../base/commands/ask.ts'
import type { Replies } from '../../base/commands/replies.ts'
import type { Rados } from '../../librados/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'

export class Monitors {
  readonly #rados: Rados
  readonly #limits: { readonly timeoutMs: number; readonly signal: AbortSignal }

  constructor(rados: Rados, timeoutMs: number, signal: AbortSignal) {
    this.#rados = rados
    this.#limits = { timeoutMs, signal }
  }

  readonly monCommand: Rados['monCommand'] = (command) => this.#rados.monCommand(command, undefined, this.#limits)

  readonly command: AdminCommand = adminCommand(this, { explain: ({ prefix, outs }) => `'${prefix}' failed: ${outs}` })

  readonly newestMap = async (): Promise<OSDMap> => {
    await this.#rados.newestMap(this.#limits)
    return this.#rados.osdMap
  }

  quorum(): Promise<Replies['quorum_status']> {
    return ask(this.command, { prefix: 'quorum_status' })
  }

  /** Returns the time on one monitor's clock. */
  async timeOf(name: string): Promise<number> {
    const { json } = await this.#rados.tellMon(name, { prefix: 'time' }, this.#limits)
    return Date.parse((json as { time: string }).time)
  }
}
