// Causes survive the way from a daemon to the code that decides, whatever the wording. Only an earlier release's records are read as text.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { newNotice, readNotice, writeNotice } from '../../../cluster/daemons/server-notice.ts'
import { describeMissing, endedAfterStart, failedToStart } from '../../../cluster/startup/missing-daemons.ts'
import { type Cause, causedBy, causesOf, type Outage, OWN_DATA, refusedFor } from '../../../src/base/causes.ts'
import { negativeErrno, SepiolaError } from '../../../src/base/mod.ts'
import { deadState } from '../../../src/datadir/daemon-state.ts'
import { exitOf } from '../../../src/datadir/exit-cause.ts'
import { paths } from '../../../src/datadir/layout.ts'
import { cephCode, withCephCode } from '../../../src/mon/requests/ceph-codes.ts'

const dir = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
const folder = paths.data(dir, 'mon.b')
afterAll(() => rmSync(dir, { recursive: true }))

/** Returns the state of a monitor whose log ends with these fields. */
function exitedWith(fields: object) {
  const log = paths.log(dir, 'mon.b')
  mkdirSync(dirname(log), { recursive: true })
  writeFileSync(log, `${JSON.stringify({ level: 50, ...fields })}\n`)
  return deadState('mon.b', exitOf(dir, 'mon.b', true))
}
const adviceFor = (fields: object): string[] =>
  describeMissing({ dir, isInline: false }, endedAfterStart(exitedWith(fields)), 'all')
    .split('\n')
    .slice(1)

test.each<[string, Cause['kind'][]]>([
  ['mon.b has been removed from the cluster; its store can no longer be used', ['monitor-removed']],
  ['a and b belong to different stores; these files do not belong together', ['mixed-files']],
  ["the store in FOLDER is missing; run 'sepiola objectstore fsck FOLDER --repair'", ['repair-advised', 'own-data']],
  ['FOLDER/store.db: disk I/O error (injected)', ['injected', 'own-data']],
  ['cannot use FOLDER: EACCES', ['own-data', 'folder-denied']],
  ['cannot listen on 127.0.0.1:6789: listen EADDRINUSE', ['port-in-use']],
  ['port 9000 on 127.0.0.1 is in use', ['port-in-use']],
])('the exit record "%s" of an earlier release has the same effect as its causes in other words', (text, kinds) => {
  const earlier = { err: text.replaceAll('FOLDER', folder) }
  const causes = kinds.map((kind) => ({ kind }))
  expect(causesOf(exitedWith(earlier))).toEqual(causes)
  expect(causesOf(exitedWith({ ...earlier, causes: [] }))).toEqual([])
  expect(adviceFor({ err: 'other words', causes })).toEqual(adviceFor(earlier))
})

test.each([
  ['EIO', true],
  ['EFBIG', false],
  ['ENOSPC', false],
  ['EROFS', false],
  ['EACCES', false],
  ['ENOTDIR', false],
] as const)('a store that fails with %s gets the same advice during and after the start (a repair: %s)', (code, isDamaged) => {
  const cause = new SepiolaError(code, 'cannot write')
  const wrapped = causedBy(new SepiolaError('EIO', 'the store failed', { cause }), OWN_DATA)
  const ofEarlierRelease = causedBy(new SepiolaError('EIO', 'cannot write'), OWN_DATA, { kind: 'exit-code', code })
  for (const error of [causedBy(new SepiolaError(code, 'cannot write'), OWN_DATA), wrapped, ofEarlierRelease])
    expect(failedToStart('mon.b', error).isDamaged).toBe(isDamaged)
  expect(adviceFor({ err: wrapped.message, causes: causesOf(wrapped) })[0]?.includes('fix the cause')).toBe(!isDamaged)
})

test('causes pass through the errors that wrap them, and change neither what is printed nor what is compared', () => {
  const inner = causedBy(new SepiolaError('EIO', 'inner'), { kind: 'injected' })
  expect(causesOf(new Error('outer', { cause: inner }))).toEqual([{ kind: 'injected' }])
  expect(Reflect.ownKeys(exitedWith({ causes: [{ kind: 'injected' }] }))).toEqual(['name', 'pid', 'state', 'ended'])
})

test('a notice that is too long loses its last outages, and stays readable', () => {
  const notice = newNotice()
  const outages = [0, 1, 2].map((n): Outage => ({ kind: 'daemon-failed', daemon: `osd.${n}`, ended: 'é'.repeat(3000), causes: [] }))
  writeNotice(notice, outages)
  expect(readNotice(notice)).toEqual(outages.slice(0, 2))
})

test("a client of Ceph receives Ceph's code from a leader of either release", () => {
  const reply = { rc: negativeErrno('EINVAL'), outs: 'other words', out: '' }
  const current = withCephCode('mon ok-to-rm', causedBy(reply, ...causesOf(refusedFor('last-monitor', new Error()))))
  expect(cephCode('mon ok-to-rm', current.rc, current.outs)).toBe(negativeErrno('EBUSY'))
  expect(cephCode('mon ok-to-rm', reply.rc, 'cannot remove mon.a: it is the last monitor')).toBe(negativeErrno('EBUSY'))
  expect(cephCode('mon ok-to-rm', reply.rc, reply.outs)).toBe(reply.rc)
})
