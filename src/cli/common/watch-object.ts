// Prints the notifications on an object, for `rados watch` and `rbd watch`.
import type { IoCtx, RadosError } from '../../librados/mod.ts'
import { payloadText } from './hex.ts'
import type { CliIo } from './io.ts'

/** Runs until Ctrl-C is pressed or the watch is lost. */
export async function watchObject(io: IoCtx, oid: string, cli: CliIo): Promise<void> {
  let end: (error: RadosError | undefined) => void = () => {}
  const ended = new Promise<RadosError | undefined>((resolve) => {
    end = resolve
  })
  const stop = (): void => end(undefined)
  cli.signal.addEventListener('abort', stop)
  const handle = await io.watch(oid, {
    onNotify: (payload, { addr, client }) => cli.out(`NOTIFY from ${client} ${addr}\n${payloadText(payload)}`),
    onError: (error) => end(error),
  })
  try {
    cli.err(`watching ${io.poolName}/${oid} with cookie ${handle.cookie}; press Ctrl-C to stop`)
    const error = cli.signal.aborted ? undefined : await ended
    if (error) throw error
  } finally {
    cli.signal.removeEventListener('abort', stop)
    await handle.close()
  }
}
