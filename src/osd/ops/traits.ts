// The traits of an operation, computed in one pass over its steps before it runs: whether it writes, frees space or copies, and which
// permissions it needs.
import { OpCode, type pb } from '../../../proto/mod.ts'
import type { ClassCall, OsdAccess } from '../../base/mod.ts'
import { isWriteStep } from './classes/call.ts'

export interface StepTraits {
  /** Whether any step writes. */
  readonly isWrite: boolean
  /** Whether any step is read-only. */
  readonly isRead: boolean
  readonly notifies: boolean
  /** Whether any step is reserved for OSDs. */
  readonly isInternal: boolean
  /** Whether all writes only free space. */
  readonly frees: boolean
  /** The steps that copy from other objects. */
  readonly copies: readonly pb.Op.$Properties[]
  /** The required permissions. A class method needs Ceph's class-read or class-write, regardless of what it does to the object. */
  readonly wanted: Pick<OsdAccess, 'read' | 'write' | 'classes'>
}

const SHRINKING: ReadonlySet<number> = new Set([
  OpCode.remove,
  OpCode.rmXattr,
  OpCode.omapRm,
  OpCode.omapRmRange,
  OpCode.omapClear,
  OpCode.truncate,
  OpCode.zero,
  OpCode.watch,
])
const NO_COPIES: readonly pb.Op.$Properties[] = []
const NO_CALLS: readonly ClassCall[] = []

export function traitsOf(steps: readonly pb.Op.$Properties[]): StepTraits {
  let [isWrite, isRead, notifies, isInternal, frees, read, write] = [false, false, false, false, true, false, false]
  let copies: pb.Op.$Properties[] | undefined
  let classes: ClassCall[] | undefined
  for (let i = 0; i < steps.length; i++) {
    const step = steps[i] as pb.Op.$Properties
    const code = step.code ?? 0
    const writes = isWriteStep(step)
    if (writes) isWrite = true
    else isRead = true
    if (writes && !SHRINKING.has(code)) frees = false
    if (code === OpCode.exec) {
      const [name, method] = [step.name ?? '', step.method ?? '']
      classes ??= []
      classes.push({ name, method, write: writes })
    } else if (writes) write = true
    else read = true
    if (code === OpCode.notify) notifies = true
    else if (code === OpCode.copyGet) isInternal = true
    else if (code === OpCode.copyFrom) {
      copies ??= []
      copies.push(step)
    }
  }
  return {
    isWrite,
    isRead,
    notifies,
    isInternal,
    frees,
    copies: copies ?? NO_COPIES,
    wanted: { read, write, classes: classes ?? NO_CALLS },
  }
}
