// ConfSettings: the options of a ceph.conf as one client sees them, with metavariables such as $name expanded.
import { basename } from 'node:path'
import { SepiolaError, textOf } from '../../base/mod.ts'
import { type ConfFile, optionName, parseConfFile } from './syntax.ts'
import type { ConfSystem } from './system.ts'

export const ZERO_FSID = '00000000-0000-0000-0000-000000000000'

/** Ceph's defaults of the options that a client reads, or that a path commonly refers to. */
const DEFAULTS: ReadonlyMap<string, string> = new Map([
  ['auth_client_required', 'cephx, none'],
  ['fsid', ZERO_FSID],
  ['keyring', '/etc/ceph/$cluster.$name.keyring,/etc/ceph/$cluster.keyring,/etc/ceph/keyring,/etc/ceph/keyring.bin'],
  ['mon_dns_srv_name', 'ceph-mon'],
  ['ms_client_mode', 'crc secure'],
  ['ms_mon_client_mode', 'secure crc'],
  ['run_dir', '/var/run/ceph'],
])

/** Options that refer to each other can grow exponentially. */
const EXPANSIONS_MAX = 1000

export class ConfSettings {
  readonly path: string
  /** The client's name, such as client.admin. */
  readonly name: string
  readonly text: string
  readonly file: ConfFile
  /** The sections that apply to the client. The first section with an option applies. */
  readonly sections: readonly string[]
  readonly #metavariables: ReadonlyMap<string, () => string>

  /** @throws SepiolaError ENOENT, EACCES or EINVAL. */
  constructor(path: string, name: string, system: ConfSystem) {
    this.path = path
    this.name = name
    try {
      this.text = textOf(system.readFile(path))
    } catch (cause) {
      const code = (cause as NodeJS.ErrnoException).code === 'EACCES' ? 'EACCES' : 'ENOENT'
      throw new SepiolaError(code, `cannot read the configuration file ${path}: ${(cause as Error).message}`, { cause })
    }
    this.file = parseConfFile(this.text)
    // Other malformed lines are skipped. Skipping one of these could weaken the connection.
    const malformed = this.file.malformed.find(({ text }) => /^(auth|ms)_/.test(optionName(text)))
    if (malformed) throw this.invalid(`line ${malformed.line} has no '=': write the option as NAME = VALUE`)

    const [type = ''] = name.split('.')
    const id = name.slice(type.length + 1)
    this.sections = [name, type, 'global']
    this.#metavariables = new Map([
      ['cluster', () => (path.endsWith('.conf') ? basename(path, '.conf') : 'ceph')],
      ['name', () => name],
      ['type', () => type],
      ['id', () => id],
      ['num', () => id],
      ['host', () => this.#written('host') || (system.hostname().split('.')[0] as string)],
      ['home', () => system.home()],
      ['pid', () => String(process.pid)],
    ])
  }

  /** Whether the file sets the option for this client. */
  has(option: string): boolean {
    return this.#written(option) !== undefined
  }

  /** Returns an option's value or default, or '' if it has neither. @throws SepiolaError EINVAL. */
  get(option: string, sections = this.sections): string {
    let expansions = 0
    const expand = (name: string, outer: readonly string[]): string | undefined => {
      if (outer.includes(name) || ++expansions > EXPANSIONS_MAX)
        throw this.invalid(`the variables in '${option}' refer to each other in a loop, or more than ${EXPANSIONS_MAX} times`)
      return (this.#written(name, sections) ?? DEFAULTS.get(name))?.replaceAll(
        /\$(?:\{([a-z_]+)\}|([a-z_]+))/g,
        (whole, braced?: string, bare?: string) => {
          const variable = (braced ?? bare) as string
          return this.#metavariables.get(variable)?.() ?? expand(variable, [...outer, name]) ?? whole
        },
      )
    }
    return expand(option, []) ?? ''
  }

  invalid(problem: string): SepiolaError {
    return new SepiolaError('EINVAL', `${this.path}: ${problem}`)
  }

  #written(option: string, sections = this.sections): string | undefined {
    return sections.map((section) => this.file.sections.get(section)?.get(option)).find((value) => value !== undefined)
  }
}
