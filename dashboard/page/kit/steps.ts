// Steps: the changes behind one button. They run in order, and a failure after the first says which were made and which were not.
import { type CommandOutcome, shellLine } from '../../contract/commands.ts'
import type { Command } from '../../contract/printed-commands.ts'
import { run } from './api.ts'
import { kitText } from './texts.ts'

export interface Step extends Command {
  /** Names the step in the report of a failure. Default: its command. */
  readonly what?: string
  /** The step cannot be repeated, so another attempt after a later step's failure skips it. */
  readonly isOnce?: boolean
  /** Performs the step if the server cannot run the command itself. */
  perform?(): Promise<unknown>
}

const nameOf = ({ what, words }: Step): string => what ?? shellLine(words)

/**
 * @param made the commands that earlier attempts have completed. This attempt adds to them.
 * @returns the outcome of the last command that the server ran.
 */
export async function runSteps(steps: readonly Step[], made: Set<string>): Promise<CommandOutcome | undefined> {
  let outcome: CommandOutcome | undefined
  for (const [at, step] of steps.entries()) {
    const line = shellLine(step.words)
    if (step.isOnce && made.has(line)) continue
    try {
      if (step.perform) await step.perform()
      else outcome = await run(step.words, { input: step.input })
    } catch (error) {
      if (at === 0) throw error
      const report = [
        ...steps.slice(0, at).map((one) => kitText.stepDone(nameOf(one))),
        kitText.stepFailed(nameOf(step), (error as Error).message),
        ...steps.slice(at + 1).map((one) => kitText.stepNotDone(nameOf(one))),
      ]
      throw new Error(report.join('\n'), { cause: error })
    }
    made.add(line)
  }
  made.clear()
  return outcome
}
