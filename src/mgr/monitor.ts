// The manager's calls to its own monitor, including the records of its unfinished work.
//
// A record is a config key. It is committed with Paxos before the call resolves, and a manager whose term has ended cannot write one.
import { errorCodeOf, fromUtf8, jsonOrUndefined, SepiolaError } from '../base/mod.ts'
import { MANAGER_KEYS, type ManagerHost } from '../mon/types.ts'

export class Monitor {
  readonly #host: ManagerHost

  constructor(host: ManagerHost) {
    this.#host = host
  }

  /** @throws SepiolaError if the command fails. */
  async run(args: object): Promise<string> {
    const { rc, outs, out } = await this.#host.command(args)
    if (rc < 0) throw new SepiolaError(errorCodeOf(rc), outs)
    return fromUtf8(out)
  }
  async ask<T>(args: object): Promise<T> {
    return JSON.parse(await this.run({ ...args, format: 'json' })) as T
  }

  /** Returns the records whose names begin with `start`, by the rest of their names. A record that is not JSON is logged and skipped. */
  async records(start: string): Promise<Map<string, unknown>> {
    const prefix = MANAGER_KEYS + start
    const records = new Map<string, unknown>()
    for (const [key, text] of Object.entries(await this.ask<Record<string, string>>({ prefix: 'config-key dump', key: prefix }))) {
      const record = jsonOrUndefined(text)
      if (record === undefined) this.#host.log.warn({ key }, 'ignoring a config key of the manager that is not JSON')
      else records.set(key.slice(prefix.length), record)
    }
    return records
  }

  async setRecord(name: string, value: unknown): Promise<void> {
    // `config-key dump` shows only values that are ASCII.
    const val = JSON.stringify(value).replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
    await this.run({ prefix: 'config-key set', key: MANAGER_KEYS + name, val })
  }
  async removeRecord(name: string): Promise<void> {
    await this.run({ prefix: 'config-key rm', key: MANAGER_KEYS + name })
  }

  /** Returns the monitors' addresses as HOST:PORT. */
  async addresses(): Promise<string[]> {
    const { mons } = await this.ask<{ mons: { addr: string }[] }>({ prefix: 'mon dump' })
    return mons.map(({ addr }) => addr.split('/')[0] as string)
  }
}
