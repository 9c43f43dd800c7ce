// A ring of objects, each pointing to the next, whose links clients keep swapping (after FoundationDB's Cycle workload). A swap changes
// three objects, which may be in different PGs. It has three steps:
// 1. The swap is recorded, under a version guard, in a single object that serialises all swaps.
// 2. Any client sets its links, each guarded by the swap's number.
// 3. The swap is marked as done.
// A stale read, a lost write or a duplicated write splits the ring in two.
import { fromUtf8, utf8 } from '../../../src/base/mod.ts'
import { isCode } from '../../../src/librados/mod.ts'
import type { AnyIo } from './common-api.ts'
import { Companion } from './companion.ts'
import type { Incarnation } from './incarnations.ts'

const SIZE = 7
const CLIENTS = 3
const PAUSE_MS_MAX = 500
const SWAP = 'ring-swap'
const nameOf = (i: number): string => `ring-${i}`
/** Zero-padded, so that byte order is numeric order. */
const numbered = (n: number): string => String(n).padStart(12, '0')

interface Swap {
  readonly n: number
  readonly links: readonly (readonly [from: number, to: number])[]
  readonly done: boolean
}

export class Ring extends Companion {
  readonly done = { swaps: 0, ringsSeen: 0 }

  start(): void {
    for (let i = 0; i < CLIENTS; i++) this.lives.begin(`client.ring${i}`, (life, _rados, io) => this.#swapOn(life, io))
  }

  async #swapOn(life: Incarnation, io: AnyIo): Promise<void> {
    for (let i = 0; i < SIZE; i++) {
      await made(
        io.operate(nameOf(i), (op) =>
          op
            .create({ exclusive: true })
            .writeFull(utf8(String((i + 1) % SIZE)))
            .setXattr('swap', numbered(0)),
        ),
      )
    }
    await made(io.operate(SWAP, (op) => op.create({ exclusive: true }).writeFull(utf8(JSON.stringify({ n: 0, links: [], done: true })))))
    while (!this.lives.ends(life)) {
      const { swap, version } = await readSwap(io)
      if (!swap.done) await this.#finish(io, swap, version)
      else await this.#begin(io, swap, version)
      await this.cluster.world.sleep(this.random.float() * PAUSE_MS_MAX)
    }
  }

  async #finish(io: AnyIo, swap: Swap, version: number): Promise<void> {
    for (const [from, to] of swap.links) {
      // The guard fails if another client, or an earlier incarnation of this one, has already set the link.
      await guarded(
        io.operate(nameOf(from), (op) =>
          op
            .cmpXattr('swap', 'lt', numbered(swap.n))
            .writeFull(utf8(String(to)))
            .setXattr('swap', numbered(swap.n)),
        ),
      )
    }
    const struck = await guarded(
      io.operate(SWAP, (op) => op.assertVersion(version).writeFull(utf8(JSON.stringify({ ...swap, done: true })))),
    )
    if (struck) this.done.swaps++
  }
  /** Records a swap that turns a, b, c, d into a, c, b, d. */
  async #begin(io: AnyIo, swap: Swap, version: number): Promise<void> {
    const links = await readLinks(io)
    const a = this.random.below(SIZE)
    const b = links[a] as number
    const c = links[b] as number
    const d = links[c] as number
    const next: Swap = {
      n: swap.n + 1,
      links: [
        [a, c],
        [c, b],
        [b, d],
      ],
      done: false,
    }
    const begun = await guarded(io.operate(SWAP, (op) => op.assertVersion(version).writeFull(utf8(JSON.stringify(next)))))
    // The guard held, so no swap was in progress while the links were read.
    if (begun) this.#check(links, `before swap ${next.n}`)
  }
  #check(links: readonly number[], when: string): void {
    this.done.ringsSeen++
    let at = 0
    const seen = new Set<number>()
    while (!seen.has(at)) {
      seen.add(at)
      at = links[at] as number
    }
    if (at !== 0 || seen.size !== SIZE)
      this.cluster.violation(`the ring is broken ${when}: ${links.map((to, i) => `${i}>${to}`).join(' ')}`)
  }

  override async check(io: AnyIo): Promise<void> {
    const { swap, version } = await readSwap(io).catch((error) => {
      // No client got as far as creating the ring.
      if (isCode(error, 'ENOENT')) return { swap: undefined, version: 0 }
      throw error
    })
    if (!swap) return
    if (!swap.done) await this.#finish(io, swap, version)
    this.#check(await readLinks(io), 'at the end')
  }
}

async function readSwap(io: AnyIo): Promise<{ swap: Swap; version: number }> {
  const [stat, data] = await io.operateRead(SWAP, (op) => op.stat().read())
  return { swap: JSON.parse(fromUtf8(data)) as Swap, version: stat.version }
}
const readLinks = (io: AnyIo): Promise<number[]> =>
  Promise.all(Array.from({ length: SIZE }, async (_, i) => Number(fromUtf8(await io.read(nameOf(i))))))
const made = (call: Promise<unknown>): Promise<unknown> =>
  call.catch((error) => (isCode(error, 'EEXIST') ? undefined : Promise.reject(error)))
/** Resolves with true if the guards held and the operation was applied. */
const guarded = (call: Promise<unknown>): Promise<boolean> =>
  call.then(
    () => true,
    (error) => (isCode(error, 'ECANCELED', 'ERANGE', 'EOVERFLOW') ? false : Promise.reject(error)),
  )
