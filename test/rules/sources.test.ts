// Rules over the sources themselves: who may import whom, what is banned and what to use instead, no dead files.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { describe, expect, test } from 'vitest'
import { entryPoints } from '../../scripts/build.ts'
import { LOADER_ENTRY, programEntry } from '../../scripts/build-entries.ts'
import { labEntry, RUNTIME_ENTRY } from '../../scripts/build-lab.ts'
import { PAGE_ENTRY } from '../../scripts/build-page.ts'

const root = join(import.meta.dirname, '..', '..')
const files = ['src', 'cluster', 'dashboard', 'proto']
  .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`))
  .filter((file) => /(?<!\.d)\.tsx?$/.test(file) && !file.startsWith('proto/generated/'))
  .sort()

// --- the tables ---

const COMMON = ['base', 'env', 'proto', 'trace']
/** Room -> the rooms it may import. Every daemon and client room may import the common ones too. */
const mayImport: Readonly<Record<string, readonly string[]>> = {
  proto: ['base'],
  base: [],
  env: ['base'],
  trace: ['base', 'env', 'proto'],
  crush: ['base'],
  maps: ['base', 'crush', 'proto'],
  paxos: ['base', 'proto'],
  msg: COMMON,
  ceph: [...COMMON, 'crush', 'maps', 'msg'],
  store: COMMON,
  mon: [...COMMON, 'paxos', 'maps', 'msg', 'ceph', 'store'],
  osd: [...COMMON, 'maps', 'crush', 'msg', 'ceph', 'store'],
  librados: [...COMMON, 'maps', 'crush', 'msg'],
  mds: [...COMMON, 'librados', 'maps', 'msg'],
  rbd: [...COMMON, 'ceph', 'librados'],
  rgw: [...COMMON, 'librados'],
  cephfs: [...COMMON, 'librados', 'maps', 'msg'],
  cluster: [...COMMON, 'crush', 'maps', 'msg', 'store', 'mon', 'osd', 'mds', 'librados', 'rbd', 'rgw', 'cephfs'],
  cli: [...COMMON, 'crush', 'maps', 'msg', 'store', 'mon', 'osd', 'mds', 'librados', 'rbd', 'rgw', 'cephfs', 'cluster'],
  dashboard: [...COMMON, 'crush', 'maps', 'msg', 'store', 'mon', 'osd', 'mds', 'librados', 'rbd', 'rgw', 'cephfs', 'cluster', 'cli'],
}

/**
 * The same inside the rooms: folder -> the folders beside it that it may import. '.' is the files that lie beside the folders, of which one
 * may also be named alone; these may import every folder of theirs.
 */
const mayImportInside: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  cluster: {
    directory: [],
    faults: [],
    fixtures: ['.', 'directory', 'setup', 'state'],
    state: ['directory'],
    daemons: ['directory', 'faults', 'state'],
    time: ['directory', 'daemons'],
    setup: ['directory', 'daemons', 'state'],
    restore: ['connections.ts', 'directory', 'state', 'daemons', 'time', 'setup', 'bring-up'],
    machines: ['directory', 'daemons', 'setup'],
    'bring-up': ['directory', 'setup', 'machines'],
    thrash: ['s3.ts', 'directory', 'faults', 'daemons'],
    dashboard: ['directory', 'daemons', 'setup'],
    simulation: ['s3.ts', 'bring-up', 'faults', 'setup'],
  },
  dashboard: { contract: [], server: ['contract'], page: ['contract', 'lab/lessons/catalogue.ts'], lab: ['contract'] },
  'src/base': { caps: [], checksums: ['arenas.ts', 'buffer-notes.ts', 'bytes.ts', 'generated'], generated: [] },
  'src/ceph': {
    auth: ['types.ts', 'encoding'],
    messenger: ['types.ts', 'encoding', 'auth', 'messages'],
    encoding: [],
    commands: [],
    maps: ['encoding'],
    messages: ['types.ts', 'encoding', 'maps'],
  },
  'src/cephfs': { client: [], node: ['client'], sftp: [] },
  'src/cephfs/client': { caps: ['.', 'data', 'session'], data: ['.'], session: ['.'] },
  'src/cli': {
    common: [],
    ceph: ['common', 'rgw'],
    completion: ['.', 'common', 'ceph', 'fs', 'rados', 'rbd', 'rgw'],
    fs: ['common', 'ceph'],
    locate: ['common'],
    rados: ['common'],
    rbd: ['common'],
    rgw: ['common'],
  },
  'src/env': { kv: ['types.ts'], node: ['types.ts', 'kv'], sim: ['types.ts', 'kv'] },
  'src/mds': { core: [] },
  'src/mds/core': { ops: ['.'] },
  'src/librados': { contract: [], objecter: ['types.ts'], pool: ['types.ts', 'objecter'], monitors: ['types.ts'] },
  'src/mon': { core: [], ceph: ['.', 'core'], grpc: ['core'] },
  'src/mon/ceph': { commands: ['link.ts'] },
  'src/mon/core': {
    common: [],
    auth: ['common'],
    cluster: ['common'],
    pgmap: ['common'],
    osdmap: ['common', 'pgmap'],
    fsmap: ['common', 'osdmap'],
    health: ['common', 'pgmap', 'osdmap', 'fsmap'],
    commands: ['common', 'auth', 'cluster', 'pgmap', 'osdmap', 'fsmap', 'health'],
    machines: ['common', 'auth', 'cluster', 'osdmap', 'commands/args.ts'],
  },
  'src/mon/core/commands': {
    osd: ['args.ts', 'status.ts'],
    crush: ['args.ts', 'osd'],
    pool: ['args.ts', 'status.ts'],
    pg: ['args.ts', 'status.ts'],
    fs: ['args.ts', 'status.ts', 'pool'],
  },
  'src/osd': {
    core: [],
    disk: ['core'],
    ops: ['core', 'disk'],
    work: ['core', 'disk', 'ops'],
    copy: ['core', 'disk', 'ops', 'work'],
    ec: ['core', 'disk', 'ops', 'work'],
    scrub: ['core', 'disk', 'work', 'ec'],
    recovery: ['core', 'disk', 'work', 'ec', 'scrub'],
    snaps: ['core', 'disk', 'work', 'scrub'],
    pg: ['core', 'disk', 'ops', 'work', 'copy', 'ec', 'scrub', 'recovery', 'snaps'],
    clients: ['core', 'disk', 'ops', 'work', 'copy', 'scrub', 'snaps', 'pg'],
    ceph: ['core', 'ops', 'work', 'scrub', 'recovery', 'pg', 'clients'],
    daemon: ['ceph', 'core', 'disk', 'work', 'copy', 'scrub', 'recovery', 'pg', 'clients'],
  },
  'src/rbd': {
    records: [],
    streams: ['records'],
    image: ['types.ts', 'records', 'streams'],
    pool: ['records', 'streams', 'image'],
    nbd: ['types.ts'],
  },
  'src/rgw': {
    access: [],
    admin: ['.', 'access', 'bucket', 'events', 'lifecycle'],
    bucket: ['.', 'checksum'],
    checksum: ['.'],
    events: ['.', 'bucket'],
    http: ['.', 's3'],
    identity: ['.', 'access', 'bucket', 'events', 's3', 'sigv4'],
    lifecycle: ['.', 'bucket', 'events', 'xml'],
    logs: ['.', 'access', 'bucket'],
    post: ['.', 's3', 'sigv4'],
    s3: ['.', 'access', 'bucket', 'checksum', 'events', 'lifecycle', 'logs', 'select', 'sigv4', 'xml'],
    select: ['errors.ts', 'xml.ts'],
    sigv4: ['.'],
    swift: ['.', 'access', 'bucket', 'identity', 's3', 'sigv4'],
    xml: ['errors.ts', 'header-text.ts'],
  },
  'src/rgw/select': { values: ['limits.ts'], formats: ['limits.ts', 'values'], sql: ['limits.ts', 'values'] },
  'src/store': { block: ['.'], memory: ['.'] },
}

/** Imports that the table does not allow, by how the importing file's name begins, and why they are right. */
const importExceptions: readonly { readonly file: string; readonly room: string; readonly reason: string }[] = [
  { file: 'src/cli/lab.ts', room: 'dashboard', reason: 'serves the page without a cluster' },
  { file: 'src/librados/connect.ts', room: 'cluster', reason: 'a directory is read by those who write it; loaded only when one is named' },
  { file: 'dashboard/lab/machine/', room: 'test', reason: "the laboratory plays the simulator's cluster and workloads" },
  { file: 'dashboard/lab/machine/wire/', room: 'ceph', reason: 'it decodes every message' },
  { file: 'dashboard/lab/machine/wire/', room: 'paxos', reason: 'it decodes every message' },
  { file: 'cluster/dashboard/', room: 'dashboard', reason: 'whoever starts a cluster starts its dashboard; loaded only then' },
]
/** Files of another room that are imported by name, not through mod.ts, and why. */
const directImports: readonly { readonly from: RegExp; readonly to: RegExp; readonly reason: string }[] = [
  { from: /./, to: /^src\/\w+\/types\.ts$/, reason: "a room's contract: types, and next to nothing that runs" },
  {
    from: /^(src\/(rgw\/http|mon\/grpc|rbd\/nbd|cephfs\/sftp)|cluster|dashboard\/server)\//,
    to: /^src\/env\/node\/descriptors\.ts$/,
    reason: 'a server with its own sockets needs this part of the real environment, without LevelDB and processes',
  },
  { from: /^src\/cli\//, to: /^cluster\/internal\.ts$/, reason: 'the package must not export these functions' },
  { from: /./, to: /^src\/base\/shell-word\.ts$/, reason: 'the page needs it, and nothing else of its room' },
  {
    from: /^dashboard\/lab\/machine\//,
    to: /^(test\/sim\/workloads|cluster\/simulation\/sim-cluster|src\/(msg\/frame|mon\/wire|osd\/pg\/pg|ceph\/messenger\/(frames|crc-mode)))\.ts$/,
    reason: 'the laboratory shows the insides of daemons and connections',
  },
  {
    from: /^src\/cli\/fs\//,
    to: /^src\/cephfs\/sftp\/(mod|files|text)\.ts$/,
    reason: 'the SFTP server loads an SSH library, which the file system does not need',
  },
  {
    from: /^dashboard\/server\/browse\/buckets\//,
    to: /^src\/rgw\/(xml|sigv4\/canonical)\.ts$/,
    reason: "the gateway's client signs and parses as the gateway does, which is nothing for those who start one",
  },
  {
    from: /^src\/rbd\/streams\//,
    to: /^src\/librados\/pool\/stream-reader\.ts$/,
    reason: 'exports of images and of pools are read alike, which is nothing for those who use librados',
  },
  {
    from: /^src\/cli\/common\/connect\.ts$/,
    to: /^cluster\/directory\/(layout|identity|tls)\.ts$/,
    reason: 'a command needs what a cluster says of itself, not what starts and breaks it',
  },
  {
    from: /^src\/(librados\/connect|cli\/(command|common\/full-disk))\.ts$/,
    to: /^cluster\/directory\/access\.ts$/,
    reason: 'a client needs to know where a cluster is and whether it runs, not what starts and breaks it',
  },
  {
    from: /^src\/cli\/(main|command)\.ts$/,
    to: /^src\/env\/node\/(program|runtime)\.ts$/,
    reason: 'help and usage errors answer before the rest is loaded',
  },
  {
    from: /^src\/env\/node\/(program|runtime|removal)\.ts$/,
    to: /^src\/base\/(byte-names|errors)\.ts$/,
    reason: 'help and usage errors answer before the rest is loaded',
  },
  {
    from: /^src\/cli\/command\.ts$/,
    to: /^cluster\/((daemons|dashboard)\/main|daemons\/sweeper)\.ts$/,
    reason: 'a daemon loads what its kind needs, not what starts and breaks clusters',
  },
  {
    from: /^src\/cli\/(main|command|common\/exit-code|common\/globals)\.ts$/,
    to: /^src\/base\/[\w-]+\.ts$/,
    reason: 'help and usage errors answer before the rest is loaded',
  },
]

/** Folders and files that may touch the outside: node:* I/O, timers, the process. */
const shells: readonly (readonly [prefix: string, reason: string])[] = [
  ['src/env/node/', 'the real environment'],
  ['cluster/', 'starts and breaks processes'],
  ['src/cli/', 'entry point'],
  ['dashboard/', 'an HTTP server, and a page'],
  ['src/rgw/http/', 'the S3 gateway: an HTTP server, and the client of others'],
  ['src/mon/grpc/', 'the gRPC binding of the monitors'],
  ['src/rbd/nbd/', 'the NBD server'],
  ['src/cephfs/sftp/', 'the SFTP server'],
]
const isShell = (file: string): boolean => shells.some(([prefix]) => file.startsWith(prefix))

/** node:* names without any I/O, randomness or clock, fine everywhere. */
const pureNode: Readonly<Record<string, readonly string[]>> = {
  'node:crypto': [
    'hash',
    'createHash',
    'createHmac',
    'createSecretKey',
    'createCipheriv',
    'createDecipheriv',
    'createPublicKey',
    'verify',
    'JsonWebKey',
    'timingSafeEqual',
    'hkdfSync',
    'Hash',
    'Hmac',
    'KeyObject',
  ],
  'node:zlib': ['crc32', 'createGunzip'],
  'node:stream': ['Readable', 'Writable', 'Transform', 'addAbortSignal'],
  'node:stream/web': ['ReadableStream', 'WritableStream'],
  'node:events': ['EventEmitter'],
  'node:readline': ['createInterface'],
  'node:url': ['fileURLToPath'],
  'node:util': ['inspect'],
  'node:buffer': ['Buffer', 'isUtf8'],
}

/** Package -> the only places that know it. */
const packages: Readonly<Record<string, readonly string[]>> = {
  'classic-level': ['src/env/node/'],
  '@opentelemetry/exporter-trace-otlp-proto': ['src/env/node/otlp.ts'],
  '@opentelemetry/resources': ['src/env/node/otlp.ts'],
  pino: ['src/env/node/'],
  vitest: ['src/entry/vitest.ts'],
  '@grpc/grpc-js': ['src/mon/grpc/'],
  '@fastify/busboy': ['src/rgw/post/'],
  ssh2: ['src/cephfs/sftp/'],
  preact: ['dashboard/page/'],
  '@preact/signals': ['dashboard/page/'],
  re2js: ['src/mon/core/auth/'],
  chardet: ['dashboard/page/browse/'],
  uplot: ['dashboard/page/'],
  '@noble/hashes': ['dashboard/lab/runtime/'],
  '@noble/ciphers': ['dashboard/lab/runtime/'],
  buffer: ['dashboard/lab/runtime/'],
  events: ['dashboard/lab/runtime/'],
  'crc-32': ['dashboard/lab/runtime/'],
}

const banned: readonly { readonly what: RegExp; readonly name: string; readonly use: string }[] = [
  { name: 'Date.now', what: /\bDate\.now\b/, use: 'env.clock.now()' },
  { name: 'new Date()', what: /\bnew Date\(\s*\)/, use: 'new Date(env.clock.now())' },
  { name: 'Date()', what: /(?<!new )(?<![\w.])Date\(/, use: 'env.clock.now()' },
  { name: 'performance', what: /(?<![\w.])performance\./, use: 'env.clock.monotonic()' },
  { name: 'setTimeout', what: /(?<![\w.#])setTimeout\(/, use: 'env.timers.after' },
  { name: 'setInterval', what: /(?<![\w.#])setInterval\(/, use: 'env.timers.every' },
  { name: 'setImmediate', what: /(?<![\w.#])setImmediate\(/, use: 'env.timers.soon' },
  { name: 'queueMicrotask', what: /(?<![\w.#])queueMicrotask\(/, use: 'env.timers.soon' },
  { name: 'AbortSignal.timeout', what: /\bAbortSignal\.timeout\b/, use: 'env.timers.after and an AbortController' },
  { name: 'Math.random', what: /\bMath\.random\b/, use: 'env.random.float() or below()' },
  { name: 'global crypto', what: /(?<![\w.#'"/])(?:globalThis\.)?crypto\.(?:random|getRandom|subtle)/, use: 'env.random.bytes()' },
  { name: 'process', what: /(?<![\w.#])process\.(?!send\b.*\bnever)/, use: 'arguments handed down from the entry point' },
  { name: 'console', what: /(?<![\w.#])console\./, use: 'env.log or the logger handed in' },
  { name: 'fetch', what: /(?<![\w.#])fetch\(/, use: 'env.network' },
  { name: 'WeakRef', what: /\b(?:WeakRef|FinalizationRegistry)\b/, use: 'an explicit close()' },
  { name: 'eval', what: /(?<![\w.#])eval\(|\bnew Function\(/, use: 'code' },
]
/** "file: banned name" -> why it is right there. */
const bannedExceptions: Readonly<Record<string, string>> = {
  'src/env/sim/scheduler.ts: setImmediate': 'drives virtual time: Node runs all microtasks between two immediates',
  'src/store/memory/store.ts: queueMicrotask': 'without an Env, a group is what one turn queued',
}

const LINES_MAX = 500
/** Longer than that, and why they are not cut. */
const longFiles: Readonly<Record<string, string>> = { 'src/base/config/options.ts': 'one table' }

// --- reading the sources ---

/** Blanks comments, and the text of strings where asked, keeping every position and line. Template expressions stay code. */
function blank(source: string, strings: boolean): string {
  const out = source.split('')
  const wipe = (from: number, to: number): void => {
    for (let i = from; i < to; i++) if (out[i] !== '\n') out[i] = ' '
  }
  /** Scans code from `i` to its end, or to the brace that closes a template expression. */
  const code = (start: number, nested: boolean): number => {
    let depth = 0
    let last = ''
    let i = start
    while (i < source.length) {
      const c = source[i] as string
      const two = source.slice(i, i + 2)
      if (two === '//') {
        const end = source.indexOf('\n', i)
        wipe(i, end < 0 ? source.length : end)
        i = end < 0 ? source.length : end
      } else if (two === '/*') {
        const end = source.indexOf('*/', i) + 2
        wipe(i, end)
        i = end
      } else if (c === "'" || c === '"') {
        let end = i + 1
        while (source[end] !== c) end += source[end] === '\\' ? 2 : 1
        if (strings) wipe(i + 1, end)
        i = end + 1
        last = c
      } else if (c === '`') {
        i = template(i + 1)
        last = c
      } else if (c === '/' && /[(,=:[!&|?{};+\-~^<>]|^$|\breturn$|\btypeof$/.test(last)) {
        let inClass = false
        let end = i + 1
        while (source[end] !== '/' || inClass) {
          if (source[end] === '\\') end++
          else if (source[end] === '[') inClass = true
          else if (source[end] === ']') inClass = false
          end++
        }
        if (strings) wipe(i + 1, end)
        i = end + 1
        last = '/'
      } else {
        if (c === '{') depth++
        if (c === '}' && nested && depth-- === 0) return i + 1
        const word = /^[\w$]+/.exec(source.slice(i, i + 64))?.[0]
        if (word) {
          last = word
          i += word.length
        } else {
          if (!/\s/.test(c)) last = c
          i++
        }
      }
    }
    return i
  }
  const template = (start: number): number => {
    let i = start
    for (;;) {
      const c = source[i]
      if (c === '`' || c === undefined) return i + 1
      if (c === '$' && source[i + 1] === '{') {
        i = code(i + 2, true)
        continue
      }
      const step = c === '\\' ? 2 : 1
      if (strings) wipe(i, i + step)
      i += step
    }
  }
  code(0, false)
  return out.join('')
}

