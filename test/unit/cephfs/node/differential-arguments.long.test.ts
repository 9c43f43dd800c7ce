// Every kind of argument and option that node:fs/promises takes, on it and on our FileSystem: results and errors must be the same.

import type { Stats } from 'node:fs'
import { pathToFileURL } from 'node:url'
import { test } from 'vitest'
import { any, compareWithNode, dirents, type Fs, type Step, sorted, stat } from '../../../support/fs-differential.ts'

/** Node cuts a nanosecond off where a number of seconds is not exact. */
const mtime = (s: Stats): unknown => [Math.round(s.mtimeMs), s.mtime.toISOString(), s.atime.getTime()]
const setTime =
  (atime: unknown, time: unknown = atime): Step =>
  async (fs, at) => {
    await fs.utimes(at('file'), 1, 1)
    await fs.utimes(at('file'), any(atime), any(time))
    const { mtimeNs, atimeMs } = await fs.stat(at('file'), { bigint: true })
    return [mtime(await fs.stat(at('file'))), typeof mtimeNs, typeof atimeMs]
  }
/** What is wrong with a value, wherever it is a path. */
const badPaths: Record<string, unknown> = {
  number: 7,
  null: null,
  array: ['a'],
  'http URL': new URL('http://example.com/x'),
  'URL with a slash': new URL('file:///a%2Fb'),
  'URL with a host': new URL('file://host/a'),
  'null byte': Buffer.from([47, 0]),
}
const twoPaths = ['rename', 'link', 'symlink', 'copyFile', 'cp']
const onePath = ['access', 'stat', 'lstat', 'statfs', 'unlink', 'rmdir', 'rm', 'mkdir', 'readdir', 'readlink', 'realpath', 'truncate']
const call = (fs: Fs, name: string, ...args: unknown[]): Promise<unknown> =>
  (fs as unknown as Record<string, (...args: unknown[]) => Promise<unknown>>)[name]?.(...args) as Promise<unknown>

