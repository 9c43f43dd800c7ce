// `rbd bench`: runs concurrent reads or writes of a fixed size. It prints one line per second and a summary.

import { parseSize, releaseBuffer } from '../../base/mod.ts'
import { Image } from '../../rbd/mod.ts'
import { HIDDEN_VALUE } from '../common/declaration.ts'
import { wholeNumber } from '../common/globals.ts'
import { UsageError } from '../common/io.ts'
import { bytesText, json } from '../common/text.ts'
import { IMAGE, rbdCommand } from './command.ts'
import { imageSpec, openIo } from './spec.ts'

export const bench = rbdCommand({
  name: 'bench',
  summary: 'Benchmarks reads or writes on an image.',
  arguments: { IMAGE },
  flags: {
    'io-type': { value: 'read|write|readwrite', isRequired: true, help: 'the type of I/O' },
    'io-size': { value: '4K', help: 'the size of each operation' },
    'io-threads': { value: '16', help: 'the number of concurrent operations' },
    'io-total': { value: '1G', help: 'the total amount of data to transfer' },
    'io-pattern': { value: 'seq|rand|full-seq', help: 'the access pattern (default: seq)' },
    'rw-mix-read': HIDDEN_VALUE,
  },
  async run({ args, flags, io, connect }) {
    const spec = imageSpec(flags, args[0], 'none')
    const type = flags['io-type']
    if (type !== 'write' && type !== 'read' && type !== 'readwrite' && type !== 'rw')
      throw new UsageError('rbd bench requires --io-type read, write or readwrite')
    const pattern = flags['io-pattern'] ?? 'seq'
    if (pattern !== 'seq' && pattern !== 'rand' && pattern !== 'full-seq')
      throw new UsageError(`invalid value '${pattern}' for --io-pattern: expected seq, rand or full-seq`)
    const size = parseSize('--io-size', flags['io-size'] ?? '4K', 'B')
    const threads = wholeNumber('--io-threads', flags['io-threads'], 16, 1, 1024)
    const total = parseSize('--io-total', flags['io-total'] ?? '1G', 'B')
    const reads = type === 'read' ? 100 : type === 'write' ? 0 : wholeNumber('--rw-mix-read', flags['rw-mix-read'], 50, 0, 100)
    if (size === 0) throw new UsageError('--io-size must be greater than 0')
    const rados = await connect()
    const image = await Image.open(await openIo(rados, spec), spec.image, { readOnly: type === 'read' })
    try {
      const slots = Math.floor(image.size / size)
      if (slots === 0) throw new UsageError(`image ${spec.image} is smaller than --io-size ${size}; use a smaller --io-size`)
      const { clock, random } = rados.env
      const data = random.bytes(size)
      // With seq, each lane covers its own part of the image. With full-seq, all lanes share one pass over the image.
      const perLane = Math.max(1, Math.floor(slots / threads))
      let issued = 0
      const next = (lane: number, turn: number): number => {
        if (pattern === 'rand') return random.below(slots)
        if (pattern === 'full-seq') return issued % slots
        return (lane * perLane + (turn % perLane)) % slots
      }
      const plain = io.format === 'plain'
      const shownPattern = pattern === 'rand' ? 'random' : pattern === 'seq' ? 'sequential' : 'full sequential'
      const shownType = type === 'rw' ? 'readwrite' : type
      if (plain) {
        const mix = reads > 0 && reads < 100 ? `read:write=${reads}:${100 - reads} ` : ''
        io.out(`bench  type ${shownType} ${mix}io_size ${size} io_threads ${threads} bytes ${total} pattern ${shownPattern}\n`)
        io.out('  SEC       OPS   OPS/SEC   BYTES/SEC\n')
      }
      const started = clock.monotonic()
      const count = Math.ceil(total / size)
      let done = 0
      const line = (): void => {
        const seconds = (clock.monotonic() - started) / 1000
        const rate = `${bytesText(Math.floor((done * size) / seconds))}/s`
        io.out(
          `${String(Math.round(seconds)).padStart(5)}  ${String(done).padStart(8)}  ${(done / seconds).toFixed(2).padStart(8)}  ${rate}\n`,
        )
      }
      const ticker = plain ? rados.env.timers.every(1000, line) : undefined
      const lane = async (n: number): Promise<void> => {
        for (let turn = 0; issued < count && !io.signal.aborted; turn++) {
          const at = next(n, turn) * size
          issued++
          if (reads === 100 || (reads > 0 && random.below(100) < reads)) releaseBuffer(await image.read(at, size))
          else await image.write(at, data)
          done++
        }
      }
      try {
        await Promise.all(Array.from({ length: threads }, (_, n) => lane(n)))
        if (reads < 100) await image.flush()
      } finally {
        ticker?.cancel()
      }
      const seconds = (clock.monotonic() - started) / 1000
      const bytesPerSecond = Math.floor((done * size) / seconds)
      if (plain) {
        io.out(
          `elapsed: ${Math.floor(seconds)}   ops: ${done}   ops/sec: ${(done / seconds).toFixed(2)}   bytes/sec: ${bytesText(bytesPerSecond)}/s\n`,
        )
      } else
        json(io, {
          type: shownType,
          io_size: size,
          io_threads: threads,
          bytes: total,
          pattern: shownPattern,
          elapsed: seconds,
          ops: done,
          ops_per_sec: done / seconds,
          bytes_per_sec: bytesPerSecond,
        })
      return io.signal.aborted ? 1 : 0
    } finally {
      await image.close()
    }
  },
})
