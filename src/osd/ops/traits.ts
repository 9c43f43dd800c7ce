// Traits of an operation, found in one look at its steps before anything is done: whether it writes, frees space, copies, and the permissions
// that it needs.
import { OpCode, type pb } from '../../../proto/mod.ts'
import type { ClassCall, OsdAccess } from '../../base/mod.ts'
import { isWriteStep } from './classes/call.ts'

export interface StepTraits {
  /** Any of them changes something. */
  readonly isWrite: boolean
  /** Any of them changes nothing. */
  readonly isRead: boolean
  readonly notifies: boolean
  /** What OSDs ask of one another is not for clients. */
  readonly isInternal: boolean
  /** Nothing that they write takes room. */
  readonly frees: boolean
  /** Those that copy from other objects. */
  readonly copies: readonly pb.Op.$Properties[]
  /** The leave they need: a class method that of its own kind, whatever it does to the object (Ceph's class-read, class-write). */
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
