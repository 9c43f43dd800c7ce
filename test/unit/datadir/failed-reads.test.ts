// A file that cannot be read for the moment does not count as absent.
import fs, { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { readDiskRecords, recordReplacement, rememberDisk } from '../../../src/datadir/disk-records.ts'
import { ensureDirectoryId } from '../../../src/datadir/folder-ownership.ts'
import { lostOwner, own } from '../../../src/datadir/owner-process.ts'

let dir: string
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
})
afterEach(() => rmSync(dir, { recursive: true }))

function whileReadsFail<T>(prefix: string, code: string, action: () => T): T {
  const read = fs.readFileSync
  const spy = vi.spyOn(fs, 'readFileSync').mockImplementation((path, options) => {
    if (String(path).startsWith(prefix)) throw Object.assign(new Error(code), { code })
    return read(path, options)
  })
  syncBuiltinESMExports()
  try {
    return action()
  } finally {
    spy.mockRestore()
    syncBuiltinESMExports()
  }
}

test('a directory gets a new id only if its id is lost', () => {
  const ensure = (): void => ensureDirectoryId(dir, (path, text) => writeFileSync(path, text))
  const id = (): string => readFileSync(join(dir, 'directory.id'), 'utf8')
  ensure()
  const first = id()
  for (const code of ['EMFILE', 'EACCES']) expect(() => whileReadsFail(dir, code, ensure)).toThrow(code)
  expect(id()).toBe(first)
  whileReadsFail(dir, 'EIO', ensure)
  expect(id()).not.toBe(first)
})

test('records of disks that cannot be read are not overwritten', () => {
  rememberDisk(dir, dir)
  whileReadsFail(dir, 'EMFILE', () => {
    expect(() => rememberDisk(dir, tmpdir())).toThrow('EMFILE')
    expect(() => recordReplacement(dir, 0, undefined)).toThrow('EMFILE')
    expect(readDiskRecords(dir).disks).toEqual([])
  })
  expect(readDiskRecords(dir).disks).toMatchObject([{ path: dir }])
})

test('the owner of a temporary cluster does not count as exited when its state cannot be read', () => {
  fs.mkdirSync(join(dir, 'run'))
  own(dir, true)
  expect(whileReadsFail('/proc/', 'ENFILE', () => lostOwner(dir))).toBeUndefined()
})
