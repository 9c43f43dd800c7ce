// Tool: the description of a set of commands. It provides the help texts, suggestions for mistyped commands, and alternatives for
// unsupported Ceph commands.
import { nearestNames, SepiolaError } from '../../base/mod.ts'
import { UsageError } from './io.ts'

export interface Tool {
  /** The prefix of the tool's commands, such as "rbd". It is empty for the `ceph` commands. */
  readonly name: string
  /** The usage of each command ("snap create"), starting with "sepiola". Each form has its own line. */
  readonly usages: Readonly<Record<string, string>>
  /** A short description of each command. */
  readonly does?: Readonly<Record<string, string>>
  /** The description of each placeholder ("IMAGE", "KEY=VALUE") and flag ("--size"). "snap create IMAGE" overrides "IMAGE". */
  readonly words?: Readonly<Record<string, string>>
  /** Aliases of commands or command prefixes, such as { list: 'ls' }. */
  readonly aliases?: Readonly<Record<string, string>>
  /** The message for each unsupported Ceph command or command prefix. It suggests an alternative. */
  readonly instead?: Readonly<Record<string, string>>
  /** Notes that apply to all commands. They are printed after the list of commands. */
  readonly notes?: string
}

const isFlag = (word: string): boolean => word.startsWith('-')
const full = ({ name }: Tool, words: string): string => (name === '' ? words : `${name} ${words}`)
/** Returns the longest name that is a prefix of the words. */
function longest(words: readonly string[], names: readonly string[]): string | undefined {
  const begins = (name: string): boolean => name.split(' ').every((word, i) => words[i] === word)
  return names.filter(begins).sort((a, b) => b.split(' ').length - a.split(' ').length)[0]
}

/** Returns the command that the words begin with, and its arguments. */
export function findCommand(tool: Tool, words: readonly string[]): { name: string; args: readonly string[] } | undefined {
  const name = longest(words, Object.keys(tool.usages))
  if (name !== undefined) return { name, args: words.slice(name.split(' ').length) }
  const alias = longest(words, Object.keys(tool.aliases ?? {}))
  if (alias === undefined) return undefined
  const real = tool.aliases?.[alias] as string
  return findCommand({ ...tool, aliases: {} }, [...real.split(' '), ...words.slice(alias.split(' ').length)])
}

/** Returns the error for an unsupported Ceph command, even if a shorter prefix of it is a supported command. */
export function unsupportedCommand(tool: Tool, words: readonly string[]): SepiolaError | undefined {
  const name = longest(words, Object.keys(tool.instead ?? {}))
  if (name === undefined || name.split(' ').length < (findCommand(tool, words)?.name.split(' ').length ?? 0)) return undefined
  return new SepiolaError('EOPNOTSUPP', `'${full(tool, name)}': ${tool.instead?.[name]}`)
}

const NEXT_MAX = 20
/** Returns the error for an unknown command, with suggestions or an alternative. */
export function unknownCommand(tool: Tool, typed: readonly string[]): UsageError | SepiolaError {
  const flag = typed.findIndex(isFlag)
  const given = flag < 0 ? typed : typed.slice(0, flag)
  const { aliases = {} } = tool
  const alias = longest(given, Object.keys(aliases))
  const words = alias === undefined ? given : [...(aliases[alias] as string).split(' '), ...given.slice(alias.split(' ').length)]
  const instead = unsupportedCommand(tool, words)
  if (instead) return instead
  const help = `'sepiola help${tool.name && ` ${tool.name}`}'`
  if (words.length === 0) return new UsageError(`missing command; ${help} lists the commands`)
  const others = Object.keys(aliases).filter((name) => Object.hasOwn(tool.usages, aliases[name] as string))
  const names = [...new Set([...Object.keys(tool.usages), ...others])]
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
export const wrongArguments = (tool: Tool, name: string, what: string): UsageError =>
  new UsageError(`${full(tool, name)}: ${what}; usage: ${(tool.usages[name] ?? '').replaceAll('\n', '\n  or: ')}`)

const TOKEN = /--?[A-Za-z][\w-]*|[A-Z][A-Z0-9_-]*(?:=[A-Z]+)?/g
/** Returns a help line for each argument of a command that has a description. */
function argumentLines({ words = {} }: Tool, name: string, usage: string): string[] {
  const tokens = [...new Set(usage.match(TOKEN) ?? [])]
  const known = tokens.flatMap((token) => {
    const text = words[`${name} ${token}`] ?? words[token]
    return text === undefined ? [] : [{ token, text }]
  })
  const width = Math.max(0, ...known.map(({ token }) => token.length))
  return known.map(({ token, text }) => `  ${token.padEnd(width)}  ${text}`)
}

function commandHelp(tool: Tool, name: string): string {
  const usage = tool.usages[name] as string
  const does = tool.does?.[name]
  const lines = argumentLines(tool, name, usage)
  return [usage.replace(/^/gm, '  ').replace(/^ {2}/, 'usage: '), ...(does ? ['', does] : []), ...(lines.length > 0 ? ['', ...lines] : [])]
    .join('\n')
    .concat('\n')
}

const LISTED_COLUMNS = 78
/**
 * Returns the help for one command, for all commands with the given prefix, or for the whole tool. @throws UsageError if nothing matches.
 */
export function toolHelp(tool: Tool, words: readonly string[]): string {
  const found = words.length > 0 ? findCommand(tool, words) : undefined
  if (found) return commandHelp(tool, found.name)
  const wanted = Object.keys(tool.usages).filter((name) => `${name} `.startsWith(words.length > 0 ? `${words.join(' ')} ` : ''))
  const instead = wanted.length > 0 ? undefined : longest(words, Object.keys(tool.instead ?? {}))
  if (instead !== undefined) return `${full(tool, instead)}: ${tool.instead?.[instead]}\n`
  if (wanted.length === 0) throw unknownCommand(tool, words)
  const lines = wanted.map((name) => {
    const usage = (tool.usages[name] as string).replace(/^sepiola /gm, '  ')
    const does = tool.does?.[name]
    if (does === undefined) return usage
    return usage.length < LISTED_COLUMNS / 2 && !usage.includes('\n')
      ? `${usage.padEnd(LISTED_COLUMNS / 2)} ${does}`
      : `${usage}\n      ${does}`
  })
  return `usage: sepiola ${full(tool, 'COMMAND')}; run 'sepiola help ${full(tool, 'COMMAND')}' for details\n${lines.join('\n')}\n${tool.notes ? `\n${tool.notes}\n` : ''}`
}
