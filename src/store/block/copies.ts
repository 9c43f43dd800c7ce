// BlockCopies: second copies of the data of system records, which are kept in the KV store. A copy is used only if it matches the checksum in
// its object's block map, so an outdated copy is harmless. The copies of small writes become durable in the same checkpoint as the blocks.
// All other copies are made in the background (copier.ts).
import { Damage } from '../damage.ts'
import type { CopyRule } from '../types.ts'
import { blockChecksum } from './checksum.ts'
import type { DeferredBlock } from './deferred-blocks.ts'
import { type BinaryKey, copyKey, nameStart, ONODE_PREFIX, readU64 } from './keys.ts'
import type { KvView } from './kv-view.ts'
import { BLOCK_BYTES } from './layout.ts'
import type { Onode } from './onode.ts'
import type { Collection } from './parts.ts'

/** A larger object is not treated as a system record. */
const RECORD_BYTES_MAX = 16 << 20
/** The memory overhead of a change, in addition to its key and value. */
const CHANGE_BYTES = 128

interface Host {
  readonly view: KvView
  readonly collections: ReadonlyMap<string, Collection>
  readonly open: { bytes: number; readonly blocks: { set(number: number, block: DeferredBlock): void } }
  deferred(block: number): DeferredBlock | undefined
}

export interface BadBlock {
  /** The position of the block in its object. */
  readonly index: number
  /** What the disk returned. */
  readonly found?: Uint8Array | undefined
}

const isMapped = (onode: Onode | null, index: number): onode is Onode => onode !== null && index < onode.mapped && onode.map[index] !== 0

/** Returns the copy of a block of the object with this key, if the copy is intact and current. */
export function findCopy(view: Pick<KvView, 'get'>, key: BinaryKey, onode: Onode, index: number): Uint8Array | undefined {
  let stored: Uint8Array | undefined
  try {
    stored = view.get(copyKey(key, index))
  } catch (error) {
    if (!(error instanceof Damage)) throw error
  }
  return stored && blockFrom(stored, onode, index)
}

/**
 * Returns the right content of a damaged block, if it is known. Damage past the end of an object needs no copy, because that part of its
 * last block is zeros.
 */
export function rebuildBlock(view: Pick<KvView, 'get'>, key: BinaryKey, onode: Onode, { index, found }: BadBlock): Uint8Array | undefined {
  return findCopy(view, key, onode, index) ?? (found && blockFrom(found.subarray(0, onode.size - index * BLOCK_BYTES), onode, index))
}

/** Pads the start of a block with zeros. @returns undefined unless the result is that block. */
function blockFrom(start: Uint8Array, onode: Onode, index: number): Uint8Array | undefined {
  if (start.length > BLOCK_BYTES) return undefined
  const bytes = new Uint8Array(BLOCK_BYTES)
  bytes.set(start)
  return blockChecksum(bytes) === onode.checksums[index] ? bytes : undefined
}

export class BlockCopies {
  readonly #host: Host
  #rules: readonly CopyRule[] | undefined
  /** The rule of each collection part that has been looked up, or null if it has none. */
  readonly #ruleOfPart = new Map<number, CopyRule | null>()
  /** The blocks that have to be read from the block file for their copies, by object key. */
  readonly uncopied = new Map<BinaryKey, Set<number>>()
  /** Whether an object's data has changed before the rules were set, and only a sweep can find that object again. */
  hasMissedChanges = false
  /** The first and the last state of each object that the mount's replay has changed. They wait for the rules. */
  #replayed: Map<BinaryKey, { readonly before: Onode | null; readonly after: Onode | null }> | undefined = new Map()
  #isReplaying = true
  /** Returns the record of the sweeps (copier.ts) for the checkpoint with this number, or undefined if copies are incomplete. */
  progressAt: ((seq: number) => Uint8Array | undefined) | undefined
  /** Called when a block has been restored. The block reaches the disk with the next checkpoint. */
  onRestored: ((key: BinaryKey, index: number, block: number) => void) | undefined

  constructor(host: Host) {
    this.#host = host
  }

