// Runs histories of class calls on a cluster, and records each reply and the object's state after it in a form that clusters can agree on.
import { setTimeout as pause } from 'node:timers/promises'
import { OpCode } from '../../../proto/mod.ts'
import { EMPTY_BYTES, errno } from '../../../src/base/mod.ts'
import { bytes, decode, map, str } from '../../../src/ceph/encoding/mod.ts'
import { OsdOpFlag } from '../../../src/ceph/mod.ts'
import { type CephStep, cephStepsOf } from '../../../src/librados/ceph/steps.ts'
import type { OpRequest } from '../../../src/librados/ports/requests.ts'
import type { RawClient } from './client.ts'
import { type ClassHistory, isWriteStep } from './draw.ts'
import { type ClassGenerator, calls, isCall, type Operation, type Outcome, type Reply, type Step, titleOf, type World } from './types.ts'

const CONCURRENT_HISTORIES = 16
const FAIL_OK = 2
const STATE_READS = [OpCode.stat, OpCode.read, OpCode.getXattrs, OpCode.omapGetHeader, OpCode.omapGet].map((code) => ({ op: { code } }))
const WITHHELD: Outcome = { result: 0, version: -1, rvals: [], outputs: [], state: '', isWithheld: true }
const pairs = map(str, bytes)

/** Shows bytes in full, as text in which only unprintable bytes are escaped. */
export function text(value: unknown): string {
  if (value instanceof Uint8Array) {
    const escaped = (byte: string): string => `\\${byte.charCodeAt(0).toString(16).padStart(2, '0')}`
    const shown = Buffer.from(value)
      .toString('latin1')
      .replace(/[^ -[\]-~]/g, escaped)
    return `<${shown.replace(/(?:\\00){3,}/g, (zeros) => `\\00{${zeros.length / 3}}`)}>`
  }
  if (Array.isArray(value)) return `[${value.map(text).join(', ')}]`
  if (typeof value !== 'object' || value === null) return typeof value === 'string' ? JSON.stringify(value) : String(value)
  return `{${Object.entries(value)
    .map(([name, field]) => `${name}: ${text(field)}`)
    .join(', ')}}`
}

export function newWorld(globalIds: readonly number[]): World {
  const seen = new Map<string, unknown[]>()
  return {
    globalIds,
    ordinal(kind, value) {
      const values = seen.get(kind) ?? []
      seen.set(kind, values)
      return values.includes(value) ? values.indexOf(value) : values.push(value) - 1
    },
    recall: (kind, ordinal) => seen.get(kind)?.[ordinal],
  }
}

function cephStep(step: Step, world: World): CephStep {
  const op = isCall(step) ? { code: OpCode.exec, name: step.cls, method: step.method } : step.op
  const data = !isCall(step) ? (step.data ?? EMPTY_BYTES) : typeof step.input === 'function' ? step.input(world) : step.input
  const ops = [{ ...op, dataLen: data.length, opFlags: step.failOk ? FAIL_OK : 0 }]
  const request = { ops, data: [data], target: { pool: 0 }, snapContext: { snaps: [] } } as unknown as OpRequest
  return cephStepsOf(request, false, { cookie: 0, exactId: BigInt })[0] as CephStep
}

/**
 * Whether a write has failed because its output is too long. Ceph has by then changed its cached record of the object, but not its store,
 * and the next write may abort the OSD.
 */
const overflows = ({ returnVec }: Operation, { result }: Pick<Reply, 'result'>): boolean => returnVec && result === -errno.EOVERFLOW

/** Ceph's OSD aborts if it lists the omap keys of an object that the operation has only just created. */
function listsKeysAfterWrite({ listsKeys = [] }: ClassGenerator, { steps }: Operation): boolean {
  const first = steps.findIndex(isWriteStep)
  return first >= 0 && steps.slice(first + 1).some((step) => calls(step, ...listsKeys))
}

class HistoryRun {
  readonly #clients: readonly RawClient[]
  readonly #history: ClassHistory
  readonly #name: string
  readonly #world: World

  constructor(clients: readonly RawClient[], history: ClassHistory) {
    this.#clients = clients
    this.#history = history
    this.#name = `${titleOf(history.generator)}.${history.seed}`
    this.#world = newWorld(clients.map(({ globalId }) => globalId))
  }

