// Lays out the help of a command or a tool from the declarations: the usage, the summary, and a line for each argument and flag.

import { type Description, flagRows, type HelpTable, ownFlags, shownFlags, usageLines } from './declaration.ts'
import { findCommand, full, longest, type Tool, unknownCommand } from './tool.ts'

/** A longer label has a line of its own. */
const LABEL_COLUMNS = 25

type Rows = HelpTable['rows']

/** Joins paragraphs and lists with empty lines. The descriptions of all lists begin in the same column. */
export function layOut(parts: readonly (string | HelpTable | undefined)[], labelColumns = LABEL_COLUMNS): string {
  const labels = parts.flatMap((part) => (typeof part === 'object' ? part.rows.map(([label]) => label.length) : []))
  const width = Math.max(0, ...labels.map((length) => Math.min(length, labelColumns)))
  const newLine = `\n${' '.repeat(width + 4)}`
  const rowText = ([label, help]: Rows[number]): string =>
    `  ${label.length > width ? label + newLine : label.padEnd(width + 2)}${help.replaceAll('\n', newLine)}`
  const tableText = ({ title, rows }: HelpTable): string =>
    rows.length === 0 ? '' : [...(title ? [`${title}:`] : []), ...rows.map(rowText)].join('\n')
  return parts
    .map((part) => (typeof part === 'object' ? tableText(part) : part))
    .filter(Boolean)
    .join('\n\n')
}

/** Returns an argument without the marks for optional and repeated arguments. */
const labelOf = (word: string): string => (/^\[.*\]$/.test(word) ? word.slice(1, -1) : word).replace(/\.\.\.$/, '')

export function commandHelp(command: Description): string {
  const flags = ownFlags(command)
  const args: Rows = Object.entries(command.arguments ?? {}).flatMap(([word, help]) => (help ? [[labelOf(word), help] as const] : []))
  const groups = new Set(shownFlags(flags).flatMap(([, { group }]) => group ?? []))
  const text = layOut([
    `usage: ${usageLines(command).join('\n       ')}`,
    command.summary,
    command.description,
    { title: '', rows: [...args, ...flagRows(flags)] },
    ...[...groups].map((title) => ({ title, rows: flagRows(flags, title) })),
    ...(command.notes ?? []),
  ])
  return `${text}\n`
}

/** A longer usage has its summary on the next line. */
const LISTED_COLUMNS = 39

function listed(command: Description): string {
  const usage = usageLines(command)
    .map((line) => line.replace(/^sepiola /, '  '))
    .join('\n')
  const isShort = usage.length < LISTED_COLUMNS && !usage.includes('\n')
  return isShort ? `${usage.padEnd(LISTED_COLUMNS)} ${command.summary}` : `${usage}\n      ${command.summary}`
}

/**
 * Returns the help for one command, for all commands with the given prefix, or for the whole tool. @throws UsageError if nothing matches.
 */
export function toolHelp(tool: Tool, words: readonly string[]): string {
  const longestMatch = findCommand(tool, words)
  // `health webhook` names a group of commands, and not `health` with an argument.
  const isGroup = longestMatch?.command.name !== words.join(' ') && tool.commands.some(({ name }) => name.startsWith(`${words.join(' ')} `))
  const found = isGroup ? undefined : longestMatch
  if (found && !tool.isSmall) return commandHelp(found.command)
  const wanted = found
    ? [found.command]
    : tool.commands.filter(({ name }) => `${name} `.startsWith(words.length > 0 ? `${words.join(' ')} ` : ''))
  const instead = wanted.length > 0 ? undefined : longest(words, Object.keys(tool.instead ?? {}))
  if (instead !== undefined) return `${full(tool, instead)}: ${tool.instead?.[instead]}\n`
  if (wanted.length === 0) throw unknownCommand(tool, words)
  if (tool.isSmall) return `${layOut([...wanted.map((one) => commandHelp(one).trimEnd()), ...(tool.notes ?? [])])}\n`
  const usage = `usage: sepiola ${full(tool, 'COMMAND')}; run 'sepiola help ${full(tool, 'COMMAND')}' for details`
  return `${layOut([[usage, ...wanted.map(listed)].join('\n'), ...(tool.notes ?? [])])}\n`
}
