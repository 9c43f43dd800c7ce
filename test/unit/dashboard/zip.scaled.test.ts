// The dashboard's ZIP archives: their format, their names, and the memory and reads that they use.
import { createHash, randomBytes } from 'node:crypto'
import type { ServerResponse } from 'node:http'
import { PassThrough } from 'node:stream'
import { describe, expect, test, vi } from 'vitest'
import { Archives } from '../../../dashboard/server/browse/buckets/archives.ts'
import { EntryNames } from '../../../dashboard/server/browse/zip/names.ts'
import { ZipWriter } from '../../../dashboard/server/browse/zip/writer.ts'
import type { OpenS3 } from '../../../dashboard/server/s3/gateways.ts'
import { sized } from '../../support/size.ts'
import { hasJar, hasZipReaders, listedByJar, unzipped, ZEROS } from '../../support/zip.ts'

async function* zipOf(files: readonly (readonly [name: string, pieces: Buffer[]])[]): AsyncGenerator<Uint8Array> {
  const zip = new ZipWriter()
  for (const [name, pieces] of files) zip.add({ name, size: pieces.reduce((sum, { length }) => sum + length, 0), modifiedMs: 0 })
  let length = 0
  for await (const piece of zip.bytes(ReadableStream.from(files.flatMap(([, pieces]) => pieces)).values())) {
    length += piece.length
    yield piece
  }
  expect(length).toBe(zip.length)
}

/** Sizes around those of one and two DEFLATE blocks, in pieces that end inside blocks. */
const AROUND_BLOCKS = [65_534, 65_535, 65_536, 131_070, 131_071].map((size): [string, Buffer[]] => {
  const data = randomBytes(size)
  return [
    `of-${size}`,
    [data.subarray(0, 1), data.subarray(1, 1), data.subarray(1, 65_535), data.subarray(65_535)].slice(0, size > 65_535 ? 4 : 3),
  ]
})

test.skipIf(!hasJar)("Java's streaming reader reads an archive of the announced length", { timeout: 360_000 }, async () => {
  const large = Array<Buffer>(sized({ short: 2, release: 4097 })).fill(ZEROS)
  const files = [...AROUND_BLOCKS, ...Object.entries({ 'folder/': [], empty: [], large, 名: [Buffer.from('end')] })]
  expect(await listedByJar(zipOf(files))).toEqual(files.map(([name]) => name))
})

describe.skipIf(!hasZipReaders)('unzip and Python read an archive of the announced length', () => {
  test('with many entries', async () => {
    const names = Array.from({ length: sized({ short: 10, release: 70_000 }) }, (_, n) => `名/${n}`)
    expect(Object.keys(await unzipped(zipOf(names.map((name) => [name, []]))))).toEqual(names)
  })

  test('with entries that end around the end of a block', async () => {
    const sums = AROUND_BLOCKS.map(([name, pieces]) => [name, createHash('md5').update(Buffer.concat(pieces)).digest('hex')])
    expect(await unzipped(zipOf(AROUND_BLOCKS))).toEqual(Object.fromEntries(sums))
  })

  test('with an entry after a large one', { timeout: 360_000 }, async () => {
    const large = Array<Buffer>(sized({ short: 2, release: 4097 })).fill(ZEROS)
    const archive = zipOf(Object.entries({ large, 'empty/': [], after: [Buffer.from('end')] }))
    expect(await unzipped(archive)).toEqual({ large: expect.stringMatching(/^\w{32}$/), 'empty/': '', after: 'end' })
  })
})

test('no name leaves the target folder or replaces another', () => {
  const expected = {
    '../../etc/passwd': '._/._/etc/passwd',
    '/photos//a': '_/photos/_/a',
    'C:\\..\\x\0\n': 'C__.._x__',
    'nul.txt': '_nul.txt',
    'nul .txt': '_nul .txt',
    CONIN$: '_CONIN$',
    'conout$.log': '_conout$.log',
    'COM¹/LPT³.a': '_COM¹/_LPT³.a',
    'console.txt': 'console.txt',
    '.env': '.env',
    'A.txt': 'A.txt',
    'a (2).txt': 'a (2).txt',
    'a.txt': 'a (3).txt',
    '\u00e9': '\u00e9',
    'e\u0301': 'e\u0301 (2)',
    both: 'both',
    'both/1': 'both (2)/1',
    'both/2': 'both (2)/2',
    [`${'名'.repeat(300)}.jpg`]: `${'名'.repeat(74)}~.jpg`,
  }
  const names = new EntryNames(() => {})
  expect(Object.keys(expected).map((key) => names.file(key))).toEqual(Object.values(expected))
})

describe('the archive of a large object', () => {
  const selection = { bucket: 'b', prefix: '', names: ['large'] }
  const gateway = () =>
    vi.fn(async () => ({ status: 200, headers: { 'content-length': String(2 ** 30), 'last-modified': '2020-01-01' }, body: ZEROS }))
  /** Opens the object, and calls `onPiece` for each MiB that is read. */
  const opener =
    (onPiece: () => void = () => {}): OpenS3 =>
    async () => {
      async function* body() {
        for (;;) {
          onPiece()
          yield ZEROS
        }
      }
      return { status: 200, headers: { 'content-length': String(2 ** 30) }, body: body(), discard() {} }
    }

  test('reads only a few pieces ahead of a browser that has paused', async () => {
    const [archives, ask] = [new Archives(), gateway()]
    const { id } = await archives.prepare(ask, {}, selection)
    const response = Object.assign(new PassThrough(), { writeHead() {} }) as unknown as ServerResponse
    const onPiece = vi.fn()
    const sent = archives.send(opener(onPiece), { response }, id)
    await expect.poll(() => response.writableNeedDrain).toBe(true)
    response.destroy()
    await expect(sent).rejects.toThrow()
    expect(onPiece.mock.calls.length).toBeLessThan(10)
  })

  test('is refused while other archives hold the memory, until one of them ends', async () => {
    const [archives, ask] = [new Archives(), gateway()]
    const prepare = () => archives.prepare(ask, {}, selection)
    const [first] = await Promise.all(Array.from({ length: 31 }, prepare))
    await expect(prepare()).rejects.toThrow('wait until other archives')
    const response = Object.assign(new PassThrough().destroy(), { writeHead() {} }) as unknown as ServerResponse
    await expect(archives.send(opener(), { response }, first!.id)).rejects.toThrow()
    await expect(prepare()).resolves.toHaveProperty('id')
  })
})
