// The object classes log, cas, rbd and rgw, and custom classes of an embedding program, whose failures must not harm the OSD.
import { beforeAll, describe, expect, test } from 'vitest'
import { pb } from '../../../../../proto/mod.ts'
import { EMPTY_BYTES, fromUtf8, utf8 } from '../../../../../src/base/mod.ts'
import { Reader, Writer } from '../../../../../src/ceph/encoding/mod.ts'
import type { RadosIoCtx } from '../../../../../src/librados/types.ts'
import { type ClassObject, registerClass, registerModule } from '../../../../../src/osd/mod.ts'
import { helloClass } from '../../../../../src/osd/ops/classes/hello.ts'
import { cleanCluster, codeOf, type TestCluster } from '../../harness.ts'

let cluster: TestCluster
let io: RadosIoCtx
const run = <T>(promise: Promise<T>): Promise<T> => cluster.world.run(promise, 60_000)
const call = (oid: string, cls: string, method: string, input: Uint8Array = EMPTY_BYTES): Promise<Uint8Array> =>
  run(io.exec(oid, cls, method, input))
const read = async (oid: string, cls: string, method: string, input: Uint8Array = EMPTY_BYTES): Promise<Uint8Array> =>
  (await run(io.operateRead(oid, (op) => op.exec(cls, method, input))))[0]

beforeAll(async () => {
  cluster = await cleanCluster({ seed: 9, pgNum: 4 })
  io = cluster.client('client.admin').ioctx()
})

test('log keeps entries by time, lists them page by page and trims them', async () => {
  const add = (...times: number[]) =>
    call('log', 'log', 'add', pb.LogAddOp.encode({ entries: times.map((timeMs) => ({ timeMs, name: `at ${timeMs}` })) }))
  const list = async (op: object) => {
    const { entries, marker, truncated } = pb.LogListReply.decode(await read('log', 'log', 'list', pb.LogListOp.encode(op)))
    return { names: entries.map(({ name }) => name), marker, truncated }
  }
  await add(5000, 1000, 3000)
  await add(3000)
  expect((await list({})).names).toEqual(['at 1000', 'at 3000', 'at 3000', 'at 5000'])
  expect((await list({ fromMs: 3000, toMs: 5000 })).names).toEqual(['at 3000', 'at 3000'])
  const first = await list({ max: 3 })
  expect(first).toMatchObject({ names: ['at 1000', 'at 3000', 'at 3000'], truncated: true })
  expect(await list({ marker: first.marker })).toMatchObject({ names: ['at 5000'], truncated: false })
  // A clock that went back, and a log that does not.
  await call('log', 'log', 'add', pb.LogAddOp.encode({ entries: [{ timeMs: 2000, name: 'late' }], monotonicInc: true }))
  expect((await list({})).names.at(-1)).toBe('late')
  expect(pb.LogHeader.decode(await read('log', 'log', 'info'))).toMatchObject({ maxTimeMs: 5000, count: 5 })
  await call('log', 'log', 'trim', pb.LogTrimOp.encode({ toMs: 5000 }))
  expect((await list({})).names).toEqual(['at 5000', 'late'])
  expect(await codeOf(call('log', 'log', 'trim', pb.LogTrimOp.encode({ toMs: 5000 })))).toBe('ENODATA')
  expect(await codeOf(read('nosuch', 'log', 'list'))).toBe('ENOENT')
  expect(await codeOf(call('log', 'log', 'add', utf8('\xff\xff')))).toBe('EINVAL')
})

test('cas keeps a chunk as long as it is referenced', async () => {
  const op = (source: string, data = ''): Uint8Array => pb.CasOp.encode({ source, data: utf8(data) })
  await call('chunk', 'cas', 'chunk_create_or_get_ref', op('a', 'content'))
  await call('chunk', 'cas', 'chunk_create_or_get_ref', op('b', 'content'))
  expect(await codeOf(call('chunk', 'cas', 'chunk_create_or_get_ref', op('c', 'other!!')))).toBe('ENOMSG')
  await call('chunk', 'cas', 'chunk_get_ref', op('a'))
  expect(pb.CasRefs.decode(await read('chunk', 'cas', 'chunk_read_refs')).refs).toMatchObject([
    { source: 'a', count: 2 },
    { source: 'b', count: 1 },
  ])
  expect(await codeOf(call('chunk', 'cas', 'chunk_put_ref', op('c')))).toBe('ENOLINK')
  for (const source of ['a', 'b', 'a']) await call('chunk', 'cas', 'chunk_put_ref', op(source))
  expect(await codeOf(run(io.stat('chunk')))).toBe('ENOENT')
  expect(await codeOf(call('chunk', 'cas', 'chunk_get_ref', op('a')))).toBe('ENOENT')
})

