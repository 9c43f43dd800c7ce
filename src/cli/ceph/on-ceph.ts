// Monitor commands through Ceph's protocol. Sepiola's parser knows only Sepiola's arguments, and a Ceph monitor ignores an argument that it
// does not know. So a command is checked against the cluster's own description of it, and only commands that change nothing are sent.
import { ask } from '../../base/commands/ask.ts'
import type { CommandDescription, CommandParameter } from '../../base/commands/replies.ts'
import { type Rados, RadosError } from '../../librados/mod.ts'

type CommandArguments = Readonly<Record<string, unknown>> & { readonly prefix: string }

const isInRange = (n: number, range = ''): boolean => {
  const [min = Number.NEGATIVE_INFINITY, max = Number.POSITIVE_INFINITY] = range === '' ? [] : range.split('|').map(Number)
  return n >= min && n <= max
}

/** Converts a value to the JSON type of its parameter. Returns undefined if it is invalid, or of a type that is not checked here. */
function typedValue({ type, range, strings }: CommandParameter, value: unknown): unknown {
  const text = String(value)
  if (type === 'CephBool') return text === 'true' || text === 'false' ? text === 'true' : undefined
  if (typeof value === 'boolean') return undefined
  switch (type) {
    case 'CephInt':
      return /^-?\d{1,15}$/.test(text) && isInRange(Number(text), range) ? Number(text) : undefined
    case 'CephOsdName':
      return /^(osd\.)?\d{1,9}$/.test(text) ? Number(text.replace('osd.', '')) : undefined
    case 'CephChoices':
      return strings?.split('|').includes(text) ? text : undefined
    case 'CephPgid':
      return /^\d{1,10}\.[0-9a-f]{1,8}$/.test(text) ? text : undefined
    case 'CephString':
    case 'CephPoolname':
    case 'CephObjectname':
      return text
    default:
      return undefined
  }
}

/** Returns the arguments in the types of a description, or the reason why they do not fit it. */
function fitted({ prefix, ...given }: CommandArguments, { sig }: CommandDescription): CommandArguments | string {
  const parameters = sig.filter((word) => typeof word !== 'string')
  const missing = parameters.find(({ name, req }) => String(req) !== 'false' && given[name] === undefined)
  if (missing) return `Ceph requires its argument '${missing.name}'`
  const typed: Record<string, unknown> = {}
  for (const [name, value] of Object.entries(given)) {
    const parameter = parameters.find((one) => one.name === name)
    if (!parameter) return `Ceph does not have its argument '${name}'`
    const values = [value].flat().map((one) => typedValue(parameter, one))
    const isList = parameter.n === 'N'
    if (values.includes(undefined) || (!isList && values.length !== 1)) return `'${value}' is not valid for its argument '${name}'`
    typed[name] = isList ? values : values[0]
  }
  return { prefix, ...typed }
}

/** Returns a command in the form that Ceph expects. @throws RadosError EOPNOTSUPP. */
export function commandForCeph(args: CommandArguments, all: readonly CommandDescription[]): CommandArguments {
  const described = all.filter(({ sig }) => sig.filter((word) => typeof word === 'string').join(' ') === args.prefix)
  const results = described.map((one) => (one.perm.includes('w') ? 'it changes the cluster' : fitted(args, one)))
  const fitting = results.find((result) => typeof result !== 'string')
  if (fitting) return fitting
  const reason = results[0] ?? 'Ceph does not have it in this form'
  throw new RadosError('EOPNOTSUPP', `'${args.prefix}' is not supported on Ceph: ${reason}; use Ceph's 'ceph' program instead`)
}

export async function describedCommands(rados: Rados, signal: AbortSignal): Promise<CommandDescription[]> {
  return Object.values(
    await ask(
      rados,
      { prefix: 'get_command_descriptions' },
      { signal, explain: ({ outs }) => `cannot list the monitor's commands: ${outs}` },
    ),
  )
}
