// History: the pictures of the last hours. They are stored in reels, each a full picture followed by patches. A full reel is compressed.
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import type { Picture } from '../../contract/live.ts'
import { diff, type Patch, patched } from '../../contract/patch.ts'

const REEL_PICTURES_MAX = 240
const REEL_CHARS_MAX = 16 << 20
const BOUNDS = { keptMs: 6 * 3_600_000, bytesMax: 32 << 20 }

export class History {
  readonly #bounds: typeof BOUNDS
  readonly #full: { fromMs: number; untilMs: number; deflated: Uint8Array }[] = []
  #open: { fromMs: number; patches: string[]; chars: number; last?: Picture } | undefined

  constructor(bounds = BOUNDS) {
    this.#bounds = bounds
  }

  /** Adds a picture, which must be later than the previous one. */
  add(picture: Picture): void {
    this.#open ??= { fromMs: picture.atMs, patches: [], chars: 0 }
    const reel = this.#open
    const patch = JSON.stringify(diff(reel.last, picture))
    reel.patches.push(patch)
    reel.chars += patch.length
    reel.last = picture
    if (reel.patches.length < REEL_PICTURES_MAX && reel.chars < REEL_CHARS_MAX) return
    const deflated = new Uint8Array(deflateRawSync(reel.patches.join('\n'), { level: 1 }))
    this.#full.push({ fromMs: reel.fromMs, untilMs: picture.atMs, deflated })
    this.#open = undefined
    this.#forget(picture.atMs)
  }
  #forget(nowMs: number): void {
    const { keptMs, bytesMax } = this.#bounds
    let bytes = 0
    const lastGone = this.#full.findLastIndex(({ untilMs, deflated }) => {
      bytes += deflated.length
      return bytes > bytesMax || untilMs < nowMs - keptMs
    })
    this.#full.splice(0, lastGone + 1)
  }

  /** Returns the last picture at or before `ms`, or undefined if there is none. */
  at(ms: number): Picture | undefined {
    let found: Picture | undefined
    for (const patch of this.#patchesAround(ms)) {
      const next = patched(found, JSON.parse(patch) as Patch)
      if (next.atMs > ms) break
      found = next
    }
    return found
  }
  #patchesAround(ms: number): readonly string[] {
    if (this.#open && this.#open.fromMs <= ms) return this.#open.patches
    const reel = this.#full.findLast(({ fromMs }) => fromMs <= ms)
    return reel ? inflateRawSync(reel.deflated).toString().split('\n') : []
  }
}
