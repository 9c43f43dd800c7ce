// Compares the outcomes of class calls on Ceph and Sepiola, and separates the deliberate differences from the others.
import { OpCode } from '../../../proto/mod.ts'
import type { ClassHistory } from './draw.ts'
import { newWorld, text } from './run.ts'
import { type ClassDifference, isCall, type Mismatch, type Operation, type Outcome, type Step, titleOf } from './types.ts'

export interface Comparison {
  /** The first unexplained difference of each history. Later ones may only be its consequences. */
  readonly differences: string[]
  /** The number of operations that had the same outcome. */
  agreed: number
  /** The methods that succeeded on Sepiola in a compared operation that succeeded as a whole. */
  readonly succeeded: Set<string>
  readonly usedRows: Set<ClassDifference>
}

function stepText(step: Step): string {
  const flag = step.failOk ? '.failok' : ''
  if (isCall(step)) return `${step.method}(${text(typeof step.input === 'function' ? step.input(newWorld([0, 1])) : step.input)})${flag}`
  const { code, ...args } = step.op
  return `${Object.entries(OpCode).find(([, value]) => value === code)?.[0]}(${text({ ...args, ...(step.data && { data: step.data }) })})${flag}`
}
const operationText = ({ client, returnVec, steps }: Operation): string =>
  `client ${client}${returnVec ? ' with RETURNVEC' : ''}: ${steps.map(stepText).join(' ')}`
const replyText = ({ result, version, rvals, outputs }: Outcome): string =>
  `${result}, version ${version}, steps ${rvals.map((rval, i) => `${rval} ${outputs[i]}`).join(' | ')}`

function report({ generator, seed }: ClassHistory, { operation, earlier, ceph, sepiola }: Mismatch, before: string): string {
  const side = (outcome: Outcome): string => `${replyText(outcome)}${ceph.state === sepiola.state ? '' : `\n    -> ${outcome.state}`}`
  return [
    `${titleOf(generator)}, seed ${seed}, operation ${earlier.length}, ${operationText(operation)}`,
    `  before:  ${before}`,
    `  Ceph:    ${side(ceph)}`,
    `  Sepiola: ${side(sepiola)}`,
  ].join('\n')
}

function compareHistory(found: Comparison, history: ClassHistory, release: number, onCeph: Outcome[], onSepiola: Outcome[]): void {
  const rows = history.generator.differences.filter((row) => (row.release ?? release) === release)
  let before = 'absent'
  for (const [index, operation] of history.operations.entries()) {
    const [ceph, sepiola] = [onCeph[index], onSepiola[index]] as [Outcome, Outcome]
    if (sepiola.isWithheld) continue
    if (replyText(ceph) === replyText(sepiola) && ceph.state === sepiola.state) found.agreed++
    else {
      const byResult = ceph.rvals.findIndex((rval, i) => rval !== sepiola.rvals[i])
      const at = byResult >= 0 ? byResult : ceph.outputs.findIndex((output, i) => output !== sepiola.outputs[i])
      const differing = { step: operation.steps[at], cephRval: ceph.rvals[at], sepiolaRval: sepiola.rvals[at] }
      const mismatch = { operation, earlier: history.operations.slice(0, index), ceph, sepiola, ...differing }
      const row = rows.find(({ explains }) => explains?.(mismatch))
      if (row) found.usedRows.add(row)
      else found.differences.push(report(history, mismatch, before))
      if (!row || ceph.state !== sepiola.state) return
    }
    for (const [i, step] of operation.steps.entries())
      if (isCall(step) && sepiola.result >= 0 && (sepiola.rvals[i] ?? 0) >= 0) found.succeeded.add(step.method)
    before = ceph.state || before
  }
}

export function compareClass(histories: readonly ClassHistory[], release: number, ceph: Outcome[][], sepiola: Outcome[][]): Comparison {
  const found: Comparison = { differences: [], agreed: 0, succeeded: new Set(), usedRows: new Set() }
  for (const [i, history] of histories.entries()) compareHistory(found, history, release, ceph[i] ?? [], sepiola[i] ?? [])
  return found
}