const cases: Record<string, Step> = {
  // --- paths ---
  ...Object.fromEntries(
    Object.entries(badPaths).flatMap(([kind, path]) => [
      [`open: ${kind}`, (fs: Fs) => call(fs, 'open', path)],
      [`rename to: ${kind}`, (fs: Fs, at: (name: string) => string) => call(fs, 'rename', at('file'), path)],
    ]),
  ),
  ...Object.fromEntries(onePath.map((name) => [`${name} of nothing given`, (fs: Fs) => call(fs, name)])),
  ...Object.fromEntries(twoPaths.map((name) => [`${name} without a second path`, (fs: Fs) => call(fs, name, 'a')])),
  ...Object.fromEntries(
    ['chmod', 'chown', 'lchown', 'utimes', 'lutimes'].map((name) => [`${name} of a path alone`, (fs, at) => call(fs, name, at('file'))]),
  ),
  'by URL': async (fs, at) => {
    const url = (name: string): URL => pathToFileURL(at(name))
    await fs.writeFile(url('ü ?#%'), 'x')
    await fs.rename(url('ü ?#%'), url('two'))
    await fs.copyFile(url('two'), url('three'))
    return [sorted(await fs.readdir(url(''))), (await fs.stat(url('three'))).size]
  },
  'by Buffer': async (fs, at) => {
    const bytes = (name: string): Buffer => Buffer.from(at(name))
    await fs.writeFile(bytes('ü'), 'x')
    await fs.rename(bytes('ü'), bytes('two'))
    await fs.mkdir(new Uint8Array(bytes('three')) as Buffer)
    return sorted(await fs.readdir(bytes('')))
  },

  // --- flags, modes, encodings ---
  'flag as number': async (fs, at) => {
    const { O_CREAT, O_WRONLY, O_EXCL } = fs.constants
    await (await fs.open(at('n'), O_CREAT | O_WRONLY | O_EXCL, 0o640)).close()
    return stat(await fs.stat(at('n')))
  },
  ...Object.fromEntries(
    ['rs', 'rs+', 'sr', 'r+', 'xw', 'wx+', 'ax', 'xa+', 'as', 'sa+', 'a+', ''].map((flag) => [
      `flag ${flag}`,
      async (fs, at) => {
        const handle = await fs.open(at('file'), flag)
        await handle.close()
        return (await fs.stat(at('file'))).size
      },
    ]),
  ),
  'flag in fractions': (fs, at) => fs.open(at('file'), 1.5),
  'O_DIRECTORY of a file': (fs, at) => fs.open(at('file'), fs.constants.O_DIRECTORY),
  'O_NOFOLLOW of a link': (fs, at) => fs.open(at('link'), fs.constants.O_NOFOLLOW),
  'mode as text': async (fs, at) => [await fs.mkdir(at('m'), '0750'), stat(await fs.stat(at('m')))],
  'mode too large': (fs, at) => fs.mkdir(at('m'), 2 ** 32),
  'mode below zero': (fs, at) => fs.chmod(at('file'), -1),
  ...Object.fromEntries(
    (['ascii', 'base64', 'base64url', 'binary', 'hex', 'latin1', 'ucs2', 'utf16le', 'UTF-8'] as const).map((encoding) => [
      `encoding ${encoding}`,
      async (fs, at) => {
        await fs.writeFile(at('encoded'), '4142', encoding as BufferEncoding)
        return [
          await fs.readFile(at('encoded'), 'hex'),
          await fs.readFile(at('encoded'), encoding as BufferEncoding),
          await fs.readdir(at('dir/sub'), encoding as BufferEncoding),
        ]
      },
    ]),
  ),
  'encoding buffer of readFile': async (fs, at) => Buffer.isBuffer(await fs.readFile(at('file'), { encoding: any(null) })),
  'encoding of appendFile': async (fs, at) => [await fs.appendFile(at('file'), '21', 'hex'), await fs.readFile(at('file'), 'utf8')],
  'writeFile of a DataView': async (fs, at) => [
    await fs.writeFile(at('v'), new DataView(new ArrayBuffer(3), 1)),
    (await fs.readFile(at('v'))).length,
  ],
  'writeFile of an async iterable': async (fs, at) => {
    const pieces = async function* () {
      yield 'a'
      yield Buffer.from('b')
    }
    return [await fs.writeFile(at('p'), pieces()), await fs.readFile(at('p'), 'utf8')]
  },
  'writeFile of null': (fs, at) => fs.writeFile(at('p'), any(null)),
  'writeFile to a handle': async (fs, at) => {
    await using handle = await fs.open(at('file'), 'r+')
    await fs.writeFile(handle, 'HE')
    await fs.appendFile(handle, 'LL')
    return fs.readFile(at('file'), 'utf8')
  },
  'readFile into a buffer': async (fs, at) => {
    const into = Buffer.alloc(20, '.')
    const got = await fs.readFile(at('file'), any({ buffer: into }))
    return [got.toString(), into.toString(), got.buffer === into.buffer]
  },
  'readFile into a buffer made for it': (fs, at) =>
    fs.readFile(at('file'), any({ buffer: (size: number) => new Uint8Array(size), encoding: 'utf8' })),
  'readFile into too small a buffer': (fs, at) => fs.readFile(at('file'), any({ buffer: Buffer.alloc(2) })),
  'readFile into what is no buffer': (fs, at) => fs.readFile(at('file'), any({ buffer: 5 })),

  // --- options that are none ---
  ...Object.fromEntries(
    [
      ['rm', { maxRetries: -1 }],
      ['rm', { retryDelay: 'x' }],
      ['rm', null],
      ['rmdir', 5],
      ['cp', { mode: 9 }],
      ['cp', { filter: 'x' }],
      ['cp', null],
      ['mkdir', { recursive: null }],
      ['mkdir', { mode: {} }],
      ['readdir', { encoding: 'no' }],
      ['readdir', true],
      ['readFile', { signal: 5 }],
      ['writeFile', { signal: {} }],
      ['writeFile', { flush: 1 }],
      ['readlink', { encoding: 7 }],
      ['truncate', 1.5],
      ['chown', 'x'],
      ['lchown', 2 ** 33],
    ].map(([name, options]) => [
      `${name} with ${JSON.stringify(options)}`,
      (fs, at) => call(fs, name as string, at('empty'), ...(name === 'cp' || name === 'writeFile' ? ['x'] : []), options),
    ]),
  ),
  ...Object.fromEntries(
    [-1, 8, 1.5, 2 ** 32, Number.NaN, 'a', null].flatMap((mode) => [
      [`access, mode ${mode}`, (fs: Fs, at: (name: string) => string) => call(fs, 'access', at('file'), mode)],
      [`copyFile, mode ${mode}`, (fs: Fs, at: (name: string) => string) => call(fs, 'copyFile', at('file'), at('copy'), mode)],
    ]),
  ),
  'access, each mode': async (fs, at) => {
    await fs.chmod(at('file'), 0o111)
    return Promise.all(
      [0, 1, 2, 3, 4, 5, 6, 7].map((mode) => fs.access(at('file'), mode).catch((error: Error) => error.message.replace(at(''), ''))),
    )
  },
  'truncate to less than nothing': async (fs, at) => [await fs.truncate(at('file'), -5), (await fs.stat(at('file'))).size],
  'chown to nobody new': async (fs, at) => [await fs.chown(at('file'), -1, -1), await fs.lchown(at('link'), -1, -1)],
  lchmod: (fs, at) => fs.lchmod(at('link'), 0o600),

  // --- signals ---
  ...Object.fromEntries(
    [new Error('enough'), 'a text', undefined].map((reason) => [
      `aborted for ${reason}`,
      async (fs: Fs, at: (name: string) => string) => {
        const controller = new AbortController()
        const reading = fs.readFile(at('file'), { signal: controller.signal })
        controller.abort(reason)
        return reading
      },
    ]),
  ),
  'aborted while pieces come': async (fs, at) => {
    const controller = new AbortController()
    const pieces = async function* () {
      yield 'a'
      controller.abort('over')
      yield 'b'
    }
    return fs.writeFile(at('p'), pieces(), { signal: controller.signal })
  },

  // --- times ---
  ...Object.fromEntries(
    [
      '1969-12-31T23:59:00.000Z',
      '1960-01-01T00:00:00.001Z',
      '1904-01-01T00:00:00.123Z',
      '1901-12-14T00:00:00Z',
      '2106-02-07T06:28:16.001Z',
      '2400-06-05T04:03:02.001Z',
    ].map((date) => [`date ${date}`, setTime(new Date(date))]),
  ),
  ...Object.fromEntries(
    [
      '',
      ' ',
      '0x10',
      '1e3',
      '-5',
      '-5.25',
      '12345.5',
      'x',
      0,
      -0,
      0.001,
      12_345.678,
      2 ** 32,
      2 ** 33 + 0.5,
      Number.NaN,
      Number.POSITIVE_INFINITY,
      null,
      5n,
      {},
      true,
    ].map((time) => [`time ${typeof time} ${String(time)}`, setTime(time)]),
  ),
  'a Date that is none leaves the time': setTime(new Date(Number.NaN), 77),
  'a time below zero is now': async (fs, at) => [
    await fs.utimes(at('file'), -5, -5),
    Math.abs(Date.now() - (await fs.stat(at('file'))).mtimeMs) < 60_000,
  ],
  'cp of a file from before 1970': async (fs, at) => {
    await fs.utimes(at('file'), new Date(-86_400_000), new Date(-86_400_000))
    await fs.cp(at('file'), at('copy'), { preserveTimestamps: true })
    return (await fs.stat(at('copy'))).mtimeMs
  },
  'lutimes before 1970': async (fs, at) => [await fs.lutimes(at('link'), new Date(-1), new Date(-1500)), mtime(await fs.lstat(at('link')))],

  // --- what comes back ---
  'stats are dates once, and may be set': async (fs, at) => {
    const stats = await fs.stat(at('file'))
    const { mtime: first } = stats
    const same = first === stats.mtime
    stats.mtime = new Date(5)
    return [same, stats.mtime.getTime(), Object.keys(stats).includes('mtime'), Object.keys({ ...(await fs.stat(at('file'))) })]
  },
  'stats with for in': async (fs, at) => {
    const names: string[] = []
    for (const name in await fs.stat(at('file'))) if (!/^is|^_|Instant$/.test(name)) names.push(name)
    return names.sort()
  },
  'statfs with bigint': async (fs, at) => [
    ...new Set(Object.values(await fs.statfs(at('file'), { bigint: true })).map((value) => typeof value)),
  ],
  'readdir types as Buffers': async (fs, at) => {
    const entries = await fs.readdir(at('dir/sub'), { withFileTypes: true, encoding: 'buffer' })
    return entries.map(({ name, parentPath }) => [name, parentPath === at('dir/sub')])
  },
  'readdir recursive with types of links': async (fs, at) => dirents(await fs.readdir(at(''), { recursive: true, withFileTypes: true })),
  'opendir recursive': async (fs, at) => {
    const all: string[] = []
    for await (const entry of await fs.opendir(at('dir'), { recursive: true })) all.push(`${entry.parentPath}/${entry.name}`)
    return all.sort()
  },
  'opendir with callbacks': async (fs, at) => {
    const dir = await fs.opendir(at('dir/sub'))
    const read = (): Promise<unknown> =>
      new Promise((resolve, reject) => dir.read((error, entry) => (error ? reject(error) : resolve(entry?.name ?? entry))))
    const names = [await read(), await read()]
    return [names, await new Promise((resolve) => dir.close(resolve)), await dir.close().catch((error: { code: string }) => error.code)]
  },
  'a Dir disposed of': async (fs, at) => {
    const dir = await fs.opendir(at('dir'))
    {
      await using same = dir
      await same.read()
    }
    dir[Symbol.dispose]?.()
    return dir.read()
  },
  'mkdtemp encodings': async (fs, at) => [
    typeof (await fs.mkdtemp(at('tmp-'), 'utf8')),
    Buffer.isBuffer(await fs.mkdtemp(at('tmp-'), any('buffer'))),
  ],
  mkdtempDisposable: async (fs, at) => {
    let path: string
    {
      await using directory = await fs.mkdtempDisposable(at('tmp-'))
      path = directory.path
      await fs.writeFile(`${path}/x`, 'y')
      await fs.mkdir(`${path}/z`)
    }
    const { remove, path: second } = await fs.mkdtempDisposable(at('tmp-'))
    await remove()
    await remove()
    return [path.slice(at('').length).length, second.length === path.length, sorted(await fs.readdir(at('')))]
  },
  'mkdtempDisposable in nothing': (fs, at) => fs.mkdtempDisposable(at('no/tmp-')),
  'readlink, realpath in other encodings': async (fs, at) => [
    await fs.readlink(at('link'), 'hex'),
    any(await fs.realpath(at('file'), 'base64')) === Buffer.from(await fs.realpath(at('file'))).toString('base64'),
  ],
  'watch aborted before': async (fs, at) => {
    for await (const event of fs.watch(at('dir'), { signal: AbortSignal.abort('why') })) return event
  },
  'watch with a wrong overflow': async (fs, at) => {
    for await (const event of fs.watch(at('dir'), any({ overflow: 'no' }))) return event
  },
  'watch of nothing': async (fs, at) => {
    for await (const event of fs.watch(at('missing'))) return event
  },
  'watch ignores what is no pattern': async (fs, at) => {
    for await (const event of fs.watch(at('dir'), any({ ignore: [5] }))) return event
  },
}

const compare = compareWithNode()
test.concurrent.for(Object.entries(cases))('%s', ([, run], context) => compare(context, run))
