// Failures that come from the machine are never reported as damage, and free space is counted in the file system's own unit.
import { statfsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { expect, test } from 'vitest'
import { MixedFiles } from '../../../src/env/mod.ts'
import { spaceOf } from '../../../src/env/node/disk/space.ts'
import { kvError } from '../../../src/env/node/leveldb/errors.ts'

const levelError = (message: string, code = 'LEVEL_IO_ERROR'): Error =>
  new Error('Database failed to open', { cause: Object.assign(new Error(message), { code }) })

test.each([
  ['000005.ldb: Input/output error', 'EIO', ''],
  ['000005.ldb: I/O error', 'EIO', ''],
  ['000005.ldb: Structure needs cleaning', 'EIO', ''],
  ['000005.ldb: Invalid argument', 'EIO', ''],
  ['MANIFEST-000004: No such file or directory', 'EIO', ''],
  ['000005.ldb: Permission denied', 'EACCES', 'owner'],
  ['LOCK: Operation not permitted', 'EPERM', 'lsattr'],
  ['LOCK: Read-only file system', 'EROFS', 'Mount it for writing'],
  ['000005.ldb: No such device', 'EOPNOTSUPP', 'cache.files=auto-full'],
  ['.: Invalid argument', 'EOPNOTSUPP', 'another file system'],
  ['000006.log: Too many open files', 'ENOMEM', 'ulimit -n'],
  ['000006.log: Transport endpoint is not connected', 'ENOTCONN', 'Mount it again'],
  ['000006.log: Disk quota exceeded', 'ENOSPC', ''],
  ['000006.log: Required key not available', 'EOPNOTSUPP', ''],
])('LevelDB\'s "%s" has the code %s, whatever the name of the folder', (text, code, remedy) => {
  for (const folder of ['/no-such-folder', '/no-such-folder: Permission denied', '/no-such-folder: Input/output error'])
    expect(kvError('opening', levelError(`IO error: ${folder}/${text}`))).toMatchObject({ code, message: expect.stringContaining(remedy) })
})

test('a lock that is held, a file system without locks, corruption and a mixture are told apart', () => {
  const locking = (text: string) => kvError('opening', levelError(`IO error: lock /db/LOCK: ${text}`, 'LEVEL_LOCKED'))
  expect(['Resource temporarily unavailable', 'already held by process'].map((text) => locking(text).code)).toEqual(['EBUSY', 'EBUSY'])
  expect(locking('No locks available')).toMatchObject({ code: 'EOPNOTSUPP', message: expect.stringContaining('does not support locks') })
  expect(kvError('reading', levelError('Corruption: bad block', 'LEVEL_CORRUPTION')).code).toBe('EIO')
  const mixture = new MixedFiles('mixed')
  expect(kvError('opening', mixture)).toBe(mixture)
})

const FUSE = 0x65735546
const ZFS = 0x2fc12fc1
test.each([
  ['virtiofs', { type: FUSE, bsize: 1 << 20, frsize: 4096 }, undefined, 4096],
  ['virtiofs without frsize', { type: FUSE, bsize: 1 << 20 }, 4096, 4096],
  ['virtiofs without frsize and the stat program', { type: FUSE, bsize: 1 << 20 }, undefined, 4096],
  ['FUSE with large blocks, without frsize', { type: FUSE, bsize: 1 << 17 }, 1 << 17, 1 << 17],
  ['ZFS without frsize and the stat program', { type: ZFS, bsize: 1 << 17 }, undefined, 1 << 17],
])('the space of %s is counted in its own unit', (_name, reported, asked, unit) => {
  const found = { ...statfsSync(tmpdir()), frsize: undefined as never, blocks: 10, bavail: 3, ...reported }
  expect(spaceOf(tmpdir(), found, 'linux', () => asked)).toEqual({ totalBytes: 10 * unit, freeBytes: 3 * unit })
})

test.runIf(process.platform === 'linux')('without frsize, the unit comes from the system', () => {
  const real = statfsSync(tmpdir())
  expect(spaceOf(tmpdir(), { ...real, frsize: undefined as never, bsize: 1 << 30 })).toEqual(spaceOf(tmpdir(), real))
})
