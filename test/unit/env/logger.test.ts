import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Logger } from '../../../src/base/mod.ts'
import { createJsonLogger } from '../../../src/env/node/mod.ts'

function linesOf(level: string, write: (log: Logger) => void): unknown[] {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-log-'))
  try {
    write(createJsonLogger({ level, file: join(dir, 'log') }))
    return (readFileSync(join(dir, 'log'), 'utf8').match(/.+/g) ?? []).map((line) => JSON.parse(line))
  } finally {
    rmSync(dir, { recursive: true })
  }
}

test('an entry is a line of JSON with its level, its time and the fields of all parents', () => {
  expect(linesOf('info', (log) => log.child({ daemon: 'osd.0' }).child({ pg: '1.0' }).warn({ n: 1 }, 'two\nlines'))).toEqual([
    { level: 40, time: expect.stringMatching(/^\d{4}-.*Z$/), daemon: 'osd.0', pg: '1.0', n: 1, msg: 'two\nlines' },
  ])
})

test.each([
  ['debug', 4],
  ['warn', 2],
  ['silent', 0],
  ['unheard of', 3],
])('the level %s lets %i of four through', (level, count) => {
  const all = (log: Logger): void => {
    for (const name of ['debug', 'info', 'warn', 'error'] as const) log[name]({}, name)
  }
  expect(linesOf(level, all)).toHaveLength(count)
})

test('errors, large numbers and fields that refer to themselves are logged, and throw nothing', () => {
  const circle: Record<string, unknown> = {}
  circle['self'] = circle
  const lines = linesOf('info', (log) => {
    log.info({ err: new RangeError('far'), small: 1n, large: 2n ** 64n }, 'odd')
    log.info(circle, 'round')
  })
  expect(lines).toMatchObject([
    { err: { type: 'RangeError', message: 'far', stack: expect.stringContaining('far') }, small: 1, large: '18446744073709551616' },
    { msg: 'round', unlogged: expect.stringContaining('circular') },
  ])
})
