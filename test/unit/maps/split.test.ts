// Parents and children of PGs, compared with stableMod itself.
import assert from 'node:assert/strict'
import { describe, expect, it } from 'vitest'
import {
  ancestorOf,
  childrenOf,
  isMergeMember,
  isOfPg,
  mergeFloor,
  modMask,
  pgAtPlace,
  pgBits,
  reversed,
  stableMod,
} from '../../../src/maps/mod.ts'

const hashes = Array.from({ length: 400 }, (_, i) => Math.imul(i, 0x9e3779b1) >>> 0)
const pgOf = (hash: number, pgNum: number): number => stableMod(hash, pgNum, modMask(pgNum))

describe('PGs of a pool', () => {
  it('are told apart by the low bits of hashes', () => {
    for (let pgNum = 1; pgNum <= 40; pgNum++) {
      for (const hash of hashes) {
        const owners = [...Array(pgNum).keys()].filter((seed) => isOfPg(hash, seed, pgBits(seed, pgNum)))
        assert.deepEqual(owners, [pgOf(hash, pgNum)])
      }
    }
  })
  it('have each a stretch of the hash order, and all together the whole', () => {
    for (let pgNum = 1; pgNum <= 40; pgNum++) {
      const seen = new Set<number>()
      for (let place = 0; place < 2 ** 32; ) {
        const { seed, end } = pgAtPlace(place, pgNum)
        expect(reversed(seed)).toBe(place)
        expect(pgOf(reversed(end - 1), pgNum)).toBe(seed)
        seen.add(seed)
        place = end
      }
      expect(seen.size).toBe(pgNum)
    }
  })
  it('split so that every object goes to a child of its PG or stays', () => {
    for (let from = 1; from <= 20; from++) {
      for (let to = from; to <= 40; to++) {
        for (const hash of hashes.slice(0, 50)) {
          const [before, after] = [pgOf(hash, from), pgOf(hash, to)]
          if (before !== after) assert.ok(childrenOf(before, from, to).includes(after), `${hash} from ${from} to ${to} PGs`)
          assert.equal(ancestorOf(after, from), before)
        }
        const all = Array.from({ length: from }, (_, seed) => childrenOf(seed, from, to)).flat()
        expect(all.sort((a, b) => a - b)).toEqual(Array.from({ length: to - from }, (_, i) => from + i))
      }
    }
  })
  it('merge at most one into each, down to the floor', () => {
    for (let pgNum = 2; pgNum <= 70; pgNum++) {
      const floor = mergeFloor(pgNum)
      expect(floor).toBeLessThan(pgNum)
      expect(floor * 2).toBeGreaterThanOrEqual(pgNum)
      for (let seed = 0; seed < floor; seed++) {
        const children = childrenOf(seed, floor, pgNum)
        expect(children.length).toBeLessThanOrEqual(1)
        expect(isMergeMember(seed, pgNum, floor)).toBe(children.length === 1)
      }
      for (let seed = floor; seed < pgNum; seed++) expect(isMergeMember(seed, pgNum, floor)).toBe(true)
    }
    expect(mergeFloor(1)).toBe(1)
    expect(isMergeMember(0, 8, 8)).toBe(false)
  })
})
