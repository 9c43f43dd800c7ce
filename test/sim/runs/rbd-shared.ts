// An image that several clients share, with each block checked as a linearizable register. Only the holder of the exclusive lock writes.
// The lock moves between clients while they are paused, partitioned and killed, and a blocklisted client must never undo an acknowledged
// write. Some reads use a snapshot that is requested from the lock owner, as librbd does.

import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import type { SimRandom } from '../../../src/env/sim/mod.ts'
import { isCode, type Rados } from '../../../src/librados/mod.ts'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { askOwner } from '../../support/owner-requests.ts'
import { checkLinearizable, type Model, type Operation } from '../checks/linearizability.ts'
import { connectLibrados } from '../clients/ceph-clients.ts'

const IMAGE = 'shared'
const BLOCK = 512
/** Short, so that a partitioned client is blocklisted within a run. */
const WATCH_MS = 1500
/** Each block is in its own object, so that a discard of the whole stride removes the object. */
const BLOCKS = 8
const STRIDE = 4096

/** `written` is undefined for a read, and '' for zeros. */
type Input = { readonly written: string | undefined }
/** The value read, or true for a completed write. */
type Output = string | true
type History = Operation<Input, Output>[]

const register: Model<string, Input, Output> = {
  initial: '',
  key: (state) => state,
  apply(state, { written }, output) {
    if (written !== undefined) return { state: written }
    return output === undefined || output === state ? { state } : undefined
  },
}
const describe = (history: History): string =>
  history
    .map(({ client, input, output, call, return: end }) => {
      const times = `${call.toFixed(3)}..${output === undefined ? '?' : end.toFixed(3)}`
      return `${times} ${client} ${input.written === undefined ? 'read' : `write '${input.written}'`} -> ${output ?? 'unknown'}`
    })
    .join('\n')

const readBlock = async (image: Image, offset: number): Promise<string> =>
  new TextDecoder().decode(await image.read(offset, BLOCK)).replace(/\0+$/, '')

export class SharedImage {
  readonly #cluster: SimCluster
  readonly #random: SimRandom
  readonly #histories = new Map<number, History>(Array.from({ length: BLOCKS }, (_, n) => [n, []]))
  #token = 0
  fenced = 0
  operations = 0

  constructor(cluster: SimCluster, random: SimRandom) {
    this.#cluster = cluster
    this.#random = random
  }

  async create(rados: Rados, pool: string): Promise<void> {
    await RBD.create(await rados.openPool(pool), IMAGE, BLOCKS * STRIDE, { order: 12 })
  }

  /**
   * Runs a client until `stopped`. @returns false if the client was blocklisted instead, in which case its process exits and is replaced.
   */
  async live(process: string, pool: string, stopped: () => boolean): Promise<boolean> {
    const { world } = this.#cluster
    const rados = await connectLibrados(this.#cluster, process)
    while (!stopped()) {
      try {
        const image = await Image.open(await rados.openPool(pool), IMAGE, { watchTimeoutMs: WATCH_MS })
        while (!stopped()) {
          await this.#one(process, image)
          await world.sleep(this.#random.float() * 300)
        }
        await image.close()
      } catch (error) {
        if (isCode(error, 'ESHUTDOWN')) {
          this.fenced++
          this.#cluster.kill(process)
          return false
        }
        if (!isCode(error, 'ETIMEDOUT', 'ENOSPC')) throw error
        await world.sleep(200)
      }
    }
    await rados.close()
    return true
  }

  async #one(client: string, image: Image): Promise<void> {
    const { world } = this.#cluster
    const n = this.#random.below(BLOCKS)
    const dice = this.#random.float()
    const written = dice < 0.5 ? undefined : dice < 0.9 ? `${client}.${this.#token++}` : ''
    const operation = { client, input: { written }, output: undefined as Output | undefined, call: world.nowMs, return: 0 }
    ;(this.#histories.get(n) as History).push(operation)
    const offset = n * STRIDE
    if (dice < 0.05) operation.output = await this.#readAskedSnapshot(image, offset)
    else if (written === undefined) operation.output = await readBlock(image, offset)
    else {
      const bytes = new Uint8Array(BLOCK)
      new TextEncoder().encodeInto(written, bytes)
      // The discard removes the object and updates the object map.
      if (written === '') await image.discard(offset, STRIDE)
      else await image.write(offset, bytes)
      operation.output = true
    }
    operation.return = world.nowMs
    this.operations++
  }

  async #readAskedSnapshot({ session: { io, oid } }: Image, offset: number): Promise<string | undefined> {
    const name = `asked-${this.#token}`
    if ((await askOwner(io, oid, this.#token++, 'createSnapshot', { name })) !== 0) return undefined
    const snapshot = await Image.open(io, IMAGE, { snapshot: name, watchTimeoutMs: WATCH_MS })
    const found = await readBlock(snapshot, offset).finally(() => snapshot.close())
    await askOwner(io, oid, this.#token++, 'removeSnapshot', { name })
    return found
  }

  /** Returns a description of the first violation, or '' if there is none. */
  check(): string {
    for (const [n, history] of this.#histories) {
      const seen = new Set(history.map(({ output }) => output))
      // A write that was neither acknowledged nor read need not have happened.
      const relevant = history.filter(
        ({ input, output }) => output !== undefined || (input.written !== undefined && (input.written === '' || seen.has(input.written))),
      )
      const verdict = checkLinearizable(relevant, register, 3_000_000)
      if (!verdict.ok) return `block ${n} of the shared image is not linearizable\n${describe(history)}`
    }
    return ''
  }
}
