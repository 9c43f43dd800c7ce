// Tool: a set of commands under one name, such as `rbd`. This file finds and runs the command that was typed,
// suggests commands for a mistyped one, and names alternatives for unsupported Ceph commands.
import { parseArgs } from 'node:util'
import { nearestNames, SepiolaError } from '../../base/mod.ts'
import {
  type Command,
  type Description,
  type Flags,
  inGroup,
  ownFlags,
  parseCommandLine,
  parserOptions,
  type Session,
  usageOf,
} from './declaration.ts'
import { UsageError } from './io.ts'

export interface Tool<C extends Description = Description> extends Pick<Description, 'notes'> {
  /** The words before the names of its commands, such as "rbd". It is empty for the `ceph` commands. */
  readonly name: string
  readonly commands: readonly C[]
  /** Whether it has so few commands that its help includes the whole help of each. */
  readonly isSmall?: boolean
  /** Aliases of the first words of commands, such as { 'osd blacklist': 'osd blocklist' }. A command declares its own aliases. */
  readonly aliases?: Readonly<Record<string, string>>
  /** The message for each unsupported Ceph command or command prefix. It suggests an alternative. */
  readonly instead?: Readonly<Record<string, string>>
}

export interface RunnableTool<C extends Description = Command> extends Tool<C> {
  /** Runs the words after the tool's name. @returns the exit code. */
  run(argv: readonly string[], session: Session): Promise<number>
}

export interface FoundCommand<C> {
  readonly command: C
  readonly args: readonly string[]
}

/** Declares a tool whose command lines begin with the name of a command, unless `find` locates the name in another way. */
export const tool = (declaration: Tool<Command>, find: typeof findCommand<Command> = findCommand): RunnableTool => ({
  ...declaration,
  async run(argv, session) {
    const found = find(declaration, argv)
    if (!found) throw unknownCommand(declaration, argv)
    return found.command.run(found.args, session)
  },
})

const isFlag = (word: string): boolean => word.startsWith('-')
/** Puts the name of the tool before the words. */
export const full = ({ name }: Tool, words: string): string => (name === '' ? words : `${name} ${words}`)
export const namesOf = ({ commands }: Tool): string[] => commands.map(({ name }) => name)
const aliasesOf = ({ commands, aliases }: Tool): Record<string, string> => ({
  ...Object.fromEntries(commands.flatMap(({ name, aliases = [] }) => aliases.map((alias) => [alias, name]))),
  ...aliases,
})

/** Returns the longest name that is a prefix of the words. */
export function longest(words: readonly string[], names: readonly string[]): string | undefined {
  const [first = ''] = words
  const begins = (name: string): boolean => name.split(' ').every((word, i) => words[i] === word)
  return names.filter((name) => name.startsWith(first) && begins(name)).sort((a, b) => b.split(' ').length - a.split(' ').length)[0]
}

/** Replaces an alias at the start of the words. */
function withoutAlias(tool: Tool, words: readonly string[]): readonly string[] {
  const aliases = aliasesOf(tool)
  const alias = longest(words, Object.keys(aliases))
  return alias === undefined ? words : [...(aliases[alias] as string).split(' '), ...words.slice(alias.split(' ').length)]
}

function findByName<C extends Description>(tool: Tool<C>, words: readonly string[]): FoundCommand<C> | undefined {
  const name = longest(words, namesOf(tool))
  const command = tool.commands.find((one) => one.name === name)
  return command && { command, args: words.slice(command.name.split(' ').length) }
}

/** Returns the command that the words begin with, and its arguments. */
export const findCommand = <C extends Description>(tool: Tool<C>, words: readonly string[]): FoundCommand<C> | undefined =>
  findByName(tool, words) ?? findByName(tool, withoutAlias(tool, words))

/** Returns the flags of all commands of a tool. */
export const allFlags = ({ commands }: Tool): Flags => Object.assign({}, ...commands.flatMap((one) => [one.sharedFlags, ownFlags(one)]))

/**
 * Finds the command in a command line whose flags may stand before or between the words of the name. `given` has the long names of the flags.
 * @throws UsageError; SepiolaError EOPNOTSUPP.
 */
