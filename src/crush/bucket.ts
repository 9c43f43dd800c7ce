// CRUSH bucket construction. Builds a bucket of any algorithm from items and weights, and precomputes the data that the algorithm needs.
import { checkOptions, type ResultFields } from '../base/mod.ts'
import { powDouble } from './pow.ts'
import { type Bucket, BucketAlg, CrushError } from './types.ts'

/** The input of `makeBucket`. `alg` is a BucketAlg value, and `weights` has one 16.16 weight per item. */
export interface BucketSpec {
  readonly id: number
  readonly type: number
  readonly alg: number
  readonly hash?: number
  readonly items: ArrayLike<number>
  readonly weights: ArrayLike<number>
}

const BUCKET_FIELDS: ResultFields<Bucket> = {
  id: true,
  type: true,
  alg: true,
  hash: true,
  weight: true,
  items: true,
  weights: true,
  aux: true,
}
const EMPTY = new Float64Array(0)

/**
 * Builds a bucket from its items and their 16.16 weights.
 * @throws CrushError for an unknown algorithm, unequal weights in a uniform bucket, or a total weight that exceeds 32 bits.
 */
export function makeBucket(spec: BucketSpec, strawCalcVersion: number): Bucket {
  checkOptions(
    spec,
    { id: 'number', type: 'number', alg: 'number', hash: 'number', items: 'iterable', weights: 'iterable' },
    'option',
    BUCKET_FIELDS,
  )
  const { id, type, alg } = spec
  const hash = spec.hash ?? 0
  if (hash !== 0) throw new CrushError(`bucket ${id} uses the unknown hash ${hash}: only 0 (rjenkins1) is supported`)
  const items = Int32Array.from(spec.items)
  const weights = Float64Array.from(spec.weights)
  let weight = 0
  for (const w of weights) weight += w
  if (weight > 0xffffffff) throw new CrushError(`the total weight of bucket ${id} is too large: it must be less than 65536`)
  return { id, type, alg, hash, weight, items, weights, aux: makeAux(id, alg, weights, strawCalcVersion) }
}

function makeAux(id: number, alg: number, weights: Float64Array, strawCalcVersion: number): Float64Array {
  switch (alg) {
    case BucketAlg.uniform:
      if (weights.some((w) => w !== weights[0]))
        throw new CrushError(`uniform bucket ${id} has items with different weights; use equal weights, or the algorithm straw2`)
      return EMPTY
    case BucketAlg.list:
      return runningSums(weights)
    case BucketAlg.tree:
      return treeNodes(weights)
    case BucketAlg.straw:
      return strawLengths(weights, strawCalcVersion)
    case BucketAlg.straw2:
      return EMPTY
    default:
      throw new CrushError(`bucket ${id} uses the unknown algorithm ${alg}`)
  }
}

function runningSums(weights: Float64Array): Float64Array {
  let sum = 0
  return weights.map((w) => (sum += w))
}

/** Returns the height of a node in a tree bucket: its number of trailing zero bits. Nodes are numbered in order, so leaf i is node 2i+1. */
export const treeHeight = (node: number): number => 31 - Math.clz32(node & -node)

/** Returns the number of nodes in a tree bucket with `size` items. */
export function treeNodeCount(size: number): number {
  if (size === 0) return 0
  return 2 ** (33 - Math.clz32(size - 1))
}

function treeNodes(weights: Float64Array): Float64Array {
  const count = treeNodeCount(weights.length)
  const nodes = new Float64Array(count)
  weights.forEach((w, i) => {
    let node = 2 * i + 1
    nodes[node] = w
    while (node !== count / 2) {
      const step = 1 << treeHeight(node)
      node = (node & (step << 1)) !== 0 ? node - step : node + step
      nodes[node] = (nodes[node] as number) + w
    }
  })
  return nodes
}

/**
 * Computes straw (v1) lengths such that each item wins the scaled draw in proportion to its weight. Version 0 of the formula mishandles
 * equal and zero weights, and version 1 fixes that. Both are kept because placement depends on them.
 */
function strawLengths(weights: Float64Array, version: number): Float64Array {
  const size = weights.length
  const straws = new Float64Array(size)
  const order = Array.from(weights, (_, i) => i).sort((a, b) => (weights[a] as number) - (weights[b] as number) || a - b)
  const at = (i: number): number => weights[order[i] as number] as number
  let left = size
  let straw = 1
  let below = 0
  let last = 0
  for (let i = 0; i < size; ) {
    const item = order[i] as number
    if (at(i) === 0) {
      straws[item] = 0
      if (version >= 1) left--
      i++
      continue
    }
    straws[item] = Math.trunc(straw * 0x10000) >>> 0
    i++
    if (i === size) break
    if (version === 0) {
      if (at(i) === at(i - 1)) continue
      below += (at(i - 1) - last) * left
      for (let j = i; j < size && at(j) === at(i); j++) left--
    } else {
      below += (at(i - 1) - last) * left
      left--
    }
    const next = Math.imul(left, at(i) - at(i - 1)) >>> 0
    straw *= powDouble(1 / (below / (below + next)), 1 / left)
    last = at(i - 1)
  }
  return straws
}
