// Orders acknowledged writes by the versions that they gave the object. Versions only increase, so the search need not try other orders.
import type { Model } from './linearizability.ts'
import type { Input, ObjectOperation, Output } from './object-model.ts'

export interface OrderedState<State> {
  readonly state: State
  /** The number of acknowledged writes so far. */
  readonly written: number
}

/** The version that a successful write returned. It is 0 for other results, and for an object that does not exist. */
const versionOf = (output: Output | undefined): number => (output && 'version' in output ? output.version : 0)

/** Restricts the model for this history: a write that returns a version cannot precede an acknowledged write with a lower version. */
export function inVersionOrder<State>(
  model: Model<State, Input, Output>,
  history: readonly ObjectOperation[],
): Model<OrderedState<State>, Input, Output> {
  const versions = history
    .map(({ output }) => versionOf(output))
    .filter((version) => version > 0)
    .sort((a, b) => a - b)
  const lower = new Map<number, number>()
  versions.forEach((version, i) => {
    if (!lower.has(version)) lower.set(version, i)
  })
  return {
    initial: { state: model.initial, written: 0 },
    // `written` is not part of the key, because it follows from the set of linearized operations.
    key: ({ state }) => model.key(state),
    apply({ state, written }, input, output) {
      const version = versionOf(output)
      if (version > 0 && written < (lower.get(version) as number)) return undefined
      const next = model.apply(state, input, output)
      return next && { state: { state: next.state, written: version > 0 ? written + 1 : written } }
    },
  }
}