interface Import {
  readonly from: string
  readonly specifier: string
  /** Names, where they are spelled out. */
  readonly names: readonly string[]
  readonly typeOnly: boolean
  readonly dynamic: boolean
}

function importsOf(file: string): Import[] {
  const text = readFileSync(join(root, file), 'utf8')
  // The reader takes a closing tag for a pattern.
  const source = file.endsWith('.tsx') ? text : blank(text, false)
  const found: Import[] = []
  const statement = /(?:^|\n)\s*(?:import|export)\s+(type\s+)?([^'";]*?)\s*from\s*['"]([^'"]+)['"]/g
  for (const [, typeOnly, clause = '', specifier = ''] of source.matchAll(statement)) {
    const names = /\{([^}]*)\}/.exec(clause)?.[1]
    found.push({
      from: file,
      specifier,
      names: names
        ? names.split(',').flatMap(
            (n) =>
              n
                .trim()
                .replace(/^type\s+/, '')
                .split(/\s+as\s+/)[0]
                ?.trim() || [],
          )
        : ['*'],
      typeOnly: typeOnly !== undefined,
      dynamic: false,
    })
  }
  for (const [, specifier = ''] of source.matchAll(/(?:^|\n)\s*import\s*'([^']+)'/g)) {
    found.push({ from: file, specifier, names: [], typeOnly: false, dynamic: false })
  }
  for (const [, specifier = ''] of source.matchAll(/\bimport\(\s*'([^']+)'\s*\)/g)) {
    found.push({ from: file, specifier, names: ['*'], typeOnly: false, dynamic: true })
  }
  return found
}

