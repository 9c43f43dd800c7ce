// CRUSH map editing, as performed by `ceph osd crush ...`. Each function modifies the given map in place (clone it first), propagates
// weights up to the roots, and rebuilds the shadow trees. A function that throws before its first change leaves the map intact.
import { refusedFor } from '../base/causes.ts'
import { checkOptions, unknownName } from '../base/mod.ts'
import { makeBucket } from './bucket.ts'
import { populateClasses, rebuildClasses } from './classes.ts'
import { CrushMap, isValidCrushName } from './map.ts'
import {
  type Bucket,
  BucketAlg,
  type ChooseArg,
  CrushError,
  MAX_BUCKET_WEIGHT,
  MAX_DEVICE_WEIGHT,
  MAX_DEVICES,
  MAX_RULES,
  RuleOp,
  type RuleStep,
  WEIGHT_ONE,
} from './types.ts'

export { populateClasses, rebuildClasses }

/** Ceph's default bucket types, indexed by type id (0 is `osd`). */
export const DEFAULT_TYPES = [
  'osd',
  'host',
  'chassis',
  'rack',
  'row',
  'pdu',
  'pod',
  'room',
  'datacenter',
  'zone',
  'region',
  'root',
] as const
/** A position in the hierarchy. Maps type names to bucket names, for example `{ root: 'default', host: 'a' }`. */
export type CrushLocation = ReadonlyMap<string, string> | Readonly<Record<string, string>>
/** Converts a weight to 16.16 fixed point: 1.0 becomes 0x10000. */
export const toFixedWeight = (weight: number): number => Math.round(weight * WEIGHT_ONE)

/**
 * Creates the CRUSH map of a new cluster: the default types, an empty root named "default" and, unless `rule` is false, the rule
 * "replicated_rule". The rule's `failureDomain` defaults to 'host'.
 */
export function createDefaultMap(options: { rule?: boolean; failureDomain?: string } = {}): CrushMap {
  checkOptions(options, { rule: 'boolean', failureDomain: 'string' })
  const map = new CrushMap()
  DEFAULT_TYPES.forEach((name, type) => {
    map.typeNames.set(type, name)
  })
  addBucket(map, 'default', 'root')
  if (options.rule !== false)
    addSimpleRule(map, { name: 'replicated_rule', root: 'default', failureDomain: options.failureDomain ?? 'host' })
  map.finalize()
  return map
}

const locationEntries = (location: CrushLocation): [string, string][] =>
  Symbol.iterator in location ? [...(location as ReadonlyMap<string, string>)] : Object.entries(location as Record<string, string>)

function requireType(map: CrushMap, name: string): number {
  const type = map.typeId(name)
  if (type === undefined) throw refusedFor('no-such-crush-type', new CrushError(`CRUSH type '${name}' does not exist`, { code: 'ENOENT' }))
  return type
}
function requireName(name: string): void {
  if (!isValidCrushName(name)) throw new CrushError(`invalid CRUSH name '${name}': use letters, digits, '_', '-' and '.'`)
}
function requireItem(map: CrushMap, name: string | number): number {
  const id = typeof name === 'number' ? name : map.itemId(name)
  if (id === undefined || (id < 0 && !map.bucket(id)) || (id >= 0 && !map.itemNames.has(id)))
    throw new CrushError(`item '${name}' does not exist`, { code: 'ENOENT' })
  if (map.isShadow(id))
    throw new CrushError(`cannot modify '${map.itemName(id)}': it is a shadow bucket of a device class; modify the original bucket instead`)
  return id
}
function checkWeight(id: number, weight: number): void {
  if (!Number.isInteger(weight) || weight < 0 || weight > (id >= 0 ? MAX_DEVICE_WEIGHT : MAX_BUCKET_WEIGHT))
    throw new CrushError(
      `invalid CRUSH weight ${weight / WEIGHT_ONE}: expected a number from 0 to ${(id >= 0 ? MAX_DEVICE_WEIGHT : MAX_BUCKET_WEIGHT) / WEIGHT_ONE}`,
    )
}

/**
 * Adds an empty bucket and returns its id.
 * @throws CrushError EEXIST if the name or id is in use, ENOENT for an unknown type, EINVAL for an invalid name or the device type.
 */
