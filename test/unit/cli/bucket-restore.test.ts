// The arguments of `sepiola bucket restore`. test/browser/restore.release.test.ts runs it against a server.
import { expect, test } from 'vitest'
import { pastTimeOf } from '../../../src/cli/common/past-time.ts'
import { runCommandInside } from '../../support/run-command.ts'

const NOW = Date.UTC(2027, 0, 31, 12)

test.each([
  ['2027-01-31T09:30:00Z', NOW - 150 * 60_000],
  ['2027-01-31T09:30:00.007', NOW - 150 * 60_000 + 7],
  ['2027-01-31 09:30', NOW - 150 * 60_000],
  ['2027-01-31T13:00+01:00', NOW],
  ['2027-01-31T07:00:00-0500', NOW],
  ['2027-01-31', NOW - 12 * 3_600_000],
  ['10m ago', NOW - 600_000],
  ['1 hour ago', NOW - 3_600_000],
  ['2 weeks ago', NOW - 14 * 86_400_000],
])('%s is a time', (text, ms) => expect(pastTimeOf('at', text, NOW)).toBe(ms))

test.each([
  ...['yesterday', '10m', '1 month ago', '2026-02-30', '2026-01-01T25:00', '1700000000'].map(
    (at) => [['--at', at], `invalid value '${at}' for --at`] as const,
  ),
  [['--at', '2999-01-01'], 'is in the future'],
  [['--at', '1h ago', '--prefix', 'a/', '--object', 'b'], '--prefix cannot be used with --object'],
  [['--at', '1h ago', '--list', '--confirm', '1'], '--list cannot be used with --confirm'],
  [['--at', '1h ago', '--object', ''], '--object must not be empty'],
  [['--at', '1h ago', '--profile', 'work'], '--profile requires --endpoint'],
  [[], '--at is required'],
] as const)('%j is refused before any request', async (words, message) => {
  const result = await runCommandInside(['--dir', '/nonexistent/data', 'bucket', 'restore', '--bucket', 'b', ...words])
  expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining(message) })
})