export function findAmongFlags<C extends Description>(
  tool: Tool<C>,
  argv: readonly string[],
): FoundCommand<C> & { readonly given: readonly string[] } {
  const sharedFlags = allFlags(tool)
  const { tokens, positionals, values } = parseArgs({ args: [...argv], options: parserOptions(sharedFlags), strict: false, tokens: true })
  const found = findCommand(tool, positionals)
  if (!found) {
    // The value of an unknown flag looks like an unknown command, so report such a flag first.
    const optional = Object.entries(sharedFlags).map(([name, flag]) => [name, { ...flag, isRequired: false }])
    const flags = inGroup('Options', Object.fromEntries(optional) as Flags)
    parseCommandLine({ name: tool.name, summary: '', arguments: { COMMAND: '', '[ARGUMENT...]': '' }, minArguments: 0, flags }, argv)
    throw unknownCommand(tool, positionals)
  }
  const name = tokens.filter(({ kind }) => kind === 'positional').slice(0, positionals.length - found.args.length)
  return { command: found.command, args: argv.filter((_, at) => !name.some(({ index }) => index === at)), given: Object.keys(values) }
}

/** Like findAmongFlags, but refuses the flags of the tool's other commands by name. */
export function findWithOwnFlags<C extends Description>(tool: Tool<C>, argv: readonly string[]): FoundCommand<C> {
  const found = findAmongFlags(tool, argv)
  const foreign = found.given.find((name) => Object.hasOwn(allFlags(tool), name) && !Object.hasOwn(ownFlags(found.command), name))
  if (foreign === undefined) return found
  const others = tool.commands.filter((one) => Object.hasOwn(ownFlags(one), foreign)).map(({ name }) => name)
  throw new UsageError(`--${foreign} cannot be used with '${full(tool, found.command.name)}', only with ${others.join(', ')}`)
}

/** Returns the error for an unsupported Ceph command, even if a shorter prefix of it is a supported command. */
export function unsupportedCommand(tool: Tool, words: readonly string[]): SepiolaError | undefined {
  const name = longest(words, Object.keys(tool.instead ?? {}))
  if (name === undefined || name.split(' ').length < (findCommand(tool, words)?.command.name.split(' ').length ?? 0)) return undefined
  return new SepiolaError('EOPNOTSUPP', `'${full(tool, name)}': ${tool.instead?.[name]}`)
}

const NEXT_MAX = 20
/** Returns the error for an unknown command, with suggestions or an alternative. */
export function unknownCommand(tool: Tool, typed: readonly string[]): UsageError | SepiolaError {
  const flag = typed.findIndex(isFlag)
  const words = withoutAlias(tool, flag < 0 ? typed : typed.slice(0, flag))
  const instead = unsupportedCommand(tool, words)
  if (instead) return instead
  const help = `'sepiola help${tool.name && ` ${tool.name}`}'`
  if (words.length === 0) return new UsageError(`missing command; ${help} lists the commands`)
  const names = [...namesOf(tool), ...tool.commands.flatMap(({ aliases = [] }) => aliases)]
  const deeper = names.filter((name) => name.startsWith(`${words.join(' ')} `))
  if (deeper.length > 0) {
    const next = [...new Set(deeper.map((name) => name.split(' ')[words.length] as string))]
    const more = next.length > NEXT_MAX ? `, ...; 'sepiola help ${full(tool, words.join(' '))}' lists them all` : ''
    return new UsageError(`'${full(tool, words.join(' '))}' requires a subcommand: ${next.slice(0, NEXT_MAX).join(', ')}${more}`)
  }
  const likely = nearestNames(words, names)
  const near = likely.map((name) => `'${full(tool, name)}'`)
  const shown = words.slice(0, likely[0]?.split(' ').length ?? longestGroup(words, names) + 1).join(' ')
  const what = `unknown command '${full(tool, shown)}'`
  if (near.length > 0) return new UsageError(`${what}; did you mean ${near.join(' or ')}?`)
  const group = words.slice(0, longestGroup(words, names)).join(' ')
  return new UsageError(`${what}; ${group ? `'sepiola help ${full(tool, group)}'` : help} lists the commands`)
}
/** Returns the number of leading words that are a prefix of some command. */
function longestGroup(words: readonly string[], names: readonly string[]): number {
  let n = 0
  while (n < words.length && names.some((name) => `${name} `.startsWith(`${words.slice(0, n + 1).join(' ')} `))) n++
  return n
}

/** Returns a usage error that consists of the problem and the command's usage. */
export const wrongArguments = (tool: Tool, command: Description, what: string): UsageError =>
  new UsageError(`${full(tool, command.name)}: ${what}; usage: ${usageOf(command)}`)