export function addBucket(map: CrushMap, name: string, type: string, options: { id?: number; alg?: number } = {}): number {
  checkOptions(options, { id: 'number', alg: 'number' })
  requireName(name)
  const typeId = requireType(map, type)
  if (typeId === 0) throw new CrushError(`cannot create a bucket of type '${type}': that type is reserved for devices`)
  if (map.itemId(name) !== undefined) throw new CrushError(`'${name}' already exists`, { code: 'EEXIST' })
  const id = options.id ?? map.freeBucketId()
  if (map.bucket(id)) throw new CrushError(`bucket id ${id} is already used by '${map.itemName(id)}'`, { code: 'EEXIST' })
  map.putBucket(
    makeBucket({ id, type: typeId, alg: options.alg ?? BucketAlg.straw2, items: [], weights: [] }, map.tunables.strawCalcVersion),
  )
  map.itemNames.set(id, name)
  if (map.classNames.size > 0) rebuildClasses(map)
  return id
}

/** Replaces a bucket's items and weights, and propagates its new weight to every root above it. */
function replaceItems(map: CrushMap, bucket: Bucket, items: readonly number[], weights: readonly number[]): void {
  const next = makeBucket(
    { id: bucket.id, type: bucket.type, alg: bucket.alg, hash: bucket.hash, items, weights },
    map.tunables.strawCalcVersion,
  )
  map.putBucket(next)
  followChooseArgs(map, bucket, next)
  for (const above of [...map.buckets()]) {
    if (map.isShadow(above.id)) continue
    const at = above.items.indexOf(bucket.id)
    if (at >= 0 && above.weights[at] !== next.weight)
      replaceItems(
        map,
        above,
        [...above.items],
        Array.from(above.weights, (w, i) => (i === at ? next.weight : w)),
      )
  }
}

/** Updates a bucket's weight sets. Remaining items keep their weights, and new items start with their CRUSH weight. */
function followChooseArgs(map: CrushMap, before: Bucket, after: Bucket): void {
  const index = -1 - after.id
  for (const args of map.chooseArgs.values()) {
    const arg: ChooseArg | undefined = args.get(index)
    if (!arg) continue
    const from = Array.from(after.items, (item) => before.items.indexOf(item))
    args.set(index, {
      weightSet: arg.weightSet.map((set) =>
        Float64Array.from(from, (old, i) => (old >= 0 ? (set[old] as number) : (after.weights[i] as number))),
      ),
      ids: arg.ids && Int32Array.from(from, (old, i) => (old >= 0 ? (arg.ids?.[old] as number) : (after.items[i] as number))),
    })
  }
}

function attach(map: CrushMap, parent: number, item: number, weight: number): void {
  const bucket = map.bucket(parent) as Bucket
  const uniform = bucket.alg === BucketAlg.uniform && bucket.items.length > 0
  replaceItems(map, bucket, [...bucket.items, item], [...bucket.weights, uniform ? (bucket.weights[0] as number) : weight])
}
function detach(map: CrushMap, parent: Bucket, item: number): void {
  const keep = [...parent.items.keys()].filter((i) => parent.items[i] !== item)
  replaceItems(
    map,
    parent,
    keep.map((i) => parent.items[i] as number),
    keep.map((i) => parent.weights[i] as number),
  )
}
function detachAll(map: CrushMap, item: number): void {
  for (let parent = map.parentOf(item); parent; parent = map.parentOf(item)) detach(map, parent, item)
}

/**
 * Creates the missing buckets of a location, each inside the next larger one, and returns the smallest bucket. Existing buckets are not
 * moved.
 * @throws CrushError.
 */
function ensureLocation(map: CrushMap, location: CrushLocation, below: number): number {
  const steps = locationEntries(location).map(([type, name]) => ({ type: requireType(map, type), name }))
  steps.sort((a, b) => a.type - b.type)
  for (const { type, name } of steps) {
    requireName(name)
    const known = map.itemId(name)
    if (type <= below)
      throw new CrushError(`invalid CRUSH location: ${map.typeName(type)} '${name}' cannot contain a ${map.typeName(below)}`)
    if (known !== undefined && map.itemType(known) !== type)
      throw new CrushError(`invalid CRUSH location: '${name}' is a ${map.typeName(map.itemType(known))}, not a ${map.typeName(type)}`)
  }
  const first = steps[0]
  if (!first) throw new CrushError('a CRUSH location is required, for example root=default')
  let child: number | undefined
  for (const { type, name } of steps) {
    const known = map.itemId(name)
    const id = known ?? addBucket(map, name, map.typeName(type))
    if (child !== undefined) attach(map, id, child, map.bucket(child)?.weight ?? 0)
    if (known !== undefined) return map.itemId(first.name) as number
    child = id
  }
  return map.itemId(first.name) as number
}