const allImports = files.flatMap(importsOf)
const target = ({ from, specifier }: Import): string => relative(root, join(root, dirname(from), specifier))
const roomOf = (file: string): string => (file.startsWith('src/') ? (file.split('/')[1] as string) : (file.split('/')[0] as string))
const local = allImports.filter(({ specifier }) => specifier.startsWith('.'))
const outside = allImports.filter(({ specifier }) => !specifier.startsWith('.'))
const inCore = (file: string): boolean => /^src\/\w+\/core\//.test(file)
const lines = (problems: readonly string[]): string => [...new Set(problems)].sort().join('\n')

// --- the rules ---

describe('the reader of sources', () => {
  test('blanks comments, strings and patterns, and keeps template expressions', () => {
    const source = ["a = '/*' // Date.now()", 'b = /[/"]Date.now/ + 1', `c = \`x Date.now() \${Date.now()}\``, '/* Date.now() */ d'].join(
      '\n',
    )
    const code = blank(source, true)
    expect(code.length).toBe(source.length)
    expect(code.match(/Date\.now/g)?.length).toBe(1)
    expect(code).toContain('} `'.slice(0, 1))
    expect(code.trimEnd().endsWith('d')).toBe(true)
  })
  test('finds every import', () => {
    expect(importsOf('src/env/sim/world.ts').map((i) => i.specifier)).toContain('./scheduler.ts')
    expect(allImports.length).toBeGreaterThan(files.length)
  })
})