  setRules(rules: readonly CopyRule[]): void {
    this.#rules = rules
    this.#ruleOfPart.clear()
    for (const [key, { before, after }] of this.#replayed ?? []) this.changed(key, before, after)
    this.#replayed = undefined
  }
  endReplay(): void {
    this.#isReplaying = false
  }

  /** Returns the rule that selects an object by its collection and name. */
  ruleFor(key: BinaryKey): CopyRule | undefined {
    const part = readU64(key, ONODE_PREFIX.length)
    let rule = this.#ruleOfPart.get(part)
    if (rule === undefined) {
      const collections = [...this.#host.collections.values()]
      const cid = collections.find(({ parts }) => parts.some(({ id }) => id === part))?.cid
      rule = this.#rules?.find(({ collections }) => cid?.startsWith(collections)) ?? null
      this.#ruleOfPart.set(part, rule)
    }
    if (!rule?.names) return rule ?? undefined
    const at = nameStart(key)
    return rule.names.some((name) => key.startsWith(name, at)) ? rule : undefined
  }
  /** Returns the onode if it is a system record under its rule. */
  asRecord(rule: CopyRule | undefined, onode: Onode | null): Onode | null {
    return rule && onode?.blocks && onode.size <= RECORD_BYTES_MAX && (rule.attrs?.(onode.attrs) ?? true) ? onode : null
  }

  /** Updates the copies of an object that a transaction has changed. Its logged blocks must already be in the state. */
  changed(key: BinaryKey, before: Onode | null, after: Onode | null): void {
    if (!before?.blocks && !after?.blocks) return
    if (!this.#rules) {
      this.#miss(key, before, after)
      return
    }
    const rule = this.ruleFor(key)
    const old = this.asRecord(rule, before)
    const now = this.asRecord(rule, after)
    for (let index = 0; index < Math.max(old?.mapped ?? 0, now?.mapped ?? 0); index++) {
      const hadCopy = isMapped(old, index)
      if (!isMapped(now, index)) {
        if (hadCopy) this.remove(copyKey(key, index))
      } else if (!hadCopy || old.checksums[index] !== now.checksums[index]) this.#copy(key, now, index)
    }
  }
  /** The log limits the changes of a replay. Nothing limits later changes, so they are not remembered. */
  #miss(key: BinaryKey, before: Onode | null, after: Onode | null): void {
    if (this.#isReplaying) this.#replayed?.set(key, { before: (this.#replayed.get(key) ?? { before }).before, after })
    else {
      this.#replayed = undefined
      this.hasMissedChanges = true
    }
  }
  #copy(key: BinaryKey, onode: Onode, index: number): void {
    const logged = this.#host.deferred(onode.map[index] as number)
    if (logged) this.put(key, index, logged.bytes)
    else this.uncopied.set(key, (this.uncopied.get(key) ?? new Set<number>()).add(index))
  }

  /** Stores a copy without its trailing zeros. */
  put(key: BinaryKey, index: number, block: Uint8Array): void {
    let end = block.length
    while (end > 0 && block[end - 1] === 0) end--
    this.#host.view.put(copyKey(key, index), new Uint8Array(block.subarray(0, end)))
    this.#host.open.bytes += CHANGE_BYTES + key.length + end
  }
  remove(recordKey: BinaryKey): void {
    this.#host.view.put(recordKey, undefined)
    this.#host.open.bytes += CHANGE_BYTES + recordKey.length
  }

  /**
   * Replaces a damaged block with its right content.
   * @param onode the object's current state. @returns false if the block cannot be restored.
   */
  restore(key: BinaryKey, onode: Onode, bad: BadBlock): boolean {
    const bytes = rebuildBlock(this.#host.view, key, onode, bad)
    if (!bytes) return false
    const { index } = bad
    const block = onode.map[index] as number
    const checksum = onode.checksums[index] as number
    // A concurrent read may have restored the block already.
    if (this.#host.deferred(block)?.checksum === checksum) return true
    this.#host.open.blocks.set(block, { bytes, checksum })
    this.onRestored?.(key, index, block)
    return true
  }
}
