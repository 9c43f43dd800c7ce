// A daemon's log on a disk that fills up.
import { expect, test } from 'vitest'
import { lossyDestination } from '../../../src/env/node/logger.ts'

test('lines that do not fit are dropped and counted, and the log continues with whole lines', () => {
  let text = ''
  let freeBytes = 8
  const log = lossyDestination((bytes) => {
    if (freeBytes === 0) throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' })
    const written = bytes.subarray(0, freeBytes)
    freeBytes -= written.length
    text += Buffer.from(written).toString()
    return written.length
  })
  for (const line of ['first\n', 'second\n', 'third\n']) log.write(line)
  freeBytes = 1000
  log.write('fourth\n')
  expect(text.split('\n')).toEqual(['first', 'se', expect.stringContaining('"lostLines":2'), 'fourth', ''])
})
