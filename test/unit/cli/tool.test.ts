// Mistyped commands get suggestions, and the help shows the command that is asked for.

import { describe, expect, test } from 'vitest'
import { SepiolaError } from '../../../src/base/errors.ts'
import { nearestNames } from '../../../src/base/text/suggestions.ts'
import { cephTool } from '../../../src/cli/ceph/tool.ts'
import { unknownTopLevelCommand } from '../../../src/cli/ceph/unknown-command.ts'
import { toolHelp } from '../../../src/cli/common/command-help.ts'
import { UsageError } from '../../../src/cli/common/io.ts'
import { findCommand, type Tool, unknownCommand } from '../../../src/cli/common/tool.ts'
import { helpFor } from '../../../src/cli/help.ts'
import { radosTool } from '../../../src/cli/rados/tool.ts'
import { rbdTool } from '../../../src/cli/rbd/tool.ts'
import { radosgwAdminTool, rgwTool } from '../../../src/cli/rgw/tool.ts'
import { OWN_NAMES } from '../../../src/cli/top-level.ts'

const words = (line: string): string[] => line.split(' ').filter(Boolean)

describe('the nearest command', () => {
  const names = ['osd pool create', 'osd pool ls', 'osd pool rm', 'osd tree', 'status', 'health', 'osd blocklist ls', 'pg dump', 'mon dump']
  test.each([
    ['osd pol create x 8', ['osd pool create']],
    ['osd poll ls', ['osd pool ls']],
    ['osd pool remove x', ['osd pool rm']],
    ['pool create x', ['osd pool create']],
    ['ods tree', ['osd tree']],
    ['statsu', ['status']],
    ['helth detail', ['health']],
    ['osd blacklist ls', ['osd blocklist ls']],
    ['frobnicate', []],
    ['osd frobnicate', []],
    ['', []],
    ['x'.repeat(100_000), []],
  ])('%s', (typed, expected) => expect(nearestNames(words(typed), names)).toEqual(expected))
})

describe('one line, and no list, for what is no command', () => {
  test.each<[tool: Tool, typed: string, said: RegExp]>([
    [rbdTool, 'snp create a@s', /^unknown command 'rbd snp create'; did you mean 'rbd snap create'\?$/],
    [rbdTool, 'snap', /^'rbd snap' requires a subcommand: create, ls, /],
    [rbdTool, '', /^missing command; 'sepiola help rbd' lists the commands$/],
    [radosTool, 'sat x', /'rados sat'; did you mean 'rados stat'/],
    [rgwTool, 'user crate --uid a', /did you mean 'user create'/],
    [rgwTool, 'bucket stat --bucket a', /did you mean 'bucket stats'/],
    [radosgwAdminTool, 'usr list', /did you mean 'radosgw-admin user (ls|list)'/],
    [cephTool, 'osd pol create x', /^unknown command 'osd pol create'; did you mean 'osd pool create'\?$/],
    [cephTool, 'osd frobnicate now', /^unknown command 'osd frobnicate'; 'sepiola help osd' lists the commands$/],
  ])('mistake %#', (tool, typed, said) => {
    const error = unknownCommand(tool, words(typed))
    expect(error).toBeInstanceOf(UsageError)
    expect(error.message).toMatch(said)
    expect(error.message).not.toContain('\n')
  })
  test('the programs themselves are near, too', () => {
    expect(unknownTopLevelCommand(['radso', '-p', 'x', 'ls'], OWN_NAMES).message).toContain("'rados'")
    expect(unknownTopLevelCommand(['clutser', 'ls'], OWN_NAMES).message).toContain("'cluster'")
  })
  test('what only Ceph has leads to what does the same', () => {
    const tool: Tool = { name: 'rbd', commands: [{ name: 'serve', summary: '' }], instead: { map: "'rbd serve' does that" } }
    const error = unknownCommand(tool, ['map', 'a'])
    expect([error, (error as SepiolaError).code, error.message]).toEqual([
      expect.any(SepiolaError),
      'EOPNOTSUPP',
      "'rbd map': 'rbd serve' does that",
    ])
    expect(toolHelp(tool, ['map'])).toBe("rbd map: 'rbd serve' does that\n")
  })
})

test('a command has other names', () => {
  expect(findCommand(rbdTool, words('snap add a@s'))).toMatchObject({ command: { name: 'snap create' }, args: ['a@s'] })
  expect(findCommand(rbdTool, words('list pool'))).toMatchObject({ command: { name: 'ls' }, args: ['pool'] })
  expect(findCommand(rbdTool, words('constructor'))).toBeUndefined()
})

test('help shows one command, with a word on each of its arguments', async () => {
  expect(await helpFor(words('rados stat'))).toBe(
    'usage: sepiola rados -p POOL stat OBJ...\n\nShows the size and modification time of objects.\n\n  OBJ  the object name\n',
  )
  expect(await helpFor(words('osd pool create x --size'))).toMatch(/^usage: sepiola osd pool create POOL \[PG_NUM\]/)
  expect(await helpFor(words('health webhook'))).toMatch(/\n {2}health webhook set .*\n {2}health webhook show/s)
  expect(await helpFor(words('health detail'))).toMatch(/^usage: sepiola health /)
  expect(await helpFor(words('osd pool'))).toMatch(/\n {2}osd pool create POOL/)
})
