// Strokes and walls on the laboratory's stage, with nodes a b c above d e f.
import { expect, test } from 'vitest'
import { borderOf, cutOff, type Point, wallBetween } from '../../../dashboard/page/lab/stage/geometry.ts'

const places = new Map([...'abcdef'].map((name, i) => [name, { x: 100 + 100 * (i % 3), y: i < 3 ? 100 : 200 }]))
const pointOf = (pair: string): Point => ({ x: Number(pair.split(',')[0]), y: Number(pair.split(',')[1]) })
const wall = (a: string, b: string): Point[] => wallBetween(places.get(a) as Point, places.get(b) as Point, places.values())

test.each([
  ['a short line is extended at both ends', '150,120 150,170', 'ad'],
  ['a bent line cuts off a corner', '250,60 250,150 330,150', 'c'],
  ['a loop need not be closed', '150,150 250,150 250,250 150,250 150,180', 'e'],
  ['a line beside all nodes isolates no node', '20,20 300,20', ''],
  ['a slip of the hand isolates no node', '150,120 150,130', ''],
])('%s', (_, stroke, names) => {
  expect(cutOff(borderOf(stroke.split(' ').map(pointOf)), places).join('')).toBe(names)
})

test('a wall stands between neighbours, as far as no other node is nearer', () => {
  expect(wall('b', 'e').map(({ x, y }) => `${Math.round(x)},${Math.round(y)}`)).toEqual(['250,150', '150,150'])
  expect(wall('a', 'c')).toEqual([])
})
