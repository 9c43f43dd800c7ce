// The rule that keeps Sepiola from deleting what it did not create: src/env/node/removal.ts alone removes and renames paths, and never a whole tree.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '..', '..')
const files = ['src', 'cluster', 'dashboard/server']
  .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`))
  .filter((file) => file.endsWith('.ts') && file !== 'src/env/node/removal.ts')

const CHANGING = '(rm|rmdir|unlink|rename|cp|copyFile|truncate)(Sync)?'
const FS = "'(node:)?fs(/promises)?'"

interface Use {
  readonly what: RegExp
  /** Code that it must find. */
  readonly samples: readonly string[]
}
const uses: Readonly<Record<string, Use>> = {
  'removes or renames': {
    what: new RegExp(String.raw`import \{[^}]*\b(${CHANGING}|promises)\b[^}]*\} from ${FS}`),
    samples: ["import {\n  openSync,\n  rmSync,\n} from 'node:fs'", "import { unlink as drop } from 'node:fs/promises'"],
  },
  'has all of node:fs': {
    what: new RegExp(String.raw`import (\* as )?\w+(, \{[^}]*\})? from ${FS}|(import|require|getBuiltinModule)\(${FS}\)`),
    samples: ["import fs from 'node:fs'", "import * as fs from 'fs/promises'", "await import('node:fs')"],
  },
  'removes a tree': {
    what: /\b(removeTree(Sync|AtEnd)?|sweepAfterEnd)\(|['"` ]rm['"]?,? '?-[rf]/,
    samples: ['await disk.removeTree(path)', "spawn('sh', ['-c', 'rm -rf x'])", "spawn('rm', '-rf')"],
  },
}
/** "file: use" -> why it is safe there. */
const exceptions: Readonly<Record<string, string>> = {
  'src/rbd/nbd/server.ts: removes or renames': 'it removes a socket that the user has named, after checking that nothing listens on it',
  'src/env/node/process/sweeper.ts: removes a tree': '`sweepAfterEnd` is exported for programs, and Sepiola does not call it',
  'src/cli/fs/transfer.ts: has all of node:fs': '`fs get` writes the paths that the user names, as cp does',
  'src/cli/migrate/mount.ts: has all of node:fs': '`migrate --mount` removes only the entries that its ledger records, one by one',
  'src/env/node/vfs.ts: has all of node:fs': "it redirects a program's own calls to CephFS",
  'cluster/startup/mixture-advice.ts: removes a tree': 'a message explains why that command leaves a hidden folder',
  'src/mgr/volumes/purge.ts: removes a tree': 'it purges removed subvolumes inside CephFS, and touches no local path',
  ...Object.fromEntries(
    ['src/env/types.ts', 'src/env/node/disk/disk.ts', 'src/env/sim/disk.ts', 'src/env/sim/storage.ts']
      .concat('cluster/faults/injected.ts', 'cluster/faults/killable.ts')
      .map((file) => [`${file}: removes a tree`, 'it declares, implements or forwards `Disk.removeTree`, which programs can call']),
  ),
}

const withoutComments = (source: string): string => source.replace(/^\s*(\/\/|\/?\*).*$/gm, '')
const found = files.flatMap((file) => {
  const code = withoutComments(readFileSync(join(root, file), 'utf8'))
  return Object.entries(uses).flatMap(([name, { what }]) => (what.test(code) ? [`${file}: ${name}`] : []))
})

test('each use is found', () => {
  for (const { what, samples } of Object.values(uses)) for (const sample of samples) expect(sample).toMatch(what)
})

test('paths are removed and renamed through src/env/node/removal.ts alone', () => {
  expect(found.filter((key) => !exceptions[key])).toEqual([])
})

test('every exception is still needed', () => {
  expect(Object.keys(exceptions).filter((key) => !found.includes(key))).toEqual([])
})
