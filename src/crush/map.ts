// CrushMap: the hierarchy, its rules and its names. This file has the queries, and builder.ts has the edits.
// A map that belongs to an OSDMap is never modified: `clone` it and edit the clone. Clones share buckets and rules.
import { checkOptions } from '../base/mod.ts'
import {
  type Bucket,
  type ChooseArg,
  type ChooseArgs,
  CrushError,
  DEFAULT_CHOOSE_ARGS,
  MAX_BUCKETS,
  MSR_TRIES,
  optimalTunables,
  type Rule,
  type Tunables,
} from './types.ts'

/** Separates a bucket's name from its device class in the name of a shadow bucket. */
const SHADOW = '~'
/** Returns true if a name consists of letters, digits, '_', '.' and '-'. */
export const isValidCrushName = (name: string): boolean => /^[A-Za-z0-9_.-]+$/.test(name)

/** The id of each item's parent bucket, indexed by device id or by -1 - bucket id. 0 means no parent. */
interface ParentIndex {
  readonly ofDevices: Int32Array
  readonly ofBuckets: Int32Array
}
function parentsIn(map: CrushMap): ParentIndex {
  const buckets = [...map.buckets()].filter(({ id }) => !map.isShadow(id))
  const devices = buckets.reduce((most, { items }) => items.reduce((a, b) => Math.max(a, b), most), -1) + 1
  const parents = { ofDevices: new Int32Array(devices), ofBuckets: new Int32Array(map.bucketTable.length) }
  // The first bucket that contains an item is its parent.
  for (const { id, items } of buckets.reverse()) {
    for (const item of items) {
      if (item >= 0) parents.ofDevices[item] = id
      else parents.ofBuckets[-1 - item] = id
    }
  }
  return parents
}

/** A CRUSH map: the hierarchy of buckets (negative ids) and devices (ids from 0), the placement rules, and their names. */
export class CrushMap {
  tunables: Tunables = { ...optimalTunables }
  /** The retry limits of multi-step retry (MSR) rules. */
  msrTunables = { descents: MSR_TRIES, collisionTries: MSR_TRIES }
  /** The buckets, indexed by -1 - id. The length is the map's max_buckets. */
  bucketTable: (Bucket | undefined)[] = []
  /** The rules, indexed by rule id. */
  rules: (Rule | undefined)[] = []
  maxDevices = 0
  typeNames = new Map<number, string>()
  itemNames = new Map<number, string>()
  ruleNames = new Map<number, string>()
  /** Device class id by device (and shadow bucket). */
  classOf = new Map<number, number>()
  classNames = new Map<number, string>()
  /** Shadow bucket ids: bucket -> class -> shadow. */
  classBucket = new Map<number, Map<number, number>>()
  chooseArgs = new Map<number, Map<number, ChooseArg>>()
  /** Built on demand and discarded when a bucket changes. */
  #parents: ParentIndex | undefined

  clone(): CrushMap {
    const copy = new CrushMap()
    copy.tunables = { ...this.tunables }
    copy.msrTunables = { ...this.msrTunables }
    copy.bucketTable = [...this.bucketTable]
    copy.rules = [...this.rules]
    copy.maxDevices = this.maxDevices
    copy.typeNames = new Map(this.typeNames)
    copy.itemNames = new Map(this.itemNames)
    copy.ruleNames = new Map(this.ruleNames)
    copy.classOf = new Map(this.classOf)
    copy.classNames = new Map(this.classNames)
    copy.classBucket = new Map([...this.classBucket].map(([id, shadows]) => [id, new Map(shadows)]))
    copy.chooseArgs = new Map([...this.chooseArgs].map(([id, args]) => [id, new Map(args)]))
    copy.#parents = this.#parents
    return copy
  }

  bucket(id: number): Bucket | undefined {
    return id < 0 ? this.bucketTable[-1 - id] : undefined
  }
  /** Iterates over the buckets by descending id, starting at -1. */
  *buckets(): IterableIterator<Bucket> {
    for (const bucket of this.bucketTable) if (bucket) yield bucket
  }
  putBucket(bucket: Bucket): void {
    const index = -1 - bucket.id
    if (index < 0 || index >= MAX_BUCKETS)
      throw new CrushError(`invalid bucket id ${bucket.id}: expected an integer from ${-MAX_BUCKETS} to -1`)
    let length = this.bucketTable.length
    while (length <= index) length = length === 0 ? 8 : length * 2
    while (this.bucketTable.length < length) this.bucketTable.push(undefined)
    this.bucketTable[index] = bucket
    this.#parents = undefined
  }
  dropBucket(id: number): void {
    this.bucketTable[-1 - id] = undefined
    this.#parents = undefined
  }
  /** Returns the first unused bucket id, counting down from -1. */
  freeBucketId(taken?: ReadonlySet<number>): number {
    let id = -1
    while (this.bucket(id) || taken?.has(id)) id--
    return id
  }

