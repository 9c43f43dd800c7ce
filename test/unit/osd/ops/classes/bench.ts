// One object in a store, on which methods of classes are called by clients of both kinds.
import { OpCode, type pb } from '../../../../../proto/mod.ts'
import { clientOfGlobalId, EMPTY_BYTES, errorCodeOf } from '../../../../../src/base/mod.ts'
import type { ObjectInfo } from '../../../../../src/osd/core/mod.ts'
import type { Caller } from '../../../../../src/osd/ops/caller.ts'
import { runSteps } from '../../../../../src/osd/ops/mod.ts'
import { MemoryStore, toStoreOps } from '../../../../../src/store/mod.ts'

const CID = '1.0'
const OID = { hash: 1, namespace: '', name: 'x', snap: 0 }
const LIMITS = { objectBytesMax: 1 << 27, writeBytesMax: 1 << 27, answerBytesMax: 1 << 27, isRemovedSnap: () => false }

export const OWN: Caller = { client: 'client.admin', instance: { host: '10.0.0.1', port: 0, nonce: 7 } }
export const CEPH: Caller = { client: clientOfGlobalId(2 ** 48 + 5), instance: { host: '::1', port: 0, nonce: 8 }, speaksCeph: true }
export const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')

export class ClassBench {
  readonly #store = new MemoryStore()
  #size = 0
  exists = false
  nowMs = 0

  static async open(): Promise<ClassBench> {
    const bench = new ClassBench()
    await bench.#store.queueTransaction([{ op: 'createCollection', cid: CID }])
    return bench
  }

  /** @returns the step's output, or its negative errno. */
  async step(caller: Caller, op: pb.Op.$Properties, data: Uint8Array = EMPTY_BYTES): Promise<Uint8Array | number> {
    const outputs = await this.steps(caller, [[op, data]])
    return typeof outputs === 'number' ? outputs : (outputs[0] as Uint8Array)
  }
  /** Runs one operation. @returns the output of each step, or the negative errno. */
  async steps(caller: Caller, steps: readonly (readonly [pb.Op.$Properties, Uint8Array])[]): Promise<Uint8Array[] | number> {
    const ops = steps.map(([op, data]) => ({ ...op, dataLen: data.length }))
    const context = { exists: this.exists, info: this.exists ? ({ size: this.#size } as ObjectInfo) : undefined }
    const origin = { caller, nowMs: this.nowMs, random: { bytes: (n: number) => new Uint8Array(n) } }
    const outcome = await runSteps(this.#store, CID, OID, context, ops, Buffer.concat(steps.map(([, data]) => data)), LIMITS, origin)
    if (outcome.rval < 0) return outcome.rval
    if (outcome.changes.length > 0) await this.#store.queueTransaction(toStoreOps(CID, OID, outcome.changes))
    this.exists = outcome.exists
    this.#size = outcome.size
    return outcome.results.map(({ data }) => Buffer.concat(data))
  }
  /** @throws an error with the name of the errno. */
  async call(caller: Caller, name: string, method: string, input?: Uint8Array): Promise<Uint8Array> {
    const answer = await this.step(caller, { code: OpCode.exec, name, method }, input)
    if (typeof answer === 'number') throw new Error(errorCodeOf(answer))
    return answer
  }
  async omapSet(pairs: Record<string, Uint8Array>): Promise<void> {
    await this.step(OWN, { code: OpCode.omapSet, pairs: Object.entries(pairs).map(([key, value]) => ({ key, value })) })
  }
  /** Everything that is stored, or undefined if the object does not exist. */
  async contents(): Promise<unknown> {
    if (!this.exists) return undefined
    return [await this.stored(), await this.#store.getAttrs(CID, OID), await this.#store.omapHeader(CID, OID)]
  }
  /** In hex, and without the empty key, which librados cannot list. */
  async stored(): Promise<{ data: string; omap: Record<string, string> }> {
    const { pairs } = await this.#store.omapRange(CID, OID, { after: '', max: 1000 })
    const data = hex(await this.#store.read(CID, OID, 0, this.#size))
    return { data, omap: Object.fromEntries(pairs.map(([key, value]) => [key, hex(value)])) }
  }
}
