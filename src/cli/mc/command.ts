// Declares an `mc` command, and describes the context in which it runs.
import { type Command, command, type Description, type Flags, HIDDEN_SWITCH } from '../common/declaration.ts'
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

export type McFlags = Readonly<Record<string, string | readonly string[] | boolean | undefined>>

/** This mc never prints colours or progress and uses no pager, so the last three change nothing. */
export const GLOBAL_FLAGS = {
  'config-dir': { short: 'C', value: 'DIR', help: 'the folder of the aliases and certificates' },
  insecure: { help: "do not verify the server's certificate" },
  json: { help: 'print JSON' },
  quiet: { short: 'q', help: 'accepted and ignored' },
  'no-color': HIDDEN_SWITCH,
  'disable-pager': HIDDEN_SWITCH,
}

/** The context depends on the global flags, so it is created after they have been parsed. */
interface McSession {
  contextOf(flags: McFlags): McContext
}
export type McCommand = Command<McSession>

export interface McDeclaration extends Description {
  check?(line: { readonly flags: McFlags }): void
  /** @throws Error, whose message is shown to the user. */
  run(args: readonly [string, ...string[]], flags: McFlags, context: McContext): Promise<void>
}

export const mcCommand = ({ run, check, ...description }: McDeclaration): McCommand =>
  command<Flags, Flags, McSession>({
    prefix: 'mc',
    sharedFlags: GLOBAL_FLAGS,
    ...description,
    check: ({ flags }) => check?.({ flags: flags as McFlags }),
    async run({ args, flags, contextOf }) {
      await run(args as [string], flags as McFlags, contextOf(flags as McFlags))
      return 0
    },
  })

/** Declares arguments whose names explain them. */
export const words = (...names: string[]): Record<string, string> => Object.fromEntries(names.map((name) => [name, '']))

export const ANY = Number.POSITIVE_INFINITY
const INPUT_BYTES_MAX = 4 << 20

/** Returns the value of the first of these flags that is given. */
export const textFlag = (flags: McFlags, ...names: string[]): string | undefined =>
  names.map((name) => flags[name]).find((value) => typeof value === 'string')

export function wholeBucket(text: string, { target }: McContext): Target {
  const found = target(text, 'bucket')
  if (found.key) throw new Error(`'${text}' is not a bucket: expected ALIAS/BUCKET`)
  return found
}

interface BucketDeclaration extends Omit<McDeclaration, 'run'> {
  run(target: Target, context: McContext, flags: McFlags): Promise<void>
}

/** Declares a command whose only argument is a bucket. */
export const bucketCommand = ({ run, ...syntax }: BucketDeclaration): McCommand =>
  mcCommand({
    ...syntax,
    arguments: words('ALIAS/BUCKET'),
    run: ([text], flags, context) => run(wholeBucket(text, context), context, flags),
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