describe('imports', () => {
  test('every imported file exists', () => {
    expect(lines(local.filter((i) => !existsSync(join(root, target(i)))).map((i) => `${i.from}: ${i.specifier}`))).toBe('')
  })

  test('rooms import only the rooms that the table allows', () => {
    const problems = local.flatMap((i) => {
      const [from, to] = [roomOf(i.from), roomOf(target(i))]
      if (from === to || mayImport[from]?.includes(to) || importExceptions.some((e) => i.from.startsWith(e.file) && e.room === to))
        return []
      return [mayImport[from] ? `${i.from} may not import src/${to} (${i.specifier})` : `${from} is not a room of the table (${i.from})`]
    })
    expect(lines(problems)).toBe('')
  })

  test('folders of a room import only the folders beside them that the table allows', () => {
    const problems = Object.entries(mayImportInside).flatMap(([room, folders]) => {
      const folderOf = (file: string): string =>
        file.slice(room.length + 1).includes('/') ? (file.slice(room.length + 1).split('/')[0] as string) : '.'
      return local
        .map((i) => ({ file: i.from, to: target(i) }))
        .filter(({ file, to }) => file.startsWith(`${room}/`) && to.startsWith(`${room}/`))
        .map(({ file, to }) => ({ file, to, folder: folderOf(file) }))
        .filter(({ to, folder }) => folder !== '.' && folderOf(to) !== folder)
        .filter(({ to, folder }) => !folders[folder]?.some((one) => one === folderOf(to) || `${room}/${one}` === to))
        .map(({ file, to, folder }) =>
          folders[folder] ? `${file} may not import ${to}` : `${room}/${folder} is not in the table (${file})`,
        )
    })
    expect(lines(problems)).toBe('')
  })

  test('every room with folders has a row in that table', () => {
    const rooms = files.flatMap((file) => /^(src\/\w+|cluster)\/[^/]+\/.+/.exec(file)?.[1] ?? [])
    expect([...new Set(rooms)].filter((room) => !mayImportInside[room] && !['src/crush', 'proto'].includes(room))).toEqual([])
  })

  test("another room's files are imported through its mod.ts", () => {
    const publicFile = (to: string): boolean =>
      /^(src\/\w+|cluster|dashboard|proto)\/mod\.ts$/.test(to) || /^src\/(env\/(node|sim)|ceph\/encoding)\/mod\.ts$/.test(to)
    const problems = local
      .filter((i) => roomOf(i.from) !== roomOf(target(i)) && !publicFile(target(i)))
      .filter((i) => !directImports.some(({ from, to }) => from.test(i.from) && to.test(target(i))))
      .map((i) => `${i.from}: ${i.specifier} is not a public file of its room`)
    expect(lines(problems)).toBe('')
  })

  test('env/node is for entry points and cluster/; librados loads it only when it is given no Env, cephfs for node:vfs; env/sim is for simulations', () => {
    const problems = local.flatMap((i) => {
      const to = target(i)
      if (to.startsWith('src/env/node/') && roomOf(i.from) !== 'env') {
        const isLate = i.typeOnly || i.dynamic
        const loadsItself = roomOf(i.from) === 'librados' ? i.dynamic : isLate && i.from.startsWith('src/cephfs/node/vfs')
        const isServer = isShell(i.from) && to === 'src/env/node/descriptors.ts'
        const allowed = ['cluster', 'cli'].includes(roomOf(i.from)) || loadsItself || isServer
        return allowed ? [] : [`${i.from} may not import env/node`]
      }
      return to.startsWith('src/env/sim/') && !/^(src\/env\/sim|cluster\/simulation|dashboard\/lab)\//.test(i.from)
        ? [`${i.from} may not import env/sim`]
        : []
    })
    expect(lines(problems)).toBe('')
  })

  test("the simulated client of Ceph's protocol shares no encoding, map or messenger with the daemons", () => {
    const folder = 'test/sim/ceph-client'
    const own = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'))
    const allowed = (i: Import): boolean =>
      i.specifier === 'node:crypto' ||
      target(i).startsWith(`${folder}/`) ||
      /^src\/(base|crush|env)\/mod\.ts$/.test(target(i)) ||
      (target(i) === 'src/librados/mod.ts' && i.names.join() === 'RadosError')
    const problems = own.flatMap((file) => importsOf(`${folder}/${file}`)).filter((i) => !allowed(i))
    expect(lines(problems.map((i) => `${i.from} may not import ${i.specifier}`))).toBe('')
  })

  test('core/ is synchronous and knows no environment, messenger or store', () => {
    const problems = [
      ...local
        .filter(
          (i) => inCore(i.from) && (target(i).startsWith('src/env/') || (['msg', 'store'].includes(roomOf(target(i))) && !i.typeOnly)),
        )
        .map((i) => `${i.from} may not import ${i.specifier}`),
      ...files.filter(inCore).flatMap((file) => {
        const code = blank(readFileSync(join(root, file), 'utf8'), true)
        return /\b(?:async|await)\b(?!\s*[:?])/.test(code) ? [`${file} waits: a transition is one synchronous step`] : []
      }),
    ]
    expect(lines(problems)).toBe('')
  })

  test('node:* I/O stays in env/node, cluster/, entry points and gateway shells', () => {
    const problems = outside
      .filter((i) => i.specifier.startsWith('node:') && !i.typeOnly && !isShell(i.from))
      .flatMap((i) =>
        i.names.filter((name) => !pureNode[i.specifier]?.includes(name)).map((name) => `${i.from} may not use ${name} of ${i.specifier}`),
      )
    expect(lines(problems)).toBe('')
  })

  test('packages are known to one place each, and declared', () => {
    const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
      dependencies: object
      devDependencies: object
      peerDependencies: object
    }
    const declared = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies })
    const problems = outside
      .filter((i) => !i.specifier.startsWith('node:'))
      .flatMap((i) => {
        const name = i.specifier
          .split('/')
          .slice(0, i.specifier.startsWith('@') ? 2 : 1)
          .join('/')
        const isBundled =
          /^(dashboard\/(page|lab)\/|src\/(env\/node\/(otlp|pino)\.ts|rgw\/|cephfs\/sftp\/|mon\/core\/auth\/))/.test(i.from) &&
          name in manifest.devDependencies
        if (!declared.includes(name) && !isBundled) return [`${i.from}: ${name} is not a dependency of package.json`]
        return packages[name]?.some((prefix) => i.from.startsWith(prefix)) ? [] : [`${i.from} may not import the package ${name}`]
      })
    expect(lines(problems)).toBe('')
    expect(declared.filter((name) => !packages[name] && !name.startsWith('@types/'))).toEqual([])
  })
})