  typeName(type: number): string {
    return this.typeNames.get(type) ?? (type === 0 ? 'device' : `type${type}`)
  }
  typeId(name: string): number | undefined {
    for (const [id, known] of this.typeNames) if (known === name) return id
    return undefined
  }
  itemName(id: number): string {
    return this.itemNames.get(id) ?? (id >= 0 ? `device${id}` : `bucket${-1 - id}`)
  }
  itemId(name: string): number | undefined {
    for (const [id, known] of this.itemNames) if (known === name) return id
    return undefined
  }
  itemType(id: number): number {
    return this.bucket(id)?.type ?? 0
  }
  ruleId(name: string): number | undefined {
    for (const [id, known] of this.ruleNames) if (known === name && this.rules[id]) return id
    return undefined
  }
  classId(name: string): number | undefined {
    for (const [id, known] of this.classNames) if (known === name) return id
    return undefined
  }
  classIdOrNew(name: string): number {
    const known = this.classId(name)
    if (known !== undefined) return known
    const id = Math.max(-1, ...this.classNames.keys()) + 1
    this.classNames.set(id, name)
    return id
  }
  deviceClass(device: number): string | undefined {
    const id = this.classOf.get(device)
    return id === undefined ? undefined : this.classNames.get(id)
  }
  isShadow(id: number): boolean {
    return id < 0 && (this.itemNames.get(id)?.includes(SHADOW) ?? false)
  }
  shadowName(id: number, cls: number): string {
    return `${this.itemName(id)}${SHADOW}${this.classNames.get(cls) ?? cls}`
  }
  /** Returns the original bucket and the class of a shadow bucket. */
  shadowed(id: number): { bucket: number; cls: number } | undefined {
    for (const [bucket, shadows] of this.classBucket) for (const [cls, shadow] of shadows) if (shadow === id) return { bucket, cls }
    return undefined
  }

  /** Returns every item that is in a bucket. */
  placedItems(): Set<number> {
    const items = new Set<number>()
    for (const bucket of this.buckets()) for (const item of bucket.items) items.add(item)
    return items
  }
  /** Returns the ids of the buckets that have no parent, in ascending order. Shadow roots are included only if `shadow` is true. */
  roots(options: { shadow?: boolean } = {}): number[] {
    checkOptions(options, { shadow: 'boolean' })
    const held = this.placedItems()
    const roots: number[] = []
    for (const { id } of this.buckets()) if (!held.has(id) && (options.shadow || !this.isShadow(id))) roots.push(id)
    return roots.sort((a, b) => a - b)
  }
  /** Returns the bucket that contains the item, ignoring shadow trees. */
  parentOf(id: number): Bucket | undefined {
    this.#parents ??= parentsIn(this)
    const parent = id >= 0 ? this.#parents.ofDevices[id] : this.#parents.ofBuckets[-1 - id]
    return parent ? this.bucket(parent) : undefined
  }
  /** Returns the item's location (type name to bucket name), from its parent up to the root. */
  locationOf(id: number): Map<string, string> {
    const location = new Map<string, string>()
    for (let at = this.parentOf(id); at; at = this.parentOf(at.id)) location.set(this.typeName(at.type), this.itemName(at.id))
    return location
  }
  /** Returns the id of the nearest ancestor of the given type. */
  ancestorOfType(id: number, type: number): number | undefined {
    for (let at = this.parentOf(id); at; at = this.parentOf(at.id)) if (at.type === type) return at.id
    return undefined
  }
  /** Returns the distinct devices below an item, in ascending order. */
  devicesUnder(id: number): number[] {
    const found = new Set<number>()
    const todo = [id]
    for (let next = todo.pop(); next !== undefined; next = todo.pop()) {
      if (next >= 0) found.add(next)
      else for (const item of this.bucket(next)?.items ?? []) todo.push(item)
    }
    return [...found].sort((a, b) => a - b)
  }
  /** Returns an item's 16.16 weight in its parent bucket, or the bucket's own weight for a root. */
  itemWeight(id: number): number {
    const parent = this.parentOf(id)
    if (parent) return parent.weights[parent.items.indexOf(id)] as number
    return this.bucket(id)?.weight ?? 0
  }
  /** Returns the items that a rule's `take` steps refer to. */
  takesOf(rule: Rule): number[] {
    return rule.steps.filter((step) => step.op === 1).map((step) => step.arg1)
  }

  /** Returns a pool's choose_args set, or the default set if the pool has none. */
  chooseArgsFor(index: number): ChooseArgs | undefined {
    return this.chooseArgs.get(index) ?? this.chooseArgs.get(DEFAULT_CHOOSE_ARGS)
  }

  /**
   * Recomputes `maxDevices` and validates the hierarchy.
   * @throws CrushError if a referenced bucket is missing or a bucket contains itself.
   */
  finalize(): void {
    this.maxDevices = 0
    for (const bucket of this.buckets()) {
      for (const item of bucket.items) {
        if (item >= this.maxDevices) this.maxDevices = item + 1
        if (item < 0 && !this.bucket(item))
          throw new CrushError(`invalid CRUSH map: bucket ${bucket.id} contains bucket ${item}, which does not exist`)
      }
    }
    this.#checkAcyclic()
  }

  #checkAcyclic(): void {
    const done = new Set<number>()
    const open = new Set<number>()
    for (const { id } of this.buckets()) {
      const path: { bucket: Bucket; next: number }[] = []
      const enter = (bucket: number): void => {
        if (done.has(bucket)) return
        if (open.has(bucket)) throw new CrushError(`invalid CRUSH map: bucket ${bucket} contains itself`)
        open.add(bucket)
        path.push({ bucket: this.bucket(bucket) as Bucket, next: 0 })
      }
      enter(id)
      for (let top = path.at(-1); top; top = path.at(-1)) {
        const item = top.next < top.bucket.items.length ? top.bucket.items[top.next++] : undefined
        if (item === undefined) {
          done.add(top.bucket.id)
          open.delete(top.bucket.id)
          path.pop()
        } else if (item < 0) enter(item)
      }
    }
  }
}
