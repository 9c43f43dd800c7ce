// Sends a request to the owner of an image's exclusive lock, as librbd does.
import type { IoCtx } from '../../src/librados/mod.ts'
import { decodeAnswers, decodeNotify, encodeNotify, type NotifyFields, type Request } from '../../src/rbd/records/notify.ts'

const WAIT_MS = 3000

/** `number` identifies the request. @returns its result or error code, or undefined if no owner replied. */
export async function askOwner<Op extends Exclude<Request['op'], 'unknown'>>(
  io: IoCtx,
  headerOid: string,
  number: number,
  op: Op,
  fields: NotifyFields<Op>,
): Promise<number | undefined> {
  let complete: (result: number | undefined) => void = () => {}
  const completed = new Promise<number | undefined>((resolve) => {
    complete = resolve
  })
  const id = { number: BigInt(number) }
  const onNotify = (payload: Uint8Array): void => {
    const message = decodeNotify(payload)
    if (message.op === 'complete' && message.id.number === id.number) complete(message.result)
  }
  const watch = await io.watch(headerOid, { onNotify }, { timeoutMs: WAIT_MS })
  const timer = io.client.env.timers.after(WAIT_MS, () => complete(undefined))
  try {
    const [answer] = decodeAnswers((await io.notify(headerOid, encodeNotify(op, { ...fields, id }), { timeoutMs: WAIT_MS })).acks)
    return answer === 0 ? await completed : answer
  } finally {
    timer.cancel()
    await watch.close().catch(() => {})
  }
}
