// The stored form of sessions: their identities, their completed requests and their last flushes.
import { pb } from '../../../../proto/mod.ts'
import { seal, TABLES, unseal } from '../format/records.ts'
import type { Txn } from '../metadata/txn.ts'
import { completedKey, flushedKey, Session, sessionRecordKey } from './session.ts'

export function putSession(txn: Txn, { id, peer, nonce, radosAddr, metadata, process, ceph }: Session, nextId: number): void {
  const record = { clientId: id, peer, nonce, radosAddr, metadata, process, ...ceph }
  txn.put(TABLES.sessions, sessionRecordKey(id), seal(pb.MdsSessionRecord, record))
  txn.put(TABLES.sessions, 'next', seal(pb.MdsCounter, { value: nextId }))
}

export function removeSession(txn: Txn, { id, completed, ceph }: Session): void {
  txn.put(TABLES.sessions, sessionRecordKey(id), undefined)
  if (ceph) txn.put(TABLES.sessions, flushedKey(id), undefined)
  for (const tid of completed.keys()) txn.put(TABLES.sessions, completedKey(id, tid), undefined)
}

/** Returns the stored sessions, which wait for their clients to reconnect. @throws CorruptRecord. */
export function readSessions(records: Iterable<readonly [string, Uint8Array]>): { sessions: Session[]; nextId: number } {
  const sessions = new Map<number, Session>()
  let nextId = 1
  for (const [key, value] of records) {
    if (key === 'next') nextId = unseal(pb.MdsCounter, value, TABLES.sessions, key).value
    if (!key.startsWith('s')) continue
    const {
      clientId: id,
      peer,
      nonce,
      radosAddr,
      metadata,
      process,
      globalId,
      features,
    } = unseal(pb.MdsSessionRecord, value, TABLES.sessions, key)
    const ceph = globalId === 0 ? undefined : { globalId, features }
    const session = new Session({ id, peer, nonce, radosAddr, metadata: { ...metadata }, process, ceph })
    session.state = 'reconnecting'
    sessions.set(id, session)
  }
  for (const [key, value] of records) {
    const [, id = '', tid] = /^[cf]([0-9a-f]{13})(?:\.([0-9a-f]{14}))?$/.exec(key) ?? []
    const session = sessions.get(Number.parseInt(id, 16))
    if (!session) continue
    if (tid === undefined) session.flushedBefore = unseal(pb.MdsCounter, value, TABLES.sessions, key).value
    else {
      const { result, ino, created, snapid } = unseal(pb.MdsCompleted, value, TABLES.sessions, key)
      session.completed.set(Number.parseInt(tid, 16), { result, ino, created, snapid })
    }
  }
  return { sessions: [...sessions.values()], nextId }
}
