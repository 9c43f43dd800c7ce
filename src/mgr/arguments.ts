// The arguments of a command. They are checked against the command's signature, so that none is ignored or misread.
import { SepiolaError } from '../base/mod.ts'
import type { ManagerCommand } from '../mon/types.ts'

/** An argument in a command's signature. */
export interface Argument {
  readonly name: string
  readonly isOptional: boolean
  /** `String`, `Int`, `Bool`, or choices such as `a|b`. */
  readonly type: string
}
type Value = string | number | boolean

/** The `ceph` program adds these to every command. */
const OF_EVERY_COMMAND = ['prefix', 'format', 'target', 'width']
const FORMATS: readonly unknown[] = [undefined, 'plain', 'json', 'json-pretty']
const BOOLEANS: ReadonlyMap<unknown, boolean> = new Map<unknown, boolean>([
  [true, true],
  ['true', true],
  [false, false],
  ['false', false],
])

export const argumentsOf = ({ args }: Pick<ManagerCommand, 'args'>): Argument[] =>
  args.map((argument) => {
    const [head = '', type = 'String'] = argument.split(':')
    return { name: head.replace('?', ''), isOptional: head.endsWith('?'), type }
  })

/** Returns undefined unless the text is an integer that a number holds exactly. */
export const integerIn = (text: string): number | undefined =>
  /^-?\d{1,16}$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : undefined

/** Returns undefined if the value does not have the type. Drivers send numbers as text, and text as numbers. */
function converted(type: string, value: unknown): Value | undefined {
  if (type === 'Bool') return BOOLEANS.get(value)
  if (typeof value !== 'string' && typeof value !== 'number') return undefined
  const text = String(value)
  if (type === 'Int') return integerIn(text)
  return type === 'String' || type.split('|').includes(text) ? text : undefined
}

const EXPECTED: Readonly<Record<string, string>> = { Bool: 'true or false', Int: 'an integer below 2^53', String: 'a string' }

export class Arguments {
  readonly format: 'plain' | 'json' | 'json-pretty'
  readonly #values = new Map<string, Value>()

  /** @throws SepiolaError EINVAL for an unknown, missing or invalid argument; EOPNOTSUPP for an unknown format. */
  constructor(command: ManagerCommand, given: Readonly<Record<string, unknown>>) {
    const signature = argumentsOf(command)
    const format = given['format'] || undefined
    if (!FORMATS.includes(format))
      throw new SepiolaError('EOPNOTSUPP', `the format ${JSON.stringify(format)} is not supported: use plain, json or json-pretty`)
    this.format = (format ?? 'plain') as Arguments['format']
    const names = signature.map(({ name }) => name)
    const unknown = Object.keys(given).find((name) => !names.includes(name) && !OF_EVERY_COMMAND.includes(name) && given[name] !== null)
    if (unknown !== undefined)
      throw new SepiolaError('EINVAL', `'${command.prefix}' has no argument '${unknown}'; its arguments are: ${names.join(', ') || 'none'}`)
    for (const { name, isOptional, type } of signature) {
      const value = given[name] ?? undefined
      if (value === undefined) {
        if (!isOptional) throw new SepiolaError('EINVAL', `missing required parameter ${name} of '${command.prefix}'`)
        continue
      }
      const typed = converted(type, value)
      if (typed === undefined)
        throw new SepiolaError('EINVAL', `invalid ${name} ${JSON.stringify(value).slice(0, 100)}: expected ${EXPECTED[type] ?? type}`)
      this.#values.set(name, typed)
    }
  }

  /** Returns '' for an argument that is absent. */
  text(name: string): string {
    return String(this.#values.get(name) ?? '')
  }
  /** An empty string counts as absent, because drivers send it for a setting that they do not use. */
  optional(name: string): string | undefined {
    return this.text(name) || undefined
  }
  integer(name: string): number | undefined {
    return this.#values.get(name) as number | undefined
  }
  flag(name: string): boolean | undefined {
    return this.#values.get(name) as boolean | undefined
  }
}
