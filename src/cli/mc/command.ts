// The shape of an `mc` command, and the context in which it runs.
import type { Aliases } from './aliases.ts'
import type { Target } from './client.ts'

export interface McContext {
  readonly aliases: Aliases
  readonly isInsecure: boolean
  /** Resolves ALIAS/BUCKET/KEY. @param needs the last part that must be present. @throws Error. */
  target(text: string, needs?: 'bucket' | 'key'): Target
  print(line: string): void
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

/** Runs an action for every argument, even if it fails for some. @throws AggregateError. */
export async function forEach<T>(items: readonly T[], action: (item: T) => Promise<void>): Promise<void> {
  const errors: unknown[] = []
  for (const item of items) await action(item).catch((error) => errors.push(error))
  if (errors.length > 0) throw new AggregateError(errors)
}
