// The operations on file locks: getFileLock and setFileLock.
import { LockType } from '../../../../proto/mod.ts'
import { lockOf } from '../clients/locks.ts'
import { MdsError } from '../metadata/errors.ts'
import type { Request } from './request.ts'

export function getFileLock(request: Request): void {
  const { core, msg, session } = request
  const { inode } = request.target(msg.ino, msg.path)
  const lock = lockOf(session, msg.lock)
  if (lock.type === LockType.unlock) throw new MdsError('EINVAL')
  request.reply({ lock: core.locks.test(inode, lock) })
}
export function setFileLock(request: Request): void {
  const { core, msg, session } = request
  const { inode } = request.target(msg.ino, msg.path)
  if (!inode.isFile && !inode.isDir) throw new MdsError('EINVAL')
  const lock = lockOf(session, msg.lock)
  if (lock.type === LockType.unlock && msg.lock?.waitId) {
    core.locks.cancel(session, inode, lock, msg.lock.waitId)
    request.reply({})
  } else core.locks.set(request, inode, lock, msg.lock?.wait ?? false)
}