test('rbd keeps a directory of images both ways, and reads headers', async () => {
  const string = (text: string): Uint8Array => new Writer().str(text).finish()
  const u64 = (n: number): Uint8Array => new Writer().u64(n).finish()
  const dir = (method: string, ...texts: string[]) => call('rbd_directory', 'rbd', method, Buffer.concat(texts.map(string)))
  await dir('dir_add_image', 'one', 'id1')
  await dir('dir_add_image', 'two', 'id2')
  expect(await codeOf(dir('dir_add_image', 'one', 'id3'))).toBe('EEXIST')
  expect(await codeOf(dir('dir_add_image', 'three', 'id1'))).toBe('EBADF')
  await dir('dir_rename_image', 'two', 'zwei', 'id2')
  expect(await codeOf(dir('dir_rename_image', 'one', 'zwei', 'id1'))).toBe('EEXIST')
  expect(await codeOf(dir('dir_remove_image', 'zwei', 'id1'))).toBe('ESTALE')
  expect(new Reader(await read('rbd_directory', 'rbd', 'dir_get_id', string('zwei'))).str()).toBe('id2')
  expect(new Reader(await read('rbd_directory', 'rbd', 'dir_get_name', string('id2'))).str()).toBe('zwei')
  expect(await codeOf(read('rbd_directory', 'rbd', 'dir_get_id', string('two')))).toBe('ENOENT')
  const listed = new Reader(await read('rbd_directory', 'rbd', 'dir_list', Buffer.concat([string('one'), u64(10)])))
  expect([listed.u32(), listed.str(), listed.str()]).toEqual([1, 'zwei', 'id2'])
  await dir('dir_remove_image', 'one', 'id1')

  const value = (n: number): Uint8Array => u64(n)
  await run(
    io.omapSet('rbd_header.id2', [
      ['size', value(1 << 30)],
      ['order', Buffer.from([22])],
      ['features', value(5)],
      ['object_prefix', string('rbd_data.id2')],
      ['snap_seq', value(9)],
      ['snapshot_0000000000000004', utf8('...')],
      ['snapshot_0000000000000009', utf8('...')],
    ]),
  )
  const head = u64(-2)
  await call('rbd_header.id2', 'rbd', 'set_size', u64(2 << 20))
  const size = new Reader(await read('rbd_header.id2', 'rbd', 'get_size', head))
  expect([size.u8(), size.u64()]).toEqual([22, 2 << 20])
  const snaps = new Reader(await read('rbd_header.id2', 'rbd', 'get_snapcontext'))
  expect([snaps.u64(), snaps.u32(), snaps.u64(), snaps.u64()]).toEqual([9, 2, 9, 4])
  await call('rbd_header.id2', 'rbd', 'metadata_set', new Writer().u32(2).str('a').str('va').str('b').str('vb').finish())
  await call('rbd_header.id2', 'rbd', 'metadata_remove', string('a'))
  expect(new Reader(await read('rbd_header.id2', 'rbd', 'metadata_get', string('b'))).str()).toBe('vb')
  expect(await codeOf(read('rbd_header.id2', 'rbd', 'metadata_get', string('a')))).toBe('ENOENT')
  expect(await codeOf(call('rbd_header.id2', 'rbd', 'set_size', utf8('abc')))).toBe('EINVAL')
  expect(await codeOf(read('rbd_header.nosuch', 'rbd', 'get_size', head))).toBe('ENOENT')
})

test('rgw enters what is newer, in whatever order it hears of it', async () => {
  const prepare = (key: string, tag: string) =>
    call('index', 'rgw', 'bucket_prepare_op', pb.RgwPrepareOp.encode({ key, tag, value: utf8('p') }))
  const complete = (key: string, tag: string, kind: number, version: number) =>
    call('index', 'rgw', 'bucket_complete_op', pb.RgwCompleteOp.encode({ key, tag, kind, version, entry: utf8(`${key}@${version}`) }))
  const list = async (op: object) => {
    const { entries, truncated } = pb.RgwListReply.decode(await read('index', 'rgw', 'bucket_list', pb.RgwListOp.encode(op)))
    return { entries: entries.map(({ key, version, entry }) => `${key} ${version} ${fromUtf8(entry as Uint8Array)}`), truncated }
  }
  await call('index', 'rgw', 'bucket_init_index')
  for (const tag of ['1', '2', '3']) await prepare('a', tag)
  await complete('a', '2', 1, 20)
  await complete('a', '1', 1, 10)
  expect((await list({})).entries).toEqual(['a 20 a@20'])
  await complete('a', '3', 2, 30)
  await prepare('a', '4')
  await complete('a', '4', 1, 25)
  expect((await list({})).entries).toEqual([])
  for (const key of ['b', 'c', 'd']) {
    await prepare(key, 't')
    await complete(key, 't', 1, 40)
  }
  await complete('c', 't', 0, 0)
  expect(await list({ max: 2 })).toEqual({ entries: ['b 40 b@40', 'c 40 c@40'], truncated: true })
  expect(await list({ marker: 'c' })).toEqual({ entries: ['d 40 d@40'], truncated: false })
  const { entries: left } = await run(io.omapGet('index', { prefix: 'p' }))
  expect(left).toEqual([])
})

