// FileHandle.readLines is both a readline Interface and an iterator that may be read at any later time.
import { once } from 'node:events'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { FileSystem } from '../../../../src/cephfs/mod.ts'
import { MountHarness } from '../../../support/mount-harness.ts'

let mounted: MountHarness
let fs: FileSystem
beforeAll(async () => {
  mounted = await MountHarness.create()
  fs = await mounted.mount()
  await fs.writeFile('/list', 'a\nb\r\nc\rd')
})
afterAll(() => mounted.end())

/** Takes as long as a reader that had started immediately would need. */
const otherWork = async (): Promise<unknown> => Array.fromAsync((await fs.open('/list')).readLines())

test('a loop that begins late gets every line', async () => {
  const lines = (await fs.open('/list')).readLines()
  await otherWork()
  expect(await Array.fromAsync(lines)).toEqual(['a', 'b', 'c', 'd'])
})

test('a listener that is added late gets every line', async () => {
  const lines = (await fs.open('/list')).readLines()
  await otherWork()
  const heard: string[] = []
  await once(
    lines.on('line', (line) => heard.push(line)),
    'close',
  )
  expect(heard).toEqual(['a', 'b', 'c', 'd'])
})

test('next() takes a header, and a loop takes the rest', async () => {
  const lines = (await fs.open('/list')).readLines()
  expect(await lines.next()).toEqual({ value: 'a', done: false })
  await otherWork()
  expect(await Array.fromAsync(lines)).toEqual(['b', 'c', 'd'])
  expect((await lines.next()).done).toBe(true)
})

test('leaving the loop closes the handle', async () => {
  const handle = await fs.open('/list')
  for await (const _ of handle.readLines({ highWaterMark: 1 })) break
  await expect.poll(() => handle.fd).toBe(-1)
})

test('a loop fails, and does not hang, if the handle was closed or the file cannot be read', async () => {
  const handle = await fs.open('/list')
  const lines = handle.readLines()
  await handle.close()
  await otherWork()
  await expect(lines.next()).rejects.toMatchObject({ code: 'ERR_STREAM_PREMATURE_CLOSE' })
  await expect((await fs.open('/list', 'a')).readLines().next()).rejects.toMatchObject({ code: 'EBADF' })
})

test('a listener does not end an explicit pause', async () => {
  const lines = (await fs.open('/list')).readLines()
  const heard: string[] = []
  lines.pause().on('line', (line) => heard.push(line))
  await otherWork()
  expect(heard).toEqual([])
  await once(lines.resume(), 'close')
  expect(heard).toEqual(['a', 'b', 'c', 'd'])
})

test('an iterator that is created early keeps the lines that a listener has started', async () => {
  const lines = (await fs.open('/list')).readLines()
  const iterator = lines[Symbol.asyncIterator]()
  await once(lines, 'close')
  expect(await Array.fromAsync(iterator)).toEqual(['a', 'b', 'c', 'd'])
})

test('disposing of the iterator closes the handle', async () => {
  const handle = await fs.open('/list')
  {
    await using lines = handle.readLines({ highWaterMark: 1 })
    await lines.next()
  }
  await expect.poll(() => handle.fd).toBe(-1)
})

test('disposing of a reader that has no loop closes the reader', async () => {
  await using handle = await fs.open('/list')
  const lines = handle.readLines({ autoClose: false })
  let isClosed = false
  lines.on('close', () => (isClosed = true))
  await lines[Symbol.asyncDispose]()
  expect(isClosed).toBe(true)
})
