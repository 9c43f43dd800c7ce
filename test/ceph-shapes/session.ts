// One pass over the steps of the comparison, against a cluster of either kind.
import { setTimeout as pause } from 'node:timers/promises'
import { type Outcome, outcomeOf } from './shape.ts'
import { ALWAYS_KEYED_BY_NAME, AWAITED, INPUTS, KEYED_BY_NAME, SETTLE, STEPS } from './steps.ts'

export type Args = Readonly<Record<string, unknown>> & { readonly prefix: string }
interface Reply {
  readonly args: Args
  readonly code: number
  readonly text: string
  readonly out: Uint8Array
}
export interface Sender {
  /** Sends a command line, or parsed arguments, and asks for JSON. @returns undefined if the cluster describes no such command. */
  send(command: string | Args, input: Uint8Array): Promise<Reply | undefined>
}

interface Step {
  /** The line, followed by a number if it occurs more than once. */
  readonly id: string
  readonly line: string
}
const steps: readonly Step[] = STEPS.map((line, at) => {
  const earlier = STEPS.slice(0, at).filter((other) => other === line).length
  return { id: earlier === 0 ? line : `${line} #${earlier + 1}`, line }
})
export const commandSteps = steps.filter(({ line }) => line !== SETTLE)

export interface Result extends Outcome {
  readonly args: Args
}
/** The results by step. A step that the cluster has no command for is null. */
export type Results = ReadonlyMap<string, Result | null>

const ATTEMPTS_MAX = 3000
const NOTHING = new Uint8Array(0)
const byName = ({ prefix }: Args): string[] => [...ALWAYS_KEYED_BY_NAME, ...(KEYED_BY_NAME[prefix] ?? [])]

/** Waits until the statistics cover every pool, all PGs are active and clean, and the first file system has its metadata server. */
async function settle(sender: Sender): Promise<void> {
  const ask = async (prefix: string) => JSON.parse(Buffer.from((await sender.send({ prefix }, NOTHING))?.out ?? NOTHING).toString() || '{}')
  for (let attempt = 0; ; attempt++) {
    const [{ pgmap, fsmap }, { pools }] = [await ask('status'), await ask('osd dump')]
    const total = pools.reduce((sum: number, pool: { pg_num: number }) => sum + pool.pg_num, 0)
    const clean = pgmap.pgs_by_state?.find(({ state_name }: { state_name: string }) => state_name === 'active+clean')?.count
    if (clean === total && fsmap.by_rank[0]?.status === 'up:active') return
    if (attempt > ATTEMPTS_MAX) throw new Error(`the cluster does not settle: ${JSON.stringify({ pgmap, fsmap })}`)
    await pause(50)
  }
}

async function sendUntil(sender: Sender, command: string | Args, input: Uint8Array, awaited = ''): Promise<Reply | undefined> {
  for (let attempt = 0; ; attempt++) {
    const reply = await sender.send(command, input)
    if (reply?.code !== 0 || Buffer.from(reply.out).includes(awaited) || attempt > ATTEMPTS_MAX) return reply
    await pause(50)
  }
}

export interface Pass {
  /** Returns what to send for a step, or undefined to skip it. The default is the step's line. */
  readonly commandOf?: (step: Step) => string | Args | undefined
  readonly onReply?: (step: Step, reply: Reply) => void
}

export async function runSteps(sender: Sender, { commandOf = ({ line }) => line, onReply }: Pass = {}): Promise<Results> {
  const results = new Map<string, Result | null>()
  const outputs = new Map<string, Uint8Array>()
  for (const step of steps) {
    if (step.line === SETTLE) {
      await settle(sender)
      continue
    }
    const [command, source] = [commandOf(step), INPUTS[step.line]]
    const input = source === undefined ? NOTHING : 'text' in source ? Buffer.from(source.text) : (outputs.get(source.outputOf) ?? NOTHING)
    const reply = command === undefined ? undefined : await sendUntil(sender, command, input, AWAITED[step.line])
    results.set(step.id, reply ? { args: reply.args, ...outcomeOf(reply.code, reply.out, byName(reply.args)) } : null)
    if (!reply) continue
    outputs.set(step.line, reply.out)
    onReply?.(step, reply)
  }
  return results
}

/** Splits a line at spaces, except within single quotes. */
export const wordsOf = (line: string): string[] =>
  line.split("'").flatMap((part, i) => (i % 2 === 1 ? part : part.split(' ').filter(Boolean)))
