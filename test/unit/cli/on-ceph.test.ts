// A monitor command is sent to Ceph only if it changes nothing and fits Ceph's description of it.
import { expect, test } from 'vitest'
import type { CommandDescription } from '../../../src/base/commands/replies.ts'
import { commandForCeph } from '../../../src/cli/ceph/on-ceph.ts'

const DESCRIPTIONS: readonly CommandDescription[] = [
  { sig: ['osd', 'out', { name: 'ids', type: 'CephString', n: 'N' }], perm: 'rw' },
  { sig: ['osd', 'find', { name: 'id', type: 'CephOsdName' }], perm: 'r' },
  {
    sig: [
      'osd',
      'tree',
      { name: 'epoch', type: 'CephInt', range: '0', req: 'false' },
      { name: 'states', type: 'CephChoices', strings: 'up|down', n: 'N', req: false },
      { name: 'shadow', type: 'CephBool', req: false },
    ],
    perm: 'r',
  },
]

test('arguments get the types that Ceph expects', () => {
  expect(commandForCeph({ prefix: 'osd find', id: 'osd.3' }, DESCRIPTIONS)).toEqual({ prefix: 'osd find', id: 3 })
  expect(commandForCeph({ prefix: 'osd tree', epoch: '7', states: 'up', shadow: true }, DESCRIPTIONS)).toEqual({
    prefix: 'osd tree',
    epoch: 7,
    states: ['up'],
    shadow: true,
  })
})

test.each([
  [{ prefix: 'osd out', ids: ['0'] }, 'it changes the cluster'],
  [{ prefix: 'osd' }, 'Ceph does not have it in this form'],
  [{ prefix: 'osd find' }, "Ceph requires its argument 'id'"],
  [{ prefix: 'osd find', id: ['1', '2'] }, "'1,2' is not valid for its argument 'id'"],
  [{ prefix: 'osd tree', dry_run: true }, "Ceph does not have its argument 'dry_run'"],
  [{ prefix: 'osd tree', epoch: '-1' }, "'-1' is not valid for its argument 'epoch'"],
  [{ prefix: 'osd tree', states: ['up', 'away'] }, "'up,away' is not valid for its argument 'states'"],
])('%j is refused', (args, reason) => {
  expect(() => commandForCeph(args, DESCRIPTIONS)).toThrow(`'${args.prefix}' is not supported on Ceph: ${reason};`)
})
