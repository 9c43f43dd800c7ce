// A revoke and the answers of one of Ceph's clients, in every order in which they can cross further grants.
import { expect, test } from 'vitest'
import { Cap } from '../../../../proto/mod.ts'
import { FILE, SHARED } from '../../../../src/mds/core/clients/cap-rules.ts'
import { Caps } from '../../../../src/mds/core/clients/caps.ts'
import type { Session } from '../../../../src/mds/core/clients/session.ts'
import { BLANK_INODE, S_IFREG } from '../../../../src/mds/core/format/records.ts'
import { Inode } from '../../../../src/mds/core/metadata/inode.ts'

const FLUSHING = SHARED | Cap.fileCache | Cap.fileBuffer

function revokedWriter() {
  const session = { id: 1, ceph: {}, caps: new Map() } as Session
  const host = { monoMs: 1, isActive: true, session: () => session, ticket: () => 9 }
  const caps = new Caps({ ...host, sendCap() {}, prepareWriter() {}, wake() {}, changed() {} }, 1)
  const inode = new Inode({ ...BLANK_INODE, ino: 5, mode: S_IFREG })
  const cap = caps.issue(inode, session, FILE)
  const isFree = (): boolean => caps.demand(inode, FILE, 2, 1)
  expect(isFree()).toBe(false)
  return { caps, cap, isFree }
}

test.each([0, 1].flatMap((before) => [0, 1, 2].map((between) => [before, between])))(
  'a revoke ends with the second answer, after %d grants before the first answer and %d grants between the two',
  (before, between) => {
    const { caps, cap, isFree } = revokedWriter()
    const { seq } = cap
    for (let i = 0; i < before; i++) caps.resend(cap)
    caps.kept(cap, seq, FLUSHING)
    for (let i = 0; i < between; i++) caps.resend(cap)
    expect(isFree()).toBe(false)
    caps.kept(cap, seq, SHARED)
    expect([isFree(), caps.revoking.size]).toEqual([true, 0])
  },
)

test('an update from before the grant does not end its revoke', () => {
  const { caps, cap, isFree } = revokedWriter()
  caps.kept(cap, 0, SHARED)
  expect(isFree()).toBe(false)
})
