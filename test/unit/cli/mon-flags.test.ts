// A monitor command refuses every flag that it would ignore.
import { expect, test } from 'vitest'
import { checkFlags } from '../../../src/cli/ceph/known-flags.ts'
import { runMonCommand } from '../../../src/cli/ceph/mon-command.ts'
import type { Globals } from '../../../src/cli/common/globals.ts'
import type { CliIo } from '../../../src/cli/common/io.ts'
import { monCommands } from '../../../src/mon/mod.ts'

const run = (line: string): Promise<number> =>
  runMonCommand(line.split(' '), { format: 'plain' } as Globals, {} as CliIo, () => Promise.reject(new Error('it has connected')))

test('every command accepts its own arguments by name, and no other', () => {
  for (const { prefix, args } of monCommands) {
    const own = { prefix, ...Object.fromEntries(args.map((name) => [name.replace(/[?*]$/, ''), 'x'])) }
    checkFlags(own)
    expect(() => checkFlags({ ...own, dry_run: true })).toThrow(`unknown option '--dry-run' for '${prefix}'`)
  }
})

test.each([
  ['osd pool rm a a --yes-i-really-really-mean-it --dry-run', 'add --help to see its arguments'],
  ['osd pool create a --pgnum=8', "did you mean '--pg-num'?"],
  ['osd pool ls --id=backup', '--id must come before the command'],
  ['osd pool create a --bulk --pg-num 8 --yes-i-really-mean-it', 'it has connected'],
  ['osd reweight-by-utilization --no-increasing', 'it has connected'],
  ['pg dump_stuck --threshold=5', 'it has connected'],
])('%s: %s', async (line, message) => {
  await expect(run(line)).rejects.toThrow(message)
})