function isInside(map: CrushMap, id: number, location: CrushLocation): boolean {
  const smallest = locationEntries(location)
    .map(([type, name]) => ({ type: requireType(map, type), name }))
    .sort((a, b) => a.type - b.type)[0]
  const parent = map.parentOf(id)
  return smallest !== undefined && parent !== undefined && map.itemName(parent.id) === smallest.name
}

/**
 * Adds a device at a location with a 16.16 weight. A device that is already in the map is moved and reweighted. `name` defaults to
 * `osd.ID`. `deviceClass` applies only if the device has no class yet.
 */
export function insertItem(
  map: CrushMap,
  device: number,
  weight: number,
  location: CrushLocation,
  options: { name?: string; deviceClass?: string } = {},
): void {
  checkOptions(options, { name: 'string', deviceClass: 'string' })
  if (!Number.isInteger(device) || device < 0 || device >= MAX_DEVICES)
    throw new CrushError(`invalid device id ${device}: expected an integer from 0 to ${MAX_DEVICES - 1}`)
  checkWeight(device, weight)
  const name = options.name ?? `osd.${device}`
  requireName(name)
  const named = map.itemId(name)
  if (named !== undefined && named !== device)
    throw new CrushError(`the name '${name}' is already used by item ${named}`, { code: 'EEXIST' })
  if (!isInside(map, device, location)) {
    const parent = ensureLocation(map, location, 0)
    detachAll(map, device)
    map.itemNames.set(device, name)
    attach(map, parent, device, weight)
  } else {
    map.itemNames.set(device, name)
    setWeight(map, device, weight)
  }
  if (options.deviceClass !== undefined && !map.classOf.has(device)) setClass(map, device, options.deviceClass)
  map.finalize()
  rebuildClasses(map)
}

/** Returns true if `createOrMove` would change nothing. */
export function isWhereItBelongs(map: CrushMap, device: number, location: CrushLocation, deviceClass?: string): boolean {
  return (deviceClass === undefined || map.classOf.has(device)) && map.parentOf(device) !== undefined && isInside(map, device, location)
}

/**
 * Adds a device or moves it to `location`, like `ceph osd crush create-or-move`. An existing device keeps its weight. Returns true if the
 * map changed.
 */
export function createOrMove(
  map: CrushMap,
  device: number,
  weight: number,
  location: CrushLocation,
  options: { name?: string; deviceClass?: string } = {},
): boolean {
  checkOptions(options, { name: 'string', deviceClass: 'string' })
  if (isWhereItBelongs(map, device, location, options.deviceClass)) return false
  const placed = map.parentOf(device) !== undefined
  if (placed && isInside(map, device, location)) {
    setDeviceClass(map, device, options.deviceClass as string)
    return true
  }
  insertItem(map, device, placed ? map.itemWeight(device) : weight, location, options)
  return true
}

function setWeight(map: CrushMap, id: number, weight: number): number {
  let changed = 0
  for (const bucket of [...map.buckets()]) {
    if (map.isShadow(bucket.id)) continue
    const at = bucket.items.indexOf(id)
    if (at < 0) continue
    const uniform = bucket.alg === BucketAlg.uniform
    replaceItems(
      map,
      map.bucket(bucket.id) as Bucket,
      [...bucket.items],
      Array.from(bucket.weights, (w, i) => (i === at || uniform ? weight : w)),
    )
    changed++
  }
  return changed
}

/**
 * Sets a device's 16.16 weight in every bucket that contains it, and updates the weights above.
 * @throws CrushError ENOENT if the device does not exist or is in no bucket, EINVAL for a bucket.
 */
export function adjustWeight(map: CrushMap, item: string | number, weight: number): void {
  const id = requireItem(map, item)
  checkWeight(id, weight)
  if (id < 0)
    throw new CrushError(
      `cannot reweight bucket '${map.itemName(id)}': its weight is the sum of its items; use 'osd crush reweight-subtree' instead`,
    )
  if (setWeight(map, id, weight) === 0)
    throw new CrushError(`cannot reweight '${map.itemName(id)}': it is not in any CRUSH bucket`, { code: 'ENOENT' })
  rebuildClasses(map)
}

