// The helpers that continue after an expected error.
import { runInNewContext } from 'node:vm'
import { expect, test } from 'vitest'
import { isMissingPath, jsonOrUndefined, logFailure, SepiolaError, unless, warningsLogger } from '../../../src/base/mod.ts'

test('an error is expected by its code, its name in any realm, or a test, and any other is rethrown', async () => {
  expect(await unless(Promise.reject(new SepiolaError('EIO', 'damaged')), 'EIO')).toBeUndefined()
  expect(await unless(Promise.reject(runInNewContext('new RangeError()')), 'RangeError')).toBeUndefined()
  expect(await unless(Promise.reject({ code: 'ENOTDIR' }), isMissingPath)).toBeUndefined()
  for (const error of [new SepiolaError('EACCES', 'denied'), undefined, null, 'ENOENT'])
    await expect(unless(Promise.reject(error), isMissingPath)).rejects.toBe(error)
})

test('only text that is not JSON gives undefined', () => {
  expect(['null', '{"a":1}', '{', ''].map(jsonOrUndefined)).toEqual([null, { a: 1 }, undefined, undefined])
})

test('an unexpected error is logged, and its repetitions neither flood the log nor hide another code', () => {
  const lines: object[] = []
  const log = warningsLogger((_, fields) => lines.push(fields))
  const handle = logFailure(log, 'cannot clean up', 'ENOENT')
  handle(new SepiolaError('ENOENT', 'gone'))
  for (let n = 0; n < 99; n++) handle(new SepiolaError('EIO', 'damaged'))
  handle(new SepiolaError('ENOSPC', 'full'))
  expect(lines).toEqual([{ err: 'SepiolaError: damaged' }, { err: 'SepiolaError: damaged', count: 10 }, { err: 'SepiolaError: full' }])
})