describe('banned', () => {
  test('clocks, timers, randomness and the process reach code through its Env alone', () => {
    const problems = files
      .filter((file) => !isShell(file))
      .flatMap((file) => {
        const code = blank(readFileSync(join(root, file), 'utf8'), true).split('\n')
        return banned.flatMap(({ name, what, use }) =>
          bannedExceptions[`${file}: ${name}`]
            ? []
            : code.flatMap((line, n) => (what.test(line) ? [`${file}:${n + 1}: ${name} is banned, use ${use}`] : [])),
        )
      })
    expect(lines(problems)).toBe('')
  })
  test('every exception is still needed', () => {
    const unused = Object.keys(bannedExceptions).filter((key) => {
      const [file, name] = key.split(': ') as [string, string]
      const rule = banned.find((b) => b.name === name)
      return !existsSync(join(root, file)) || !rule?.what.test(blank(readFileSync(join(root, file), 'utf8'), true))
    })
    expect(unused).toEqual([])
    expect(importExceptions.filter((e) => !local.some((i) => i.from.startsWith(e.file) && roomOf(target(i)) === e.room))).toEqual([])
    expect(directImports.filter((e) => !local.some((i) => e.from.test(i.from) && e.to.test(target(i))))).toEqual([])
    expect(Object.keys(longFiles).filter((file) => !existsSync(join(root, file)))).toEqual([])
  })
  test('nothing is left for later', () => {
    const later = new RegExp(`\\b(${['TO' + 'DO', 'FIX' + 'ME', 'X' + 'XX'].join('|')})\\b`)
    expect(lines(files.filter((file) => later.test(readFileSync(join(root, file), 'utf8'))))).toBe('')
  })
})