/** Sets the weight of every device below an item. */
export function adjustSubtreeWeight(map: CrushMap, item: string | number, weight: number): void {
  const id = requireItem(map, item)
  checkWeight(0, weight)
  for (const device of map.devicesUnder(id)) setWeight(map, device, weight)
  rebuildClasses(map)
}

/** Recomputes every bucket's weight from the devices up. */
export function reweightAll(map: CrushMap): void {
  for (const root of map.roots()) for (const device of map.devicesUnder(root)) setWeight(map, device, map.itemWeight(device))
  rebuildClasses(map)
}

/**
 * Moves a bucket and its contents to a location.
 * @throws CrushError ENOENT if the bucket does not exist, EINVAL if the location is inside the bucket.
 */
export function moveBucket(map: CrushMap, name: string | number, location: CrushLocation): void {
  const id = requireItem(map, name)
  if (isInside(map, id, location)) return
  for (const [, target] of locationEntries(location)) {
    const into = map.itemId(target)
    for (let at: number | undefined = into; at !== undefined; at = map.parentOf(at)?.id)
      if (at === id) throw new CrushError(`cannot move '${map.itemName(id)}' into itself`)
  }
  const weight = map.itemWeight(id)
  const parent = ensureLocation(map, location, map.itemType(id))
  detachAll(map, id)
  attach(map, parent, id, id < 0 ? (map.bucket(id)?.weight ?? 0) : weight)
  map.finalize()
  rebuildClasses(map)
}

/** Links a bucket into an additional location. */
export function linkBucket(map: CrushMap, name: string | number, location: CrushLocation): void {
  const id = requireItem(map, name)
  if (isInside(map, id, location)) return
  const trial = map.clone()
  attach(trial, ensureLocation(trial, location, map.itemType(id)), id, map.bucket(id)?.weight ?? map.itemWeight(id))
  trial.finalize()
  attach(map, ensureLocation(map, location, map.itemType(id)), id, map.bucket(id)?.weight ?? map.itemWeight(id))
  map.finalize()
  rebuildClasses(map)
}

/**
 * Removes a device or bucket from the map.
 * @throws CrushError ENOENT if it does not exist, ENOTEMPTY if the bucket has items, EBUSY if a rule uses it.
 */
export function removeItem(map: CrushMap, name: string | number): void {
  const id = requireItem(map, name)
  const bucket = map.bucket(id)
  if (bucket && bucket.items.length > 0)
    throw new CrushError(`cannot remove bucket '${map.itemName(id)}': it is not empty; move or remove its items first`, {
      code: 'ENOTEMPTY',
    })
  const own = new Set([id, ...(map.classBucket.get(id)?.values() ?? [])])
  map.rules.forEach((rule, at) => {
    if (rule && map.takesOf(rule).some((take) => own.has(take)))
      throw new CrushError(`rule '${map.ruleNames.get(at) ?? at}' takes '${map.itemName(id)}'`, { code: 'EBUSY' })
  })
  detachAll(map, id)
  if (bucket) {
    map.dropBucket(id)
    for (const args of map.chooseArgs.values()) args.delete(-1 - id)
  }
  map.itemNames.delete(id)
  map.classOf.delete(id)
  rebuildClasses(map)
  map.finalize()
}

/**
 * Renames a bucket and its shadow buckets.
 * @throws CrushError ENOENT if `from` does not exist, EEXIST if `to` already exists.
 */
export function renameBucket(map: CrushMap, from: string, to: string): void {
  requireName(to)
  const id = requireItem(map, from)
  if (id >= 0) throw new CrushError(`cannot rename '${from}': it is a device, not a bucket`)
  if (map.itemId(to) !== undefined) throw new CrushError(`'${to}' already exists`, { code: 'EEXIST' })
  map.itemNames.set(id, to)
  for (const [cls, shadow] of map.classBucket.get(id) ?? []) map.itemNames.set(shadow, map.shadowName(id, cls))
}

function setClass(map: CrushMap, device: number, name: string): void {
  requireName(name)
  map.classOf.set(device, map.classIdOrNew(name))
}
/**
 * Assigns a class to a device.
 * @throws CrushError EBUSY if the device already has a different class, as in Ceph.
 */
export function setDeviceClass(map: CrushMap, device: number, name: string): void {
  const known = map.deviceClass(device)
  if (known !== undefined && known !== name)
    throw new CrushError(`osd.${device} has already bound to class '${known}', can not reset class to '${name}'`, { code: 'EBUSY' })
  setClass(map, device, name)
  rebuildClasses(map)
}
/** Removes a device's class and rebuilds the shadow trees. */
export function removeDeviceClass(map: CrushMap, device: number): void {
  map.classOf.delete(device)
  rebuildClasses(map)
}

