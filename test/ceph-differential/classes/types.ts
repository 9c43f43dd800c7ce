// The description of one object class for the comparison with Ceph: how to draw its calls, and which differences are deliberate.
import { nameBytes } from '../../../src/base/mod.ts'
import type { SimRandom } from '../../../src/env/sim/random.ts'
import type { WireOp } from '../../../src/librados/ports/requests.ts'

/** The values that differ between the compared clusters. There is one for each history and cluster. */
export interface World {
  /** The global ids of the two clients. */
  readonly globalIds: readonly number[]
  /** Numbers the values of a kind, such as random tags, in the order in which the history first saw them. */
  ordinal(kind: string, value: unknown): number
  /** The value that has this ordinal. */
  recall(kind: string, ordinal: number): unknown
}
/** A function must not draw random values, because it runs once for each cluster. */
export type CallInput = Uint8Array | ((world: World) => Uint8Array)

export interface Call {
  readonly cls: string
  readonly method: string
  readonly input: CallInput
}
export interface PlainStep {
  readonly op: WireOp
  readonly data?: Uint8Array
}
export type Step = (Call | PlainStep) & { readonly failOk?: boolean }

export interface Operation {
  /** The index of the client that sends it. */
  readonly client: number
  readonly returnVec: boolean
  readonly steps: readonly Step[]
}

/** The source of one history's steps. A history has one object, which is absent at first. */
export interface Drawer {
  /** Draws an input for each method. Methods are chosen with equal chances, unless `next` chooses. */
  readonly inputs: Readonly<Record<string, () => CallInput>>
  next?(): string
  /** The first steps of the history, each in an operation of its own. */
  readonly setup?: readonly Step[]
  /** Draws a plain step on the class's own keys, in addition to the common plain steps. */
  plain?(): PlainStep
  /** Reading calls that show the state after each write, in addition to the stored bytes. */
  readonly probes?: readonly Call[]
  /** The methods that may remove the object. */
  readonly removes?: readonly string[]
  /** The time after each write in which whatever it made to expire at once has expired. */
  readonly settleMs?: number
}

export interface Reply {
  readonly result: number
  /** The ordinal of the object's version. */
  readonly version: number
  readonly rvals: readonly number[]
  readonly outputs: readonly string[]
}
/** The reply to an operation, and the state after it. The state is empty after a read. */
export interface Outcome extends Reply {
  readonly state: string
  /** Whether the operation is not sent to Ceph, because it may abort the OSD. */
  readonly isWithheld?: boolean
}
export interface Mismatch {
  readonly operation: Operation
  /** The operations of the history before this one. */
  readonly earlier: readonly Operation[]
  /** The first step whose result differs, or else the first whose output differs. */
  readonly step: Step | undefined
  /** The results of that step. */
  readonly cephRval: number | undefined
  readonly sepiolaRval: number | undefined
  readonly ceph: Outcome
  readonly sepiola: Outcome
}

/** A row of docs/reference/ceph-differences.md. A row without a function is applied by `output`, `stored` or the choice of inputs. */
export interface ClassDifference {
  /** Empty for the whole class. */
  readonly methods: readonly string[]
  /** Default: every release. */
  readonly release?: number
  readonly difference: string
  readonly reason: string
  /** Accepts a mismatch. If the states differ too, the rest of the history is not compared. */
  explains?(mismatch: Mismatch): boolean
  /** Whether the operation must not be sent, for example because it would crash Ceph's OSD. */
  excludes?(operation: Operation): boolean
}

export interface ClassGenerator {
  readonly cls: string
  /** Tells several generators of one class apart, such as 'directory'. */
  readonly subject?: string
  /** The number of histories in the release run. */
  readonly histories: number
  /** @param release the major version of the Ceph that will run the history. */
  begin(random: SimRandom, release: number): Drawer
  /** Replaces the parts of a successful call's output that depend on the cluster or the time. */
  output?(method: string, bytes: Uint8Array, world: World): unknown
  /** Does the same for a stored value. The key of the data and of the omap header is empty. Undefined omits the entry. */
  stored?(place: 'data' | 'xattr' | 'header' | 'omap', key: string, bytes: Uint8Array, world: World): unknown
  /** The methods that read or write the object's data. */
  readonly usesData?: readonly string[]
  /** The methods that write the object's data without reading it. */
  readonly writesData?: readonly string[]
  /** The methods that list omap keys without their values on Ceph. */
  readonly listsKeys?: readonly string[]
  /** The methods that cannot succeed. */
  readonly alwaysFail?: readonly string[]
  readonly differences: readonly ClassDifference[]
}

export const isCall = (step: Step | undefined): step is Call & Step => step !== undefined && 'method' in step
/** Whether the step calls one of these methods. */
export const calls = (step: Step | undefined, ...methods: string[]): boolean => isCall(step) && methods.includes(step.method)
export const titleOf = ({ cls, subject }: ClassGenerator): string => (subject ? `${cls} (${subject})` : cls)
/** Whether the step is a call whose fixed input contains one of these texts. */
export const hasText = (step: Step | undefined, ...texts: string[]): boolean =>
  isCall(step) && texts.some((text) => typeof step.input !== 'function' && Buffer.from(step.input).includes(Buffer.from(nameBytes(text))))
