// The rule that keeps Sepiola portable: what differs between systems and runtimes is asked for in src/env/node alone.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '..', '..')
/** The page and the laboratory run in a browser. */
const files = ['src', 'cluster', 'dashboard/server', 'dashboard/contract']
  .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`))
  .filter((file) => file.endsWith('.ts') && !file.startsWith('src/env/node/'))

interface Use {
  readonly what: RegExp
  readonly instead: string
  /** A line that it must find. */
  readonly sample: string
}
const uses: Readonly<Record<string, Use>> = {
  'the kind of system': {
    what: /\bprocess\.(platform|arch|versions|execPath|execArgv)\b|import \{[^}]*\b(platform|type|EOL|constants)\b[^}]*\} from 'node:os'|from 'node:process'|\b(Bun|Deno)\.\w/,
    instead: 'a function there that knows the difference',
    sample: "if (process.platform === 'win32')",
  },
  'sending signals': { what: /\bprocess\.kill\b/, instead: 'sendSignal or isRunning', sample: 'process.kill(pid, 0)' },
  'receiving signals': {
    what: /\bprocess\s*\.(on|once|addListener|prependListener)\(\s*(?!'(exit|beforeExit|uncaughtException|unhandledRejection|warning|message|disconnect)')/,
    instead: 'receiveSignals or onInterrupt',
    sample: 'process.once(signal, stop)',
  },
  'other programs': {
    what: /(from |import\(|require\()'(node:)?child_process'/,
    instead: 'runCommand or startInBackground',
    sample: "import { spawn } from 'node:child_process'",
  },
  'paths of the system': {
    what: /['"`]\/(proc|sys|dev|bin|usr|tmp|var|etc)[/'"`]/,
    instead: 'tmpdir(), or a function there',
    sample: "readFileSync('/proc/self/stat')",
  },
  'users and groups': {
    what: /\bprocess\.([gs]ete?[ug]id|[gs]etgroups|umask|ppid)\b|\buserInfo\(/,
    instead: 'a function there',
    sample: 'process.getuid()',
  },
  'syncs and renames': {
    what: /import \{[^}]*\b(fsync|fdatasync|rename|link|symlink|chown)(Sync)?\b[^}]*\} from 'node:fs(\/promises)?'/,
    instead: 'syncFile, syncFolder or renameOverSync',
    sample: "import {\n  openSync,\n  renameSync,\n} from 'node:fs'",
  },
  'Unix sockets': {
    what: /\b(listen|connect|createConnection)\([^)\n]*\{ path\b/,
    instead: 'TCP, or a path from socketPath',
    sample: "server.listen({ path: 'a.sock' })",
  },
}
/** "file: use" -> why it is right there. */
const exceptions: Readonly<Record<string, string>> = {
  'dashboard/contract/printed-commands.ts: paths of the system': "the path is only printed, in a command for the reader's POSIX shell",
  'src/cli/common/file-tree.ts: syncs and renames': "it recreates a user's symbolic link, whose target is only text to it",
  'src/rbd/nbd/server.ts: Unix sockets': 'its caller names the socket, or the pipe on Windows',
  'src/datadir/ceph-conf/monitors.ts: paths of the system': 'Ceph searches the domains in resolv.conf, and a missing file is skipped',
  'src/datadir/ceph-conf/settings.ts: paths of the system': "they are Ceph's defaults, and a missing file is skipped",
}

const withoutComments = (source: string): string => source.replace(/^\s*(\/\/|\/?\*).*$/gm, '')
const found = files.flatMap((file) => {
  const code = withoutComments(readFileSync(join(root, file), 'utf8'))
  return Object.entries(uses).flatMap(([name, { what, instead }]) => (what.test(code) ? [{ key: `${file}: ${name}`, instead }] : []))
})

test('each use is found in code, and not in a comment', () => {
  for (const { what, sample } of Object.values(uses)) {
    expect(withoutComments(sample)).toMatch(what)
    expect(withoutComments(sample.replace(/^/gm, '// '))).not.toMatch(what)
  }
})

test('what differs between systems is asked for in src/env/node alone', () => {
  const problems = found.filter(({ key }) => !exceptions[key])
  expect(problems.map(({ key, instead }) => `${key} belong to src/env/node; use ${instead}`)).toEqual([])
})

test('every exception is still needed', () => {
  expect(Object.keys(exceptions).filter((key) => !found.some((one) => one.key === key))).toEqual([])
})

test("npm's scripts need no POSIX shell: on Windows cmd runs them", () => {
  const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { scripts: Record<string, string> }
  const posix = /['$`;]|(^|&& )(\w+=|(rm|cp|mv|mkdir|sh|bash|export) |\.\/)/
  expect(Object.entries(scripts).filter(([, script]) => posix.test(script))).toEqual([])
})
