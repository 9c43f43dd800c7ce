// The manager's calls to its own monitor, including the records of its unfinished work.
//
// A record is a config key. It is committed with Paxos before the call resolves, and a manager whose term has ended cannot write one.
import { type AdminCommand, adminCommand, ask } from '../base/commands/ask.ts'
import { jsonOrUndefined, SepiolaError } from '../base/mod.ts'
import { MANAGER_KEYS, type ManagerHost } from '../mon/types.ts'

export class Monitor {
  readonly #host: ManagerHost
  /** @throws SepiolaError if the command fails. */
  readonly command: AdminCommand

  constructor(host: ManagerHost) {
    this.#host = host
    this.command = adminCommand({ monCommand: (args) => host.command(args) }, { explain: ({ code, outs }) => new SepiolaError(code, outs) })
  }

  /** Returns the records whose names begin with `start`, by the rest of their names. A record that is not JSON is logged and skipped. */
  async records(start: string): Promise<Map<string, unknown>> {
    const prefix = MANAGER_KEYS + start
    const records = new Map<string, unknown>()
    for (const [key, text] of Object.entries(await ask(this.command, { prefix: 'config-key dump', key: prefix }))) {
      const record = jsonOrUndefined(text)
      if (record === undefined) this.#host.log.warn({ key }, 'ignoring a config key of the manager that is not JSON')
      else records.set(key.slice(prefix.length), record)
    }
    return records
  }

  async setRecord(name: string, value: unknown): Promise<void> {
    // `config-key dump` shows only values that are ASCII.
    const val = JSON.stringify(value).replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
    await this.command({ prefix: 'config-key set', key: MANAGER_KEYS + name, val })
  }
  async removeRecord(name: string): Promise<void> {
    await this.command({ prefix: 'config-key rm', key: MANAGER_KEYS + name })
  }

  /** Returns the monitors' addresses as HOST:PORT. */
  async addresses(): Promise<string[]> {
    const { mons } = await ask(this.command, { prefix: 'mon dump' })
    return mons.map(({ addr }) => addr.split('/')[0] as string)
  }
}