  async run(onSepiola: readonly Outcome[] | undefined): Promise<Outcome[]> {
    const outcomes: Outcome[] = []
    let isAbsent = true
    for (const [index, operation] of this.#history.operations.entries()) {
      if (onSepiola?.[index]?.isWithheld || (isAbsent && listsKeysAfterWrite(this.#history.generator, operation))) {
        outcomes.push(WITHHELD)
        continue
      }
      try {
        const reply = await this.#perform(operation, 1000 * (index + 1))
        const isWithheld = !onSepiola && overflows(operation, reply)
        const state = operation.steps.some(isWriteStep) && !isWithheld ? await this.#state() : ''
        if (state !== '') isAbsent = state === String(-errno.ENOENT)
        outcomes.push(isWithheld ? WITHHELD : { ...reply, state })
      } catch (cause) {
        throw new Error(`operation ${index} on ${this.#name} was not completed: ${text(operation)}`, { cause })
      }
    }
    return outcomes
  }

  #send({ client, returnVec, steps }: Operation, mtimeMs = 0) {
    const flags = (steps.some(isWriteStep) ? OsdOpFlag.write : OsdOpFlag.read) | (returnVec ? OsdOpFlag.returnOutputs : 0)
    const encoded = steps.map((step) => cephStep(step, this.#world))
    return (this.#clients[client] as RawClient).send(this.#name, encoded, flags, mtimeMs)
  }
  async #perform(operation: Operation, mtimeMs = 0): Promise<Reply> {
    const { result, userVersion, rvals, outputs } = await this.#send(operation, mtimeMs)
    const shown = operation.steps.map((step, i) => {
      const output = outputs[i] ?? EMPTY_BYTES
      const isValue = isCall(step) && output.length > 0 && (rvals[i] ?? 0) >= 0 && !overflows(operation, { result })
      return text((isValue && this.#history.generator.output?.(step.method, output, this.#world)) || output)
    })
    // The version of an object that does not exist depends on the other objects of the PG.
    return { result, version: result < 0 ? -1 : this.#versionOf(userVersion), rvals, outputs: shown }
  }
  #versionOf(userVersion: number): number {
    return userVersion === 0 ? -1 : this.#world.ordinal('object version', userVersion)
  }

  async #state(): Promise<string> {
    const { probes, generator, settleMs } = this.#history
    if (settleMs > 0) await pause(settleMs)
    const { result, outputs, userVersion } = await this.#send({ client: 0, returnVec: false, steps: STATE_READS })
    if (result < 0) return String(result)
    const [stat, data, xattrs, header, omap] = outputs as [Uint8Array, Uint8Array, Uint8Array, Uint8Array, Uint8Array]
    type Place = Parameters<NonNullable<ClassGenerator['stored']>>[0]
    const stored = (place: Place, key: string, value: Uint8Array): unknown =>
      generator.stored ? generator.stored(place, key, value, this.#world) : value
    const entries = (place: Place, encoded: Uint8Array): unknown[] =>
      decode(pairs, encoded)
        .map(([key, value]) => [key, stored(place, key, value)])
        .filter(([, value]) => value !== undefined)
    const state = {
      version: this.#versionOf(userVersion),
      stat,
      data: stored('data', '', data),
      xattrs: entries('xattr', xattrs),
      header: stored('header', '', header),
      omap: entries('omap', omap),
    }
    if (probes.length === 0) return text(state)
    const probed = await this.#perform({ client: 0, returnVec: false, steps: probes.map((call) => ({ ...call, failOk: true })) })
    return `${text(state)} ${probed.rvals} ${probed.outputs.join(' ')}`
  }
}

/** @param onSepiola the outcomes of the same histories, when the cluster is Ceph's. They show which operations to withhold. */
export async function runClassHistories(
  clients: readonly RawClient[],
  histories: readonly ClassHistory[],
  onSepiola?: Outcome[][],
): Promise<Outcome[][]> {
  const outcomes: Outcome[][] = []
  const queue = histories.entries()
  const worker = async (): Promise<void> => {
    for (const [index, history] of queue) outcomes[index] = await new HistoryRun(clients, history).run(onSepiola?.[index])
  }
  await Promise.all(Array.from({ length: CONCURRENT_HISTORIES }, worker))
  return outcomes
}
