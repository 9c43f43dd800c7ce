// Calls on an open file, on node:fs/promises and on our FileSystem: results and errors must be the same.
import type { EventEmitter } from 'node:events'
import type { FileHandle } from 'node:fs/promises'
import { test } from 'vitest'
import { any, compareWithNode, stat, times } from '../../../support/fs-differential.ts'

const handles: Record<string, [flags: string, run: (handle: FileHandle) => Promise<unknown>]> = {
  'read into a buffer': [
    'r',
    async (h) => {
      const { bytesRead, buffer } = await h.read(Buffer.alloc(5))
      return [bytesRead, buffer.toString()]
    },
  ],
  'read in order': [
    'r',
    async (h) => {
      const a = await h.read(Buffer.alloc(3))
      const b = await h.read(Buffer.alloc(3))
      return [a.buffer.toString(), b.buffer.toString()]
    },
  ],
  'read at a position': [
    'r',
    async (h) => {
      const { bytesRead, buffer } = await h.read(Buffer.alloc(4), 1, 3, 6)
      return [bytesRead, buffer.toString('hex')]
    },
  ],
  'read with options': [
    'r',
    async (h) => {
      const { bytesRead, buffer } = await h.read({ position: 6n, length: 3 })
      return [bytesRead, buffer.length, buffer.toString('utf8', 0, bytesRead)]
    },
  ],
  'read buffer and options': [
    'r',
    async (h) => {
      const { bytesRead, buffer } = await h.read(Buffer.alloc(8), { offset: 2, position: 1 })
      return [bytesRead, buffer.toString('hex')]
    },
  ],
  'read past the end': ['r', async (h) => (await h.read(Buffer.alloc(5), 0, 5, 100)).bytesRead],
  'read nothing': ['r', async (h) => (await h.read(Buffer.alloc(5), 0, 0, 0)).bytesRead],
  'read into an empty buffer': ['r', (h) => h.read(Buffer.alloc(0), 0, 1, 0)],
  'read too much': ['r', (h) => h.read(Buffer.alloc(2), 0, 3, 0)],
  'read a bad offset': ['r', (h) => h.read(Buffer.alloc(2), -1, 1, 0)],
  'read a bad position': ['r', (h) => h.read(Buffer.alloc(2), 0, 1, any('x'))],
  'read a write handle': ['w', (h) => h.read(Buffer.alloc(2))],
  readv: [
    'r',
    async (h) => {
      const bs = [Buffer.alloc(3), Buffer.alloc(4)]
      const { bytesRead } = await h.readv(bs)
      return [bytesRead, bs.map(String)]
    },
  ],
  'readv bad': ['r', (h) => h.readv(any('x'))],
  readFile: ['r', (h) => h.readFile('utf8')],
  'readFile from the middle': [
    'r',
    async (h) => {
      await h.read(Buffer.alloc(6))
      return h.readFile('utf8')
    },
  ],
  'readFile of a write handle': ['w', (h) => h.readFile()],
  'write text': [
    'w+',
    async (h) => {
      const r = await h.write('abc')
      return [r.bytesWritten, r.buffer, (await h.read(Buffer.alloc(3), 0, 3, 0)).buffer.toString()]
    },
  ],
  'write text at a position': [
    'r+',
    async (h) => {
      await h.write('XY', 2, 'latin1')
      return (await h.read(Buffer.alloc(11), 0, 11, 0)).buffer.toString()
    },
  ],
  'write a buffer': [
    'r+',
    async (h) => {
      const { bytesWritten } = await h.write(Buffer.from('12345'), 1, 3, 4)
      return [bytesWritten, (await h.read(Buffer.alloc(11), 0, 11, 0)).buffer.toString()]
    },
  ],
  'write with options': [
    'r+',
    async (h) => {
      await h.write(Buffer.from('12345'), { offset: 1, length: 2, position: 0 })
      return (await h.read(Buffer.alloc(11), 0, 11, 0)).buffer.toString()
    },
  ],
  'write in order': [
    'r+',
    async (h) => {
      await h.write('ab')
      await h.write('cd')
      return (await h.read(Buffer.alloc(11), 0, 11, 0)).buffer.toString()
    },
  ],
  'write beyond the end': [
    'r+',
    async (h) => {
      await h.write('Z', 14)
      return [(await h.stat()).size, (await h.read(Buffer.alloc(16), 0, 16, 0)).buffer.toString('hex')]
    },
  ],
  'write too much': ['r+', (h) => h.write(Buffer.alloc(2), 0, 3)],
  'write a number': ['r+', (h) => h.write(any(5))],
  'write nothing': ['r+', async (h) => (await h.write(Buffer.alloc(0))).bytesWritten],
  'write a read handle': ['r', (h) => h.write('x')],
  append: [
    'a+',
    async (h) => {
      await h.write('!', 0)
      await h.write('?')
      return (await h.read(Buffer.alloc(20), 0, 20, 0)).buffer.toString('utf8', 0, 13)
    },
  ],
  writev: [
    'w+',
    async (h) => {
      const { bytesWritten } = await h.writev([Buffer.from('ab'), new Uint8Array([99])])
      return [bytesWritten, (await h.read(Buffer.alloc(3), 0, 3, 0)).buffer.toString()]
    },
  ],
  'writev bad': ['w', (h) => h.writev(any([1]))],
  writeFile: [
    'r+',
    async (h) => {
      await h.writeFile('new')
      return (await h.read(Buffer.alloc(11), 0, 11, 0)).buffer.toString()
    },
  ],
  appendFile: [
    'a+',
    async (h) => {
      await h.appendFile('!')
      return (await h.stat()).size
    },
  ],
  truncate: [
    'r+',
    async (h) => {
      await h.truncate(3)
      return [(await h.stat()).size, await h.readFile('utf8')]
    },
  ],
  'truncate a read handle': ['r', (h) => h.truncate(3)],
  'truncate bad': ['r+', (h) => h.truncate(any('x'))],
  sync: ['r+', async (h) => [await h.sync(), await h.datasync()]],
  stat: ['r', async (h) => stat(await h.stat())],
  chmod: [
    'r+',
    async (h) => {
      await h.chmod(0o600)
      return stat(await h.stat())
    },
  ],
  utimes: [
    'r+',
    async (h) => {
      await h.utimes(11, 22)
      return times(await h.stat())
    },
  ],
  'utimes bad': ['r+', (h) => h.utimes(any({}), 22)],
  fd: ['r', async (h) => typeof h.fd],
  'read after close': [
    'r',
    async (h) => {
      await h.close()
      return h.read(Buffer.alloc(1))
    },
  ],
  'stat after close': [
    'r',
    async (h) => {
      await h.close()
      return [h.fd, await h.stat()]
    },
  ],
  'sync after close': [
    'r',
    async (h) => {
      await h.close()
      return h.sync()
    },
  ],
  'close twice': ['r', async (h) => [await h.close(), await h.close()]],
  'close event': [
    'r',
    async (h) => {
      let n = 0
      ;(h as unknown as EventEmitter).on('close', () => n++)
      await h.close()
      return n
    },
  ],
  'read stream': [
    'r',
    async (h) => {
      let all = ''
      for await (const piece of h.createReadStream({ encoding: 'utf8', start: 2, end: 6, highWaterMark: 2 })) all += piece
      return all
    },
  ],
  'write stream': [
    'r+',
    async (h) => {
      const s = h.createWriteStream({ start: 3 })
      s.write('A')
      s.end('B')
      await new Promise<void>((resolve) => s.on('close', () => resolve()))
      return [s.bytesWritten, h.fd]
    },
  ],
  lines: [
    'r',
    async (h) => {
      const lines: string[] = []
      for await (const line of h.readLines()) lines.push(line)
      return lines
    },
  ],
  'lines as events': [
    'r+',
    async (h) => {
      await h.writeFile('one\ntwo\r\n\rthree')
      const lines: string[] = []
      const reader = h.readLines({ start: 0 })
      reader.on('line', (line) => lines.push(line))
      await new Promise<void>((resolve) => reader.once('close', () => resolve()))
      return lines
    },
  ],
  'a stream of a handle that is closed': [
    'r',
    async (h) => {
      const stream = h.createReadStream()
      const closed = new Promise((resolve) => stream.once('close', () => resolve(undefined)))
      void h.close()
      await closed
      return [stream.destroyed, stream.pending, stream.bytesRead]
    },
  ],
  'properties of streams': [
    'r+',
    async (h) => {
      const { autoClose, start, end, flags, path } = h.createReadStream({ autoClose: false, start: 2 }) as unknown as Record<
        string,
        unknown
      >
      return [autoClose, start, end, flags, path]
    },
  ],
  'web stream locked': ['r', async (h) => [typeof h.readableWebStream(), h.readableWebStream()]],
  'web stream of a handle that is closed': [
    'r',
    async (h) => {
      const reader = h.readableWebStream().getReader()
      await reader.read()
      void h.close()
      return [(await reader.read()).done, await reader.closed]
    },
  ],
  'write odd hex': ['r+', (h) => h.write('abc', 0, 'hex')],
  'write hex': ['r+', async (h) => [await h.write('4142', 0, 'hex'), (await h.readFile()).subarray(0, 3).toString()]],
  'writev nothing': ['r+', async (h) => (await h.writev([])).bytesWritten],
  'readFile into a buffer': ['r', async (h) => (await h.readFile(any({ buffer: Buffer.alloc(11) }))).toString()],
  'readFile aborted': ['r', (h) => h.readFile({ signal: AbortSignal.abort('no') })],
  'chmod, chown bad': [
    'r',
    async (h) => [await h.chmod(any('x')).catch(String), await h.chown(-5, 0).catch(String), await h.chown(any('1'), 0)],
  ],
  'utimes before 1970': [
    'r+',
    async (h) => {
      await h.utimes(new Date(-1500), new Date(-5_000_000_000))
      return times(await h.stat())
    },
  ],
  'stat bigint': ['r', async (h) => typeof (await h.stat({ bigint: true })).mtimeNs],
  'disposed of': [
    'r',
    async (h) => {
      await h[Symbol.asyncDispose]()
      return h.fd
    },
  ],
  'web stream': [
    'r',
    async (h) => {
      let n = 0
      for await (const piece of any(h.readableWebStream()) as AsyncIterable<Uint8Array>) n += piece.byteLength
      return n
    },
  ],
}

const compare = compareWithNode()
test.concurrent.for(Object.entries(handles))('%s', ([, [flags, run]], context) =>
  compare(context, async (fs, at) => {
    const handle = await fs.open(at('file'), flags)
    try {
      return await run(handle)
    } finally {
      await handle.close()
    }
  }),
)
