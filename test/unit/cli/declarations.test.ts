// Every command is one declaration, from which its parser, its help and its completion follow.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { tellTools } from '../../../src/cli/ceph/tell/usage.ts'
import { cephTool } from '../../../src/cli/ceph/tool.ts'
import { commandHelp } from '../../../src/cli/common/command-help.ts'
import { command, HIDDEN_SWITCH, inGroup, ownFlags, shownFlags } from '../../../src/cli/common/declaration.ts'
import { findAmongFlags, type Tool } from '../../../src/cli/common/tool.ts'
import { commandTable } from '../../../src/cli/completion/table.ts'
import { radosTool } from '../../../src/cli/rados/tool.ts'
import { loadAll, TOP_LEVEL } from '../../../src/cli/top-level.ts'
import { sessionOf } from '../../support/cli-session.ts'

describe('a declaration', () => {
  const copy = command({
    name: 'copy',
    summary: 'Copies.',
    arguments: { FROM: 'the source', '[TO]': 'the target' },
    flags: {
      size: { value: 'N', isRequired: true, help: 'the size' },
      force: { short: 'f', help: 'overwrite' },
      old: HIDDEN_SWITCH,
      ...inGroup('Tags', { tag: { value: 'T', isRepeatable: true, variable: 'TAG', help: 'a tag' } }),
    },
    async run({ args, flags, io }) {
      io.out(JSON.stringify([args, flags]))
      return 3
    },
  })

  test('parses a command line', async () => {
    let out = ''
    expect(await copy.run('a --size=1 -f --old --tag x --tag y'.split(' '), sessionOf({ out: (text) => void (out += text) }))).toBe(3)
    expect(JSON.parse(out)).toEqual([['a'], { size: '1', force: true, old: true, tag: ['x', 'y'] }])
  })
  test.each([
    ['--size 1', "missing argument; usage: sepiola copy FROM [TO] --size N [-f] [OPTIONS]; 'sepiola help copy' lists the options"],
    ['a b c --size 1', "unexpected argument 'c'"],
    ['a', '--size is required'],
    ['a --sise 1', "did you mean '--size'?"],
  ])('refuses %s', (line, message) => expect(copy.run(line.split(' '), sessionOf({}))).rejects.toThrow(message))
  test('yields its help and its completion', async () => {
    expect(commandHelp(copy)).toBe(`usage: sepiola copy FROM [TO] --size N [-f] [OPTIONS]

Copies.

  FROM         the source
  TO           the target
  --size N     the size
  -f, --force  overwrite

Tags:
  --tag T      a tag
               (default: $TAG)
`)
    expect((await commandTable(async () => [copy])).split('\n')).toContain('copy :--size --force --tag')
  })
})

const own = await loadAll()

test('each top-level name loads the command of that name', () => {
  expect(own.map(({ name }) => name)).toEqual(TOP_LEVEL.map(({ name }) => name))
})

test.each([...own, cephTool, ...Object.values(tellTools)])('the commands of "$name" are distinct, and describe what they take', (one) => {
  const commands = 'commands' in one ? one.commands : [one]
  const names = commands.flatMap(({ name, aliases = [] }) => [name, ...aliases])
  expect(names).toEqual([...new Set(names)])
  for (const each of commands) {
    expect(each.summary, each.name).toBeTruthy()
    const args = Object.entries(each.arguments ?? {})
    // An argument in lower case explains itself, and so does the repetition of another argument.
    for (const [word, help] of args)
      if (!/[a-z]/.test(word) && !args.some(([other]) => `${other}...` === word)) expect(help, `${each.name}: ${word}`).toBeTruthy()
    for (const [flag, { help }] of shownFlags(ownFlags(each))) expect(help, `${each.name}: --${flag}`).toBeTruthy()
    const shorts = Object.values({ ...each.sharedFlags, ...ownFlags(each) }).flatMap(({ short }) => short ?? [])
    expect(shorts, each.name).toEqual([...new Set(shorts)])
  }
})

test('no command has a parser or a usage text of its own', () => {
  const folder = join(import.meta.dirname, '../../../src/cli')
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'))
  const offenders = files.filter((file) => /\bparseArgs\(|usage: sepiola /.test(readFileSync(join(folder, file), 'utf8')))
  // The daemons' commands have Ceph's tables, and `test` only looks for the start of the other program's command line.
  expect(offenders.map((file) => file.replaceAll('\\', '/')).sort()).toEqual([
    'ceph/tell/daemons.ts',
    'common/command-help.ts',
    'common/declaration.ts',
    'common/tool.ts',
    'help.ts',
    'lifecycle/test.ts',
  ])
})

test.each(['rados', 'fs'])('an unknown flag in place of a command of %s points to the help', (name) => {
  const tool = own.find((one) => one.name === name) as Tool
  expect(() => findAmongFlags(tool, ['-z'])).toThrow(`'sepiola help ${name}' lists the options`)
})

test.each(radosTool.commands.map(({ name }) => name).filter((name) => name !== 'import'))('rados %s refuses --dry-run', async (name) => {
  await expect(radosTool.run([...name.split(' '), '--dry-run'], undefined as never)).rejects.toThrow('only with import')
})
