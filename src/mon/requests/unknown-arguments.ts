// The arguments that a command does not have. As in Ceph they are ignored, because clients send those of other releases. A change is refused
// where ignoring one would mislead, and the others are logged.
import { type Logger, misspelledKey } from '../../base/mod.ts'
import type { Command, CommandRequest } from '../core/common/service.ts'

type Arguments = CommandRequest['args']

const OF_EVERY_COMMAND = ['prefix', 'format', 'target', 'width']
const LOGGED_MAX = 100
const NAME_CHARS_MAX = 64

const namesOf = ({ args }: Command): string[] => args.map((argument) => argument.replace(/[?*]$/, ''))
/** A confirmation only permits more, so it is harmless where a command needs none. */
const isHarmless = (name: string): boolean => OF_EVERY_COMMAND.includes(name) || name === 'force' || name.startsWith('yes_i_really_')

function undeclared(command: Command, args: Arguments): string[] {
  const names = namesOf(command)
  return Object.keys(args).filter((name) => args[name] !== null && args[name] !== false && !names.includes(name) && !isHarmless(name))
}

/** Returns why a change must not run with these arguments. */
export function misleadingArgument(command: Command, args: Arguments): string | undefined {
  if (command.permission !== 'rw') return undefined
  const omitted = namesOf(command).filter((name) => args[name] === undefined)
  for (const name of undeclared(command, args).filter(({ length }) => length <= NAME_CHARS_MAX)) {
    if (misspelledKey(name, ['dry_run'])) return `'${command.prefix}' has no argument '${name}', and cannot do a dry run`
    const meant = misspelledKey(name, omitted)
    if (meant) return `'${command.prefix}' has no argument '${name}'; did you mean '${meant}'?`
  }
  return undefined
}

export class IgnoredArguments {
  readonly #log: Logger
  readonly #logged = new Set<string>()

  constructor(log: Logger) {
    this.#log = log
  }

  /** Runs a command, and logs the arguments that it ignores. Commands also read flags that they do not declare, so the reads are tracked. */
  during<T extends { readonly rc: number }>(command: Command, args: Arguments, run: (args: Arguments) => T): T {
    const unread = new Set(undeclared(command, args))
    if (unread.size === 0) return run(args)
    const get = (target: Arguments, name: string): unknown => {
      unread.delete(name)
      return target[name]
    }
    const result = run(new Proxy(args, { get }))
    if (result.rc === 0) for (const name of unread) this.#warn(command.prefix, name.slice(0, NAME_CHARS_MAX))
    return result
  }
  #warn(command: string, argument: string): void {
    const key = `${command} ${argument}`
    if (this.#logged.has(key) || this.#logged.size === LOGGED_MAX) return
    this.#logged.add(key)
    this.#log.warn({ command, argument }, 'the monitor ignores an unknown argument of a command')
  }
}
