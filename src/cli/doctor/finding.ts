// Finding: one result of a check.
import { explainObstacle } from '../../env/node/mod.ts'

export type Status = 'ok' | 'warning' | 'error' | 'unchecked'
/** Measurements. They go into the report, so they cannot be text. */
export type Facts = Readonly<Record<string, number | boolean | undefined>>

export interface Finding {
  readonly status: Status
  /** The kind of finding. It goes into the report, so it must not contain anything that a user has chosen. */
  readonly code: string
  readonly cause: string
  /** Absent only if the status is ok. */
  readonly remedy?: string
  readonly facts?: Facts | undefined
}

export const ok = (code: string, cause: string, facts?: Facts): Finding => ({ status: 'ok', code, cause, facts })
const problem =
  (status: Status) =>
  (code: string, cause: string, remedy: string, facts?: Facts): Finding => ({ status, code, cause, remedy, facts })
export const warning = problem('warning')
export const error = problem('error')
export const unchecked = problem('unchecked')

/** Splits an error into its cause and its remedy, which is the last of several sentences. A system error is first given its explanation. */
export function explained(thrown: unknown, otherwise: string): [cause: string, remedy: string] {
  const { message, syscall, code = '', path } = thrown as NodeJS.ErrnoException
  const obstacle = syscall === undefined ? undefined : explainObstacle(code, path, undefined, syscall)
  const text = obstacle === undefined ? String(message) : `${message}. ${obstacle}`
  const end = text.lastIndexOf('. ')
  return end < 0 ? [`${text}.`, otherwise] : [text.slice(0, end + 1), text.slice(end + 2)]
}

/** Runs a check or a part of it. If that fails, the finding is that it could not run. */
export async function attempt(check: () => Finding | Finding[] | Promise<Finding | Finding[]>): Promise<Finding[]> {
  try {
    return [await check()].flat()
  } catch (thrown) {
    return [unchecked('CHECK_FAILED', ...explained(thrown, 'Fix this cause and the other findings, and run the command again.'))]
  }
}

/** Returns the problems, or the finding that there are none. */
export const orElse = (problems: readonly Finding[], passed: Finding): Finding[] => (problems.length > 0 ? [...problems] : [passed])
