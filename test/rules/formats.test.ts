// The rule that keeps upgrades reversible: what the previous release wrote or sent never changes, and every addition is accounted for.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { formatOfOption, NEWEST_FORMAT } from '../../src/base/mod.ts'
import { gated, ignorable } from './formats/additions.ts'
import { inventoryOf, RELEASED } from './formats/inventory.ts'

const root = join(import.meta.dirname, '..', '..')
const current = await inventoryOf(root)
const lines = readFileSync(RELEASED, 'utf8').trim().split('\n')
const released = new Map(lines.map((line) => line.split(' ')).map(([group = '', ...members]) => [group, members]))

const addedTo = (group: string): string[] =>
  (current.get(group) ?? []).filter((member) => !released.get(group)?.includes(member)).map((member) => member.split('=')[0] as string)

test('no field, number or option of the previous release has changed or is gone', () => {
  const lost = [...released].flatMap(([group, members]) =>
    members.filter((member) => !current.get(group)?.includes(member)).map((member) => `${group}.${member}`),
  )
  expect(lost).toEqual([])
})

test('formats/additions.ts says of every addition whether it waits for finalize or why it need not', () => {
  const groups = [...current.keys()].filter((group) => group !== 'options')
  const added = groups.flatMap((group) => (released.has(group) ? addedTo(group).map((member) => `${group}.${member}`) : group))
  const listed = [...Object.values(gated), ...Object.values(ignorable)].flatMap((names) => names.trim().split(/\s+/))
  expect(listed.sort()).toEqual(added.sort())
})

test('each file that is said to gate an addition deals with the format', () => {
  const checksFormat = (file: string): boolean =>
    /format \d|_FORMAT\b|require\w*Format\(|\.format\b/.test(readFileSync(join(root, file), 'utf8'))
  expect(Object.keys(gated).filter((file) => !checksFormat(file))).toEqual([])
})

test('every new option names the newest format, because the previous release does not start with it', () => {
  expect(addedTo('options').filter((name) => formatOfOption(name) !== NEWEST_FORMAT)).toEqual([])
})
