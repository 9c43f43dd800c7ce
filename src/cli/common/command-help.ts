// Lays out the help of one command from its declaration: the usage, the summary, and a line for each argument and flag.
import { type Description, type Flags, type HelpTable, ownFlags, shownFlags, usageLines } from './declaration.ts'

/** A longer label has a line of its own. */
const LABEL_COLUMNS = 25

type Rows = HelpTable['rows']

/** Returns a row for each flag of a group, or for each flag without a group. */
export const flagRows = (flags: Flags, group?: string): Rows =>
  shownFlags(flags)
    .filter(([, flag]) => flag.group === group)
    .map(([name, { label, short, value, help, variable }]) => [
      label ?? `${short === undefined ? '' : `-${short}, `}--${name}${value === undefined ? '' : ` ${value}`}`,
      variable === undefined ? help : `${help}\n(default: $${variable})`,
    ])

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
