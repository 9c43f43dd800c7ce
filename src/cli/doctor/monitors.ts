// Monitors: the doctor's connection to a cluster. Every call has a time limit, so a dead or paused cluster cannot hold up the command.
import { fromUtf8 } from '../../base/mod.ts'
import { type Rados, RadosError } from '../../librados/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'

/** The parts of `quorum_status` that the checks read. */
export interface Quorum {
  readonly quorum_names: readonly string[]
  readonly monmap: { readonly mons: readonly { readonly name: string }[] }
}

export class Monitors {
  readonly #rados: Rados
  readonly #limits: { readonly timeoutMs: number; readonly signal: AbortSignal }

  constructor(rados: Rados, timeoutMs: number, signal: AbortSignal) {
    this.#rados = rados
    this.#limits = { timeoutMs, signal }
  }

  readonly monCommand: Rados['monCommand'] = (command) => this.#rados.monCommand(command, undefined, this.#limits)

  /** Returns the JSON output of a monitor command. @throws RadosError. */
  readonly ask = async <T>(command: Readonly<Record<string, unknown>>): Promise<T> => {
    const { rc, outs, out } = await this.monCommand({ ...command, format: 'json' })
    if (rc < 0) throw RadosError.of(rc, `'${command['prefix']}' failed: ${outs}`)
    return JSON.parse(fromUtf8(out))
  }

  readonly newestMap = async (): Promise<OSDMap> => {
    await this.#rados.newestMap(this.#limits)
    return this.#rados.osdMap
  }

  quorum(): Promise<Quorum> {
    return this.ask({ prefix: 'quorum_status' })
  }

  /** Returns the time on one monitor's clock. */
  async timeOf(name: string): Promise<number> {
    const { json } = await this.#rados.tellMon(name, { prefix: 'time' }, this.#limits)
    return Date.parse((json as { time: string }).time)
  }
}
