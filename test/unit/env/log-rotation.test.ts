// Rotation of a log that a process keeps open for appending.
import {
  closeSync,
  fstatSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { lastError } from '../../../src/datadir/exit-cause.ts'
import { emptyIfDeleted, rotateLog, trimStoreLog } from '../../../src/env/node/log-rotation.ts'

let dir: string
let path: string
let fd: number
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'sepiola-logs-'))
  path = join(dir, 'osd.0.log')
  fd = openSync(path, 'a')
})
afterEach(() => {
  closeSync(fd)
  rmSync(dir, { recursive: true })
})
const contents = (): Record<string, string> =>
  Object.fromEntries(readdirSync(dir).map((name) => [name, readFileSync(join(dir, name), 'utf8')]))

test.each([0, 1, 3])('with %i old files, the newest lines are kept without a gap, and no file exceeds the limit', (keptFiles) => {
  let all = ''
  for (let n = 0; n < 60; n++) {
    const line = `${'x'.repeat((n * 7) % 30)} ${n}\n`
    rotateLog(path, { maxBytes: 100, keptFiles }, line.length)
    writeSync(fd, line)
    all += line
    const files = Object.values(contents())
    expect(Math.max(...files.map(({ length }) => length))).toBeLessThanOrEqual(100)
    expect(all.endsWith(files.reverse().join(''))).toBe(true)
  }
  expect(readdirSync(dir)).toHaveLength(keptFiles + 1)
})

test('an oversized log keeps its last whole lines, and a lower count removes the surplus files', () => {
  for (const name of ['osd.0.log.old1', 'osd.0.log.old7', 'osd.0.log.1', 'osd.01.log.old1']) writeFileSync(join(dir, name), name)
  writeSync(fd, 'first line\nsecond\nthird\n')
  expect(rotateLog(path, { maxBytes: 16, keptFiles: 2 })).toBe(true)
  expect(contents()).toEqual({
    'osd.0.log': '',
    'osd.0.log.old1': 'second\nthird\n',
    'osd.0.log.old2': 'osd.0.log.old1',
    'osd.0.log.1': 'osd.0.log.1',
    'osd.01.log.old1': 'osd.01.log.old1',
  })
})

test("a link's target is never changed, and the log is bounded even if it cannot be copied", () => {
  writeFileSync(join(dir, 'mine'), 'my text\n')
  for (const name of ['linked.log', 'osd.0.log.old1']) symlinkSync(join(dir, 'mine'), join(dir, name))
  writeSync(fd, 'a line\n')
  expect([join(dir, 'linked.log'), path].map((one) => rotateLog(one, { maxBytes: 1, keptFiles: 2 }))).toEqual([false, true])
  expect(contents()).toMatchObject({ mine: 'my text\n', 'osd.0.log': '' })
})

test('the cause of an exit is found after the log has been rotated', () => {
  writeSync(fd, '{"level":50,"err":"the disk failed"}\n')
  expect(lastError(path, 5000)?.text).toBe('the disk failed')
})

test("a deleted log and LevelDB's own log do not keep growing", () => {
  writeSync(fd, 'a line\n')
  emptyIfDeleted(fd)
  expect(fstatSync(fd).size).toBe(7)
  rmSync(path)
  emptyIfDeleted(fd)
  expect(fstatSync(fd).size).toBe(0)
  for (const [bytes, left] of [
    [1000, 1000],
    [3 << 20, 0],
  ] as const) {
    writeFileSync(join(dir, 'LOG'), Buffer.alloc(bytes, 'x'))
    trimStoreLog(dir)
    expect(readFileSync(join(dir, 'LOG'))).toHaveLength(left)
  }
})
