// The built program's arguments and standard output, where they are not ordinary text and files.
import { spawnSync } from 'node:child_process'
import { closeSync, existsSync, openSync } from 'node:fs'
import { expect, test } from 'vitest'
import { program } from '../support/program.ts'

// Other systems do not show a process the bytes of its arguments.
test.skipIf(process.platform !== 'linux')('a name of other bytes than UTF-8 is refused, except by rados', () => {
  const run = (octal: string) =>
    spawnSync('sh', ['-c', 'exec "$0" "$1" help "$(printf "$2")"', process.execPath, program, octal], { encoding: 'utf8' })
  const refused = run('r\\351')
  expect([refused.status, refused.stderr]).toEqual([2, "an argument is not valid UTF-8; only 'sepiola rados' accepts such names\n"])
  // `rados` takes them, and prints them as they came.
  const taken = spawnSync('sh', ['-c', 'exec "$0" "$1" rados "$(printf "$2")" ""', process.execPath, program, 'r\\351'])
  expect(taken.stderr.toString('latin1')).toContain('r\xe9')
  // The replacement character itself is a character like any other.
  expect(run('r\\357\\277\\275').stderr).not.toMatch(/UTF-8/)
})

test.runIf(existsSync('/dev/full'))('an answer that cannot be written is a failure with its reason', () => {
  const full = openSync('/dev/full', 'w')
  const { status, stderr } = spawnSync(process.execPath, [program, '--help'], {
    stdio: ['ignore', full, 'pipe'],
    encoding: 'utf8',
  })
  closeSync(full)
  expect(stderr).toContain('sepiola: cannot write to standard output: ENOSPC')
  expect(status).toBe(1)
})