describe('files', () => {
  test('each is reached from an entry point', () => {
    const reached = new Set<string>()
    const visit = (file: string): void => {
      if (reached.has(file)) return
      reached.add(file)
      for (const i of file.startsWith('proto/generated/') ? importsOf(file) : local) if (i.from === file) visit(target(i))
    }
    for (const entry of [...Object.values(entryPoints), LOADER_ENTRY, programEntry.source, PAGE_ENTRY, labEntry.source, RUNTIME_ENTRY])
      visit(entry)
    expect(lines(files.filter((file) => !reached.has(file)))).toBe('')
  })
  test(`none is longer than ${LINES_MAX} lines`, () => {
    const long = files.filter((file) => !longFiles[file] && readFileSync(join(root, file), 'utf8').trimEnd().split('\n').length > LINES_MAX)
    expect(lines(long)).toBe('')
  })
  test('each opens by naming the thing that it holds, not with a riddle', () => {
    const riddle = /^(?:#!.*\n)?\s*(?:\/\/|\/\*\*?)\s*(?:What|Who|Whether|Where|How|Which|When|Whatever|Whoever)\b/
    expect(lines(files.filter((file) => riddle.test(readFileSync(join(root, file), 'utf8'))))).toBe('')
  })
  test('package.json exports what the build makes', () => {
    const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
      exports: Record<string, Record<string, string> | string>
    }
    const exported = Object.values(exports).flatMap((e) =>
      typeof e === 'string' ? [] : ['require', 'bun', 'deno', 'module', 'default'].map((condition) => e[condition]),
    )
    const built = Object.keys(entryPoints).flatMap((name) => [
      `./dist/${name}.cjs`,
      ...Array(3).fill(`./dist/chunks/${name}.js`),
      `./dist/${name}.js`,
    ])
    expect(exported.sort()).toEqual(built.sort())
  })
})
