// Manager capabilities: the commands that each grants, and the strings that are refused.
import { expect, test } from 'vitest'
import { type MgrAccess, MgrCaps, reviewMgrCaps } from '../../../src/base/caps/mgr.ts'

const task = (pool: string, namespace = ''): MgrAccess => ({
  prefix: 'rbd task add remove',
  permission: 'w',
  module: 'rbd_support',
  scope: { pool, namespace },
})
const requests: Readonly<Record<string, MgrAccess>> = {
  dump: { prefix: 'pg dump', permission: 'r' },
  scrub: { prefix: 'osd scrub', permission: 'rw', args: { who: '1' } },
  create: { prefix: 'fs subvolume create', permission: 'rw', module: 'volumes', args: { vol_name: 'a' } },
  tasks: { prefix: 'rbd task list', permission: 'r', module: 'rbd_support', scope: 'any' },
  a: task('a'),
  an: task('a', 'n'),
  b: task('b'),
}
const EVERYTHING = Object.keys(requests).join(' ')

test.each([
  ['', ''],
  ['allow *', EVERYTHING],
  ['allow r, allow w', EVERYTHING],
  ['profile read-write', EVERYTHING],
  ['allow r', 'dump tasks'],
  ['profile read-only', 'dump tasks'],
  ['allow x', ''],
  ['allow profile osd, profile crash', ''],
  ['allow service pg r', 'dump'],
  ['allow service py rw', 'create tasks a an b'],
  ['allow module volumes rw', 'create'],
  ['allow module volumes r', ''],
  ['allow module volumes with vol_name=a rw', 'create'],
  ['allow module volumes with vol_name=b rw', ''],
  ['allow command "osd scrub"', 'scrub'],
  ['allow command "osd scrub" with who regex "[2-9]"', ''],
  ['profile rbd', 'tasks a an b'],
  ['profile rbd-read-only', 'tasks'],
  ['profile rbd pool=a', 'tasks a an'],
  ['profile rbd pool=a namespace=n, profile rbd pool prefix b', 'tasks an b'],
  ['profile rbd pool=a network 10.0.0.0/8', 'tasks a an'],
  ['allow * network 11.0.0.0/8', ''],
])("'%s' allows: %s", (text, allowed) => {
  expect(reviewMgrCaps(text).problem).toBeUndefined()
  const caps = new MgrCaps(text)
  const names = Object.entries(requests).flatMap(([name, request]) => (caps.allows({ ...request, host: '10.0.0.1' }) ? [name] : []))
  expect(names.join(' ')).toBe(allowed)
})

test.each([
  'allow',
  'allow rq',
  'allow module a',
  'allow module a with rw',
  'allow command a rw',
  'allow r fsname=a',
  'profile nobody',
  'profile rbd image=a',
  'profile read-write pool=a',
])("'%s' is refused and grants nothing", (text) => {
  expect(reviewMgrCaps(text).problem).toMatch(/^mgr capability parse failed/)
  expect(Object.values(requests).filter((request) => new MgrCaps(text).allows(request))).toEqual([])
})