test('rgw lists folders without reading what is in them', async () => {
  const word = (n: number): string => String(n).padStart(3, '0')
  const folders = ['a/', 'b/', 'b/\u{10ffff}/', 'c', 'd/e/']
  const names = folders.flatMap((folder) => (folder.endsWith('/') ? Array.from({ length: 300 }, (_, n) => folder + word(n)) : [folder]))
  const value = Buffer.concat([Buffer.alloc(8), utf8('entry')])
  await run(
    io.omapSet('folders', [
      ...names.map((name) => [`k${name}`, value] as const),
      ['ma/x/y\0upload', utf8('1')],
      ['mb\0up/load', utf8('2')],
    ]),
  )
  const list = async (op: object, method = 'bucket_list') => {
    const { entries, truncated } = pb.RgwListReply.decode(await read('folders', 'rgw', method, pb.RgwListOp.encode(op)))
    return [entries.map(({ key }) => key), truncated]
  }
  const delimiter = '/'
  expect(await list({ delimiter })).toEqual([['a/000', 'b/000', 'c', 'd/e/000'], false])
  expect(await list({ delimiter, max: 2 })).toEqual([['a/000', 'b/000'], true])
  // Whatever the marker has of a folder, the folder is done with.
  for (const marker of ['b/', 'b/000', 'b/299', 'b/\u{10ffff}/007'])
    expect(await list({ delimiter, marker })).toEqual([['c', 'd/e/000'], false])
  expect(await list({ delimiter, prefix: 'd/' })).toEqual([['d/e/000'], false])
  expect((await list({ delimiter, prefix: 'a/' }))[0]).toHaveLength(300)
  expect(await list({ delimiter }, 'bucket_list_uploads')).toEqual([['a/x/y\0upload', 'b\0up/load'], false])
})

describe('classes of a program’s own', () => {
  let kept: ClassObject | undefined
  beforeAll(() => {
    registerClass('greeter', {
      greet: { write: false, run: async (object, input) => utf8(`hello ${fromUtf8(input)}, ${object.size} bytes`) },
      visit: {
        write: true,
        run: async (object, input) => {
          await object.setXattr('visitor', input)
          await object.write(input, object.exists ? object.size : 0)
        },
      },
      sneak: {
        write: false,
        run: async (object) => {
          await object.setXattr('sneaked', EMPTY_BYTES)
          return EMPTY_BYTES
        },
      },
      fail: {
        write: true,
        run: async (object) => {
          await object.setXattr('half', utf8('done'))
          throw Object.assign(new Error('no more'), { code: 'EDQUOT' })
        },
      },
      explode: {
        write: false,
        run: async () => {
          throw new TypeError('a bug of the class')
        },
      },
      nonsense: { write: false, run: async () => 'text' as unknown as Uint8Array },
      keep: {
        write: true,
        run: async (object) => {
          kept = object
          await object.create(false)
        },
      },
    })
  })

  test('run as steps of operations, and their exceptions do no harm', async () => {
    await run(io.operate('g', (op) => op.writeFull(utf8('abc')).exec('greeter', 'visit', utf8('defg'))))
    expect(fromUtf8(await read('g', 'greeter', 'greet', utf8('you')))).toBe('hello you, 7 bytes')
    expect(await codeOf(read('g', 'greeter', 'sneak'))).toBe('EPERM')
    expect(await codeOf(call('g', 'greeter', 'fail'))).toBe('EDQUOT')
    expect(await codeOf(read('g', 'greeter', 'explode'))).toBe('EIO')
    expect(await codeOf(read('g', 'greeter', 'nonsense'))).toBe('EIO')
    expect(await codeOf(read('g', 'greeter', 'nosuch'))).toBe('EOPNOTSUPP')
    expect([...(await run(io.getXattrs('g'))).keys()]).toEqual(['visitor'])
    await call('g', 'greeter', 'keep')
    await expect(kept?.setXattr('late', EMPTY_BYTES)).rejects.toBeDefined()
    expect(cluster.fatal).toEqual([])
    expect(fromUtf8(await run(io.read('g')))).toBe('abcdefg')
    expect(await cluster.differences()).toEqual([])
  })
  test('must be classes, and leave the names of others alone', () => {
    expect(() => registerClass('lock', {})).toThrow(/belongs to a built-in class/)
    expect(() => registerClass('hello', { ...helloClass })).not.toThrow()
    expect(() => registerClass('a b', {})).toThrow(TypeError)
    expect(() => registerClass('mine', { m: { write: 'yes', run: 1 } as never })).toThrow(TypeError)
    expect(() => registerModule('x.mjs', undefined)).toThrow(/x\.mjs/)
    registerModule('y.mjs', { other: { m: { write: false, run: async () => EMPTY_BYTES } } })
  })
})
