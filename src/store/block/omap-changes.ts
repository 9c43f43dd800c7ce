// OmapChanges: the omap changes of one execution. It works on the execution's onode copies and change set. `accept` commits the reference
// counts of layers.
import { allocateBytes, SepiolaError } from '../../base/mod.ts'
import { afterPrefix, type BinaryKey, binary, endOf, omapOf, tombstoneKey, tombstonesOf } from './keys.ts'
import type { KeyRange } from './kv-view.ts'
import { firstBeneath, hasKey, isWhole, type Layer, layeredPage, layeredValue, rangesWithout, WHOLE } from './omap-layers.ts'
import type { Onode } from './onode.ts'
import type { StoreState } from './state.ts'

/** An omap with this many layers is copied instead of being shared again. */
const LAYERS_MAX = 8
/** The maximum bytes that are copied with a clone or copied up in one slice, unless a single value is larger. */
const COPIED_BYTES_MAX = 1 << 20
const COPY_PAGE = 128
const REMOVE_PAGE = 1024

/** The buffer of an appended value has spare capacity for this many more appends of the same size. */
const APPEND_SPARE_FACTOR = 4

const EMPTY = new Uint8Array(0)

export class OmapChanges {
  readonly #state: StoreState
  readonly #changes: Map<BinaryKey, Uint8Array | undefined>
  /** The key ranges to delete. No key in them is ever reused. */
  readonly ranges: KeyRange[] = []
  /** The reference counts of the layers that this execution changes. */
  #users: Map<number, number> | undefined
  /** The value that was appended to last, at the start of a buffer with spare capacity. */
  #grown: { value: Uint8Array; readonly bytes: Uint8Array } | undefined
  #writtenBytes = 0
  #loggedBytes = 0

  constructor(state: StoreState, changes: Map<BinaryKey, Uint8Array | undefined>) {
    this.#state = state
    this.#changes = changes
  }

