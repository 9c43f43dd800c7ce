// Monitor commands that must succeed. `ask` returns a command's JSON output with its type, and `execute` returns the bytes of any other
// output. Only code that relays a reply to a user or a client calls `monCommand` itself.
import { fromUtf8 } from '../bytes.ts'
import { type ErrorCode, errorCodeOf } from '../errors.ts'
import { RadosError } from '../rados-error.ts'
import type { Question, ReplyTo } from './replies.ts'

type Arguments = Readonly<Record<string, unknown>>
interface Limits {
  readonly signal?: AbortSignal | undefined
  readonly timeoutMs?: number | undefined
}

/** A connection to the monitors, such as `Rados`. */
export interface Monitors {
  monCommand(args: Arguments, input: Uint8Array | undefined, limits: Limits): Promise<{ rc: number; outs: string; out: Uint8Array }>
}
/** A function that runs a monitor command and returns its output. It rejects if the command fails. */
export type AdminCommand = (args: Readonly<Record<string, unknown>>, data?: Uint8Array) => Promise<Uint8Array>

/** The reply to a command that failed. `rc` is the negative errno of `code`, and `outs` is the monitor's message, which may be empty. */
export interface Refusal {
  readonly prefix: string
  readonly code: ErrorCode
  readonly rc: number
  readonly outs: string
}
interface Options extends Limits {
  readonly input?: Uint8Array | undefined
  /** Returns the error for a refusal, or the message of a RadosError with the refusal's code. Default: the monitor's message. */
  readonly explain?: (refusal: Refusal) => string | Error
  /** The refusals that give `undefined` instead of an error. A call that receives no reply always rejects. */
  readonly tolerate?: readonly ErrorCode[] | 'all'
}
/** An AdminCommand has its own limits and errors. */
type OptionsFor<M> = M extends AdminCommand ? { readonly [K in keyof Options]?: K extends 'input' ? Options[K] : never } : Options
type Tolerated<O> = 'tolerate' extends keyof O ? undefined : never

const monitorsMessage = ({ prefix, rc, outs }: Refusal): string => outs || `the monitor command '${prefix}' failed with error code ${rc}`

/** Runs a monitor command, and returns its output. @throws RadosError, or the error that `explain` returns. */
export function execute<M extends Monitors | AdminCommand, O extends OptionsFor<M>>(
  monitors: M,
  command: Arguments,
  options: O,
): Promise<Uint8Array | Tolerated<O>>
export function execute(monitors: Monitors | AdminCommand, command: Arguments): Promise<Uint8Array>
export function execute(monitors: Monitors | AdminCommand, command: Arguments, options: Options = {}): Promise<Uint8Array | undefined> {
  return outputOf(monitors, command, options)
}

/** Runs a monitor command, and returns its JSON output. @throws RadosError, or the error that `explain` returns. */
export function ask<M extends Monitors | AdminCommand, const C extends Question, O extends OptionsFor<M>>(
  monitors: M,
  command: C,
  options: O,
): Promise<ReplyTo<C> | Tolerated<O>>
export function ask<const C extends Question>(monitors: Monitors | AdminCommand, command: C): Promise<ReplyTo<C>>
export async function ask(monitors: Monitors | AdminCommand, command: Question, options: Options = {}): Promise<unknown> {
  const out = await outputOf(monitors, { ...command, format: 'json' }, options)
  return out && JSON.parse(fromUtf8(out))
}

/** Binds `execute` to a connection and its options, for code that sends several commands. */
export const adminCommand =
  (monitors: Monitors, options: Omit<Options, 'input' | 'tolerate'> = {}): AdminCommand =>
  (args, input) =>
    execute(monitors, args, { ...options, input })

async function outputOf(monitors: Monitors | AdminCommand, command: Arguments, options: Options): Promise<Uint8Array | undefined> {
  const { input, explain = monitorsMessage, tolerate = [], ...limits } = options
  if (typeof monitors === 'function') return monitors(command, input)
  const { rc, outs, out } = await monitors.monCommand(command, input, limits)
  if (rc >= 0) return out
  const code = errorCodeOf(rc)
  if (tolerate === 'all' || tolerate.includes(code)) return undefined
  const error = explain({ prefix: String(command['prefix']), code, rc, outs })
  throw typeof error === 'string' ? RadosError.of(rc, error) : error
}
