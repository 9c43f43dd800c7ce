// The shape of an `mc` command, and the context in which it runs.
import type { Aliases } from './aliases.ts'
import type { Target } from './client.ts'

export interface McContext {
  readonly aliases: Aliases
  readonly isInsecure: boolean
  /** Resolves ALIAS/BUCKET/KEY. @param needs the last part that must be present. @throws Error. */
  target(text: string, needs?: 'bucket' | 'key'): Target
  /** @param fields what --json prints instead of the text. */
  print(text: string, fields?: object): void
  input(): AsyncIterable<Uint8Array>
  write(bytes: Uint8Array): Promise<void>
}

export type McFlags = Readonly<Record<string, string | boolean | undefined>>

export interface McCommand {
  /** The arguments, as the help shows them. */
  readonly usage: string
  readonly count: readonly [min: number, max: number]
  readonly flags?: Readonly<Record<string, { readonly type: 'string' | 'boolean'; readonly short?: string }>>
  /** @throws Error, whose message is shown to the user. */
  run(args: readonly [string, ...string[]], flags: McFlags, context: McContext): Promise<void>
}
export type McCommands = Readonly<Record<string, McCommand>>

export const ANY = Number.POSITIVE_INFINITY
const INPUT_BYTES_MAX = 4 << 20

/** Puts the words of a group before the name of each command. */
export const under = (group: string, commands: McCommands): McCommands =>
  Object.fromEntries(Object.entries(commands).map(([verb, command]) => [`${group} ${verb}`, command]))

/** Declares flags that have a value. */
export const textFlags = (...names: string[]): NonNullable<McCommand['flags']> =>
  Object.fromEntries(names.map((name) => [name, { type: 'string' }]))

/** Returns the value of the first of these flags that is given. */
export const textFlag = (flags: McFlags, ...names: string[]): string | undefined =>
  names.map((name) => flags[name]).find((value) => typeof value === 'string')

export function wholeBucket(text: string, { target }: McContext): Target {
  const found = target(text, 'bucket')
  if (found.key) throw new Error(`'${text}' is not a bucket: expected ALIAS/BUCKET`)
  return found
}

/** Returns a command whose only argument is a bucket. */
export const bucketCommand = (
  usage: string,
  run: (target: Target, context: McContext, flags: McFlags) => Promise<void>,
  flags: McCommand['flags'] = {},
): McCommand => ({
  usage: `ALIAS/BUCKET ${usage}`,
  count: [1, 1],
  flags,
  run: ([text], given, context) => run(wholeBucket(text, context), context, given),
})

/** Reads standard input to its end, or until it has a number of lines. */
export async function inputText({ input }: McContext, lines = ANY): Promise<string> {
  let bytes = Buffer.alloc(0)
  for await (const chunk of input()) {
    bytes = Buffer.concat([bytes, chunk])
    if (bytes.length > INPUT_BYTES_MAX) throw new Error(`standard input has more than ${INPUT_BYTES_MAX} bytes: pass a smaller document`)
    if (lines < ANY && bytes.toString().split('\n').length > lines) break
  }
  return bytes.toString()
}

/** Keys that are not among the arguments are the lines of standard input. */
export async function keysFrom(args: readonly string[], context: McContext): Promise<{ accessKey: string; secretKey: string }> {
  const typed = args.length < 2 ? (await inputText(context, 2 - args.length)).split(/\r?\n/) : []
  const [accessKey = '', secretKey = ''] = [...args, ...typed]
  if (args.length < 2 && !secretKey)
    throw new Error('the secret key is missing: pass both keys as arguments, or as lines of standard input')
  return { accessKey, secretKey }
}

/** Runs an action for every argument, even if it fails for some. @throws AggregateError. */
export async function forEach<T>(items: readonly T[], action: (item: T) => Promise<void>): Promise<void> {
  const errors: unknown[] = []
  for (const item of items) await action(item).catch((error) => errors.push(error))
  if (errors.length > 0) throw new AggregateError(errors)
}