/** The options of `addSimpleRule`. */
export interface SimpleRule {
  readonly name: string
  /** The name of the bucket at which the rule starts. */
  readonly root: string
  /** The name of a bucket type. Each replica is placed in a different bucket of this type. 'osd' or '' only requires distinct devices. */
  readonly failureDomain: string
  readonly deviceClass?: string | undefined
  /** 'firstn' (the default) for replicated pools, 'indep' for erasure-coded pools. */
  readonly mode?: 'firstn' | 'indep' | undefined
  readonly id?: number | undefined
}

/**
 * Adds a rule that starts at a root and spreads replicas across a failure domain. Returns the rule's id.
 * @throws CrushError EEXIST if the name or id is in use, ENOENT if the root or type does not exist.
 */
export function addSimpleRule(map: CrushMap, rule: SimpleRule): number {
  checkOptions(rule, { name: 'string', root: 'string', failureDomain: 'string', deviceClass: 'string', mode: 'string', id: 'number' })
  const modes = ['firstn', 'indep']
  if (rule.mode && !modes.includes(rule.mode)) throw new CrushError(unknownName('mode', rule.mode, modes))
  requireName(rule.name)
  if (map.ruleId(rule.name) !== undefined) throw new CrushError(`rule '${rule.name}' already exists`, { code: 'EEXIST' })
  const root = map.itemId(rule.root)
  if (root === undefined || root >= 0) throw new CrushError(`root '${rule.root}' does not exist`, { code: 'ENOENT' })
  let take = root
  if (rule.deviceClass) {
    const cls = map.classId(rule.deviceClass)
    const shadow = cls === undefined ? undefined : map.classBucket.get(root)?.get(cls)
    if (shadow === undefined) throw new CrushError(`root '${rule.root}' has no devices with class '${rule.deviceClass}'`)
    take = shadow
  }
  const type = rule.failureDomain === '' ? 0 : requireType(map, rule.failureDomain)
  const firstn = rule.mode !== 'indep'
  const step = (op: number, arg1 = 0, arg2 = 0): RuleStep => ({ op, arg1, arg2 })
  const choose =
    type === 0 ? (firstn ? RuleOp.chooseFirstn : RuleOp.chooseIndep) : firstn ? RuleOp.chooseleafFirstn : RuleOp.chooseleafIndep
  const tries = firstn ? [] : [step(RuleOp.setChooseleafTries, 5), step(RuleOp.setChooseTries, 100)]
  let id = rule.id ?? map.rules.indexOf(undefined)
  if (id < 0) id = map.rules.length
  if (id >= MAX_RULES) throw new CrushError(`cannot add a rule: a CRUSH map can have at most ${MAX_RULES} rules`)
  if (map.rules[id]) throw new CrushError(`rule ${id} already exists`, { code: 'EEXIST' })
  while (map.rules.length <= id) map.rules.push(undefined)
  map.rules[id] = {
    ruleset: id,
    type: firstn ? 1 : 3,
    minSize: firstn ? 1 : 3,
    maxSize: firstn ? 10 : 20,
    steps: [...tries, step(RuleOp.take, take), step(choose, 0, type), step(RuleOp.emit)],
  }
  map.ruleNames.set(id, rule.name)
  return id
}

/**
 * Removes a rule by name or id.
 * @throws CrushError ENOENT if the rule does not exist.
 */
export function removeRule(map: CrushMap, name: string | number): void {
  const id = typeof name === 'number' ? name : map.ruleId(name)
  if (id === undefined || !map.rules[id]) throw new CrushError(`rule '${name}' does not exist`, { code: 'ENOENT' })
  map.rules[id] = undefined
  map.ruleNames.delete(id)
}
/** Renames a rule. @throws CrushError ENOENT if `from` does not exist, EEXIST if `to` already exists. */
export function renameRule(map: CrushMap, from: string, to: string): void {
  requireName(to)
  const id = map.ruleId(from)
  if (id === undefined) throw new CrushError(`rule '${from}' does not exist`, { code: 'ENOENT' })
  if (map.ruleId(to) !== undefined) throw new CrushError(`rule '${to}' already exists`, { code: 'EEXIST' })
  map.ruleNames.set(id, to)
}