  accept(): void {
    const { omapUsers, summary } = this.#state
    this.#state.omapWrittenBytes += this.#writtenBytes
    this.#users?.forEach((users, id) => {
      if (users > 0) omapUsers.set(id, users)
      else omapUsers.delete(id)
      summary.noteUsers(id, users)
    })
  }

  #usersOf(id: number): number {
    return this.#users?.get(id) ?? this.#state.omapUsers.get(id) ?? 0
  }
  /** Changes a layer's reference count, and deletes the layer when the count reaches zero. */
  #use({ id }: Layer, change: 1 | -1): void {
    const users = this.#usersOf(id) + change
    this.#users ??= new Map()
    this.#users.set(id, users)
    if (users === 0) this.#delete(id, true)
  }
  #delete(id: number, withNotes: boolean): void {
    this.#ranges(omapOf(id))
    if (withNotes) this.#ranges(tombstonesOf(id))
  }
  #ranges(gte: BinaryKey): void {
    this.ranges.push({ gte, lt: afterPrefix(gte) })
  }
  #put(key: BinaryKey, value: Uint8Array): void {
    this.#changes.set(key, value)
    this.#writtenBytes += key.length + value.length
  }

  /** Releases an object's omap when the object is removed or its omap is cleared. */
  drop(onode: Onode): void {
    if (onode.omapId) this.#delete(onode.omapId, onode.omapLayers.length > 0)
    for (const layer of onode.omapLayers) this.#use(layer, -1)
  }
  /** Gives an object a writable omap. It reuses the top layer if no other object shares it. */
  begin(onode: Onode): void {
    const [top] = onode.omapLayers
    if (!top || !isWhole(top) || this.#usersOf(top.id) !== 1) {
      onode.omapId = this.#state.newId()
      return
    }
    onode.omapId = top.id
    onode.omapLayers = onode.omapLayers.slice(1)
    this.#users ??= new Map()
    this.#users.set(top.id, 0)
    if (onode.omapLayers.length === 0) this.#ranges(tombstonesOf(top.id))
  }

  set({ omapId, omapLayers }: Onode, pairs: readonly (readonly [string, Uint8Array])[]): void {
    const prefix = omapOf(omapId)
    for (const pair of pairs) {
      const key = binary(pair[0])
      this.#put(prefix + key, pair[1])
      if (omapLayers.length > 0) this.#changes.set(tombstoneKey(omapId, key), undefined)
    }
  }
  append(onode: Onode, text: string, more: Uint8Array): void {
    const key = binary(text)
    const at = omapOf(onode.omapId) + key
    const before = this.#changes.get(at) ?? layeredValue(this.#state.view, onode, key, this.#changes) ?? EMPTY
    const length = before.length + more.length
    let buffer = this.#grown
    if (buffer?.value !== before || length > buffer.bytes.length) {
      buffer = { value: before, bytes: allocateBytes(length + APPEND_SPARE_FACTOR * more.length) }
      buffer.bytes.set(before)
    }
    buffer.bytes.set(more, before.length)
    buffer.value = buffer.bytes.subarray(0, length)
    this.#grown = buffer
    this.#changes.set(at, buffer.value)
    this.#writtenBytes += more.length
    if (onode.omapLayers.length > 0) this.#changes.set(tombstoneKey(onode.omapId, key), undefined)
  }
  remove({ omapId, omapLayers }: Onode, keys: readonly string[]): void {
    for (const text of keys) {
      const key = binary(text)
      this.#changes.set(omapOf(omapId) + key, undefined)
      if (omapLayers.some((layer) => hasKey(layer, key))) this.#put(tombstoneKey(omapId, key), EMPTY)
    }
  }

  /** Removes a key range. Up to `omapRemovedKeys` keys are deleted individually. */
  async removeRange(onode: Onode, gte: BinaryKey, lt: BinaryKey): Promise<void> {
    this.#without(onode, gte, lt)
    if (onode.omapId === 0) return
    const { view, tunables } = this.#state
    const prefix = omapOf(onode.omapId)
    const removed: BinaryKey[] = []
    for (let from = prefix + gte; from < endOf(prefix, lt); ) {
      const { keys, more } = await view.rangeKeys({ from, lt: endOf(prefix, lt), max: REMOVE_PAGE }, this.#changes)
      for (const key of keys) removed.push(key)
      if (!more) break
      if (removed.length > tunables.omapRemovedKeys) return this.#cutOut(onode, gte, lt)
      from = `${keys.at(-1)}\0`
    }
    for (const key of removed) this.#changes.set(key, undefined)
  }
  /** Removes a large range by turning the remaining keys into a layer, which is later copied up. */
  #cutOut(onode: Onode, gte: BinaryKey, lt: BinaryKey): void {
    this.#share(onode)
    this.#without(onode, gte, lt)
    onode.omapId = this.#state.newId()
  }
  #without(onode: Onode, gte: BinaryKey, lt: BinaryKey): void {
    if (onode.omapLayers.length === 0) return
    const left: Layer[] = []
    for (const layer of onode.omapLayers) {
      const ranges = rangesWithout(layer.ranges, gte, lt)
      if (ranges.length > 0) left.push({ id: layer.id, ranges })
      else this.#use(layer, -1)
    }
    onode.omapLayers = left
    if (left.length === 0 && onode.omapId !== 0) this.#ranges(tombstonesOf(onode.omapId))
  }
  /** Freezes the object's writable omap as a layer. */
  #share(onode: Onode): void {
    if (onode.omapId === 0) return
    const layer = { id: onode.omapId, ranges: WHOLE }
    onode.omapId = 0
    onode.omapLayers = [layer, ...onode.omapLayers]
    this.#use(layer, 1)
  }

  /** Gives a clone the object's omap. A small omap is copied, and a large one is shared. */
  async clone(onode: Onode, copy: Onode): Promise<void> {
    copy.omapId = 0
    copy.omapLayers = []
    if (onode.omapId === 0 && onode.omapLayers.length === 0) return
    const mayShare = onode.omapLayers.length < LAYERS_MAX
    const pairs: (readonly [BinaryKey, Uint8Array])[] = []
    let bytes = 0
    for (let from: BinaryKey | undefined = ''; from !== undefined; ) {
      const page = await layeredPage(this.#state.view, onode, { from, lt: '', max: COPY_PAGE }, this.#changes)
      for (const { key, value } of page.entries) {
        pairs.push([key, value])
        bytes += key.length + value.length
      }
      from = page.next
      if (mayShare && (pairs.length > this.#state.tunables.omapCopiedKeys || bytes > COPIED_BYTES_MAX)) {
        this.#share(onode)
        copy.omapLayers = onode.omapLayers
        for (const layer of copy.omapLayers) this.#use(layer, 1)
        return
      }
      this.#bounded(bytes)
    }
    if (pairs.length === 0) return
    copy.omapId = this.#state.newId()
    for (const [key, value] of pairs) this.#put(omapOf(copy.omapId) + key, value)
    this.#loggedBytes += bytes
  }
  /** Aborts a copy that cannot fit into one transaction before it exhausts memory. */
  #bounded(bytes: number): void {
    const { maxTransactionBytes } = this.#state.tunables
    if (this.#loggedBytes + bytes > maxTransactionBytes) throw new SepiolaError('E2BIG', 'the omap is too large for one transaction')
  }

  /** Copies the next slice of keys from an object's layers into its writable omap. The visible content does not change. */
  async carryUp(onode: Onode): Promise<void> {
    const beneath = firstBeneath(onode.omapLayers)
    if (!beneath) return
    const [from, lt] = beneath
    const max = this.#state.tunables.omapSliceKeys
    const { entries, next } = await layeredPage(this.#state.view, onode, { from, lt, max }, this.#changes)
    let bytes = 0
    let upTo = next ?? lt
    for (const { key, value, isOwn } of entries) {
      if (bytes > COPIED_BYTES_MAX) {
        upTo = key
        break
      }
      if (!isOwn) this.#put(omapOf(onode.omapId) + key, value)
      bytes += key.length + value.length
    }
    this.#without(onode, from, upTo)
  }
}
