// Draws histories of operations that mix the calls of one object class with plain steps.
import { isWriteOp, OpCode } from '../../../proto/mod.ts'
import { utf8 } from '../../../src/base/mod.ts'
import { SimRandom } from '../../../src/env/sim/random.ts'
import { findMethod } from '../../../src/osd/ops/classes/registry.ts'
import {
  type Call,
  type CallInput,
  type ClassGenerator,
  type Drawer,
  isCall,
  type Operation,
  type PlainStep,
  type Step,
  titleOf,
} from './types.ts'

const OPERATIONS_PER_HISTORY = 40
const STEP_COUNTS = [1, 1, 1, 2, 2, 2, 3, 3, 4, 6]
const DATA_WRITES: readonly number[] = [OpCode.write, OpCode.writeFull, OpCode.append, OpCode.truncate, OpCode.zero, OpCode.remove]

export interface ClassHistory {
  readonly generator: ClassGenerator
  readonly seed: number
  readonly operations: readonly Operation[]
  readonly probes: readonly Call[]
  readonly settleMs: number
}

const value = utf8('plain')
const PLAIN_READS: readonly PlainStep[] = [
  { op: { code: OpCode.stat } },
  { op: { code: OpCode.getXattr, name: 'plain' } },
  { op: { code: OpCode.omapGetByKeys, keys: ['plain'] } },
]
const PLAIN_STEPS: readonly PlainStep[] = [
  ...PLAIN_READS,
  { op: { code: OpCode.create } },
  { op: { code: OpCode.create, exclusive: true } },
  { op: { code: OpCode.remove } },
  { op: { code: OpCode.append }, data: value },
  { op: { code: OpCode.setXattr, name: 'plain', value } },
  { op: { code: OpCode.omapSet, pairs: [{ key: 'plain', value }] } },
  { op: { code: OpCode.omapRm, keys: ['plain'] } },
]

export const isWriteStep = (step: Step): boolean =>
  isCall(step) ? findMethod(step.cls, step.method)?.write === true : isWriteOp(step.op.code)

/** Cuts an input short or extends it. A changed byte could become a count, for which Ceph's OSD would allocate gigabytes. */
function malformed(random: SimRandom, input: CallInput): CallInput {
  const fraction = random.pick([0, random.float(), random.float(), 0.999, undefined])
  const spoil = (bytes: Uint8Array): Uint8Array =>
    fraction === undefined ? Buffer.concat([bytes, new Uint8Array(1)]) : bytes.subarray(0, Math.floor(bytes.length * fraction))
  return typeof input === 'function' ? (world) => spoil(input(world)) : spoil(input)
}

function drawStep(random: SimRandom, cls: string, drawer: Drawer): Step {
  const failOk = random.chance(0.3)
  if (random.chance(0.15)) return { ...(drawer.plain && random.chance(0.4) ? drawer.plain() : random.pick(PLAIN_STEPS)), failOk }
  const method = drawer.next?.() ?? random.pick(Object.keys(drawer.inputs))
  const input = (drawer.inputs[method] as () => CallInput)()
  return { cls, method, input: random.chance(0.04) ? malformed(random, input) : input, failOk }
}

/** Ceph checks the stored data against the digest of the new data, takes the object for damaged, and never answers. */
function readsDataAfterWrite({ usesData = [], writesData = [] }: ClassGenerator, steps: readonly Step[]): boolean {
  const reads = (step: Step): boolean => (isCall(step) ? usesData.includes(step.method) : step.op.code === OpCode.read)
  const first = steps.findIndex((step) =>
    isCall(step) ? (reads(step) && isWriteStep(step)) || writesData.includes(step.method) : DATA_WRITES.includes(step.op.code),
  )
  return first >= 0 && steps.slice(first + 1).some(reads)
}

/** If an operation removes, creates and again removes an object, Ceph's store keeps the object that its OSD considers removed. */
function removesTwice({ removes = [] }: Drawer, steps: readonly Step[]): boolean {
  const mayRemove = steps.filter(isWriteStep).map((step) => (isCall(step) ? removes.includes(step.method) : step.op.code === OpCode.remove))
  return mayRemove.lastIndexOf(true) - mayRemove.indexOf(true) > 1
}

function drawOperation(random: SimRandom, generator: ClassGenerator, drawer: Drawer, release: number): Operation {
  for (;;) {
    const steps = Array.from({ length: random.pick(STEP_COUNTS) }, () => drawStep(random, generator.cls, drawer))
    const operation = { client: random.chance(0.7) ? 0 : 1, returnVec: random.chance(0.4), steps }
    const isExcluded = generator.differences.some((row) => (row.release ?? release) === release && row.excludes?.(operation))
    if (steps.some(isCall) && !isExcluded && !readsDataAfterWrite(generator, steps) && !removesTwice(drawer, steps)) return operation
  }
}

export function drawClassHistory(generator: ClassGenerator, seed: number, release: number): ClassHistory {
  const random = new SimRandom(seed, `class ${titleOf(generator)}`)
  const drawer = generator.begin(random, release)
  const setup = (drawer.setup ?? []).map((step) => ({ client: 0, returnVec: false, steps: [step] }))
  const drawn = Array.from({ length: OPERATIONS_PER_HISTORY }, () => drawOperation(random, generator, drawer, release))
  return { generator, seed, operations: [...setup, ...drawn], probes: drawer.probes ?? [], settleMs: drawer.settleMs ?? 0 }
}
