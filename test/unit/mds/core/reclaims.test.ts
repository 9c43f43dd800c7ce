// The session of an NFS server whose process has exited: how long it lasts, and what its successor's reclaim finds.
import { expect, test } from 'vitest'
import { SessionOp } from '../../../../proto/mod.ts'
import { Liveness, type LivenessHost } from '../../../../src/mds/core/clients/liveness.ts'
import { Reclaims } from '../../../../src/mds/core/clients/reclaims.ts'
import { Session } from '../../../../src/mds/core/clients/session.ts'

const cephSession = (id: number, metadata: Record<string, string>, peer = 'client.nfs'): Session =>
  new Session({ id, peer, nonce: id, radosAddr: `127.0.0.1:0/${id}`, metadata, process: `${id}`, ceph: { globalId: id, features: 0 } })

/** Runs one tick after the exit of the server's process. */
function afterExit({ timeoutMs = 300_000, hasLocks = false, isInTheWay = false }) {
  const dead = Object.assign(cephSession(1, { uuid: 'server' }), { timeoutMs })
  const replies: unknown[] = []
  const sessions = {
    all: new Set([dead]),
    isBlockingOthers: () => isInTheWay,
    send: (_: Session, body: unknown) => void replies.push(body),
    evictDead(session: Session) {
      sessions.all.delete(session)
      reclaims.ended(session)
    },
  }
  const reclaims = new Reclaims({ sessions })
  const jobs = { start: (_job: unknown, _gate: number, done: (isGone: number) => void) => done(1) }
  new Liveness({ jobs, sessions, locks: { holdsAny: () => hasLocks } } as unknown as LivenessHost).tick()
  return { dead, sessions, reclaims, replies }
}

test.each([
  [{}, true],
  [{ hasLocks: true, isInTheWay: true }, true],
  [{ isInTheWay: true }, false],
  [{ timeoutMs: 0, hasLocks: true }, false],
])('with %j, the session outlives its process: %s', (situation, isKept) => {
  const { dead, sessions } = afterExit(situation)
  expect(sessions.all.has(dead)).toBe(isKept)
})

test('only a reclaim with the same key ends the session, and learns its address', () => {
  const { dead, sessions, reclaims, replies } = afterExit({})
  reclaims.start(cephSession(2, {}, 'client.other'), 'server')
  expect(sessions.all.has(dead)).toBe(true)
  reclaims.start(cephSession(3, {}), 'server')
  expect(sessions.all.has(dead)).toBe(false)
  expect(replies).toEqual([
    { op: SessionOp.reclaimed, error: 'EPERM' },
    { op: SessionOp.reclaimed, radosAddr: dead.radosAddr },
  ])
})
