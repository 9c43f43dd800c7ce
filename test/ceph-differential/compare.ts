// Compares the transcripts of Ceph and Sepiola, and explains each difference.
import type { DrawnOperation, History } from './generate.ts'
import { show, type Transcript } from './run.ts'

const stepsText = ({ steps }: DrawnOperation): string =>
  steps.map(({ method, args, flags }) => `${method}(${args.map(show).join(', ')})${flags.map((flag) => `.${flag}`).join('')}`).join(' ')

/** Returns the first difference of each history. Later ones may only be its consequences. */
export function differences(histories: readonly History[], ceph: readonly Transcript[], sepiola: readonly Transcript[]): string[] {
  return histories.flatMap(({ seed, operations }, i) => {
    const [expected = [], actual = []] = [ceph[i], sepiola[i]]
    const at = operations.findIndex((_, k) => expected[k]?.join() !== actual[k]?.join())
    const operation = operations[at]
    if (!operation) return []
    const before = operations.slice(0, at).findLastIndex(({ writes, object }) => writes && object === operation.object)
    const scope = operation.atSnap === undefined ? `with ${operation.snapCount} snapshots` : `at snapshot ${operation.atSnap}`
    return [
      `seed ${seed}, operation ${at}, object ${operation.object} ${scope}: ${stepsText(operation)}`,
      `  before:  ${expected[before]?.[1] ?? 'absent'}`,
      `  Ceph:    ${expected[at]?.join(' -> ')}`,
      `  Sepiola: ${actual[at]?.join(' -> ')}`,
    ].join('\n')
  })
}
