// The result of FileHandle.readLines: a readline Interface, as in Node, that is also an iterator. Unlike Node's it reads nothing until it has a
// consumer, so a loop that begins late still gets every line.
import type { Interface } from 'node:readline'
import { createInterface } from 'node:readline'
import { codedError } from './errors.ts'
import type { ReadStream } from './streams.ts'

export type LineReader = Interface & AsyncIterableIterator<string> & AsyncDisposable

export function lineReader(input: ReadStream): LineReader {
  const reader = createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY })
  const listenForLines = reader[Symbol.asyncIterator].bind(reader)
  let isClosed = false
  let failure: Error | undefined
  input.pause()
  reader.once('close', () => {
    isClosed = true
  })
  // A failure before the first consumer is reported to the loop that comes later.
  const deferFailure = (): void => {}
  reader.on('error', deferFailure)
  // readline waits forever for an input that is destroyed before its end.
  input.once('close', () => {
    if (isClosed) return
    failure = input.errored ?? codedError('ERR_STREAM_PREMATURE_CLOSE', 'Premature close')
    reader.close()
  })
  reader.on('newListener', function start(event: string) {
    if (event !== 'line' && event !== 'close') return
    reader.off('newListener', start).off('error', deferFailure)
    // After an explicit pause(), resume() starts the input.
    if (!isClosed && !(reader as { paused?: boolean }).paused) input.resume()
  })

  let heard: AsyncIterable<string> | undefined
  /** As in Node, an iterator keeps every line from the moment at which it is created. */
  const listen = (): AsyncIterable<string> | undefined => (heard ??= isClosed ? undefined : listenForLines())
  async function* iterate(): AsyncGenerator<string, undefined> {
    try {
      yield* listen() ?? []
      if (failure) throw failure
    } finally {
      if (!isClosed) reader.close()
      if (input.autoClose) input.destroy()
    }
  }
  const lines = iterate()
  return Object.assign(reader, {
    next: () => lines.next(),
    return: () => lines.return(undefined),
    throw: (error: unknown) => lines.throw(error),
    [Symbol.asyncIterator]() {
      listen()
      return lines
    },
    async [Symbol.asyncDispose]() {
      if (!isClosed) reader.close()
      await lines.return(undefined)
    },
  })
}
