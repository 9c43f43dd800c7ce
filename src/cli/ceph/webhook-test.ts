// `sepiola health webhook test`: queues a test event, and waits for the outcome of its delivery.
import { setTimeout as sleep } from 'node:timers/promises'
import { ask } from '../../base/commands/ask.ts'
import { SepiolaError } from '../../base/mod.ts'
import type { Rados } from '../../librados/mod.ts'
import type { CliIo } from '../common/io.ts'

const POLL_MS = 100
const PATIENCE_MS = 120_000

/** @throws SepiolaError ENOENT if no webhook is set, EIO if the delivery fails, ETIMEDOUT. */
export async function testWebhook(rados: Rados, io: CliIo): Promise<number> {
  const { signal } = io
  const { id } = await ask(rados, { prefix: 'health webhook test' }, { signal })
  for (const until = performance.now() + PATIENCE_MS; performance.now() < until; await sleep(POLL_MS, undefined, { signal })) {
    const { origin, queued, next_id, last_error } = await ask(rados, { prefix: 'health webhook show' }, { signal })
    if (origin === null) throw new SepiolaError('ENOENT', 'the health webhook was removed during the test')
    if (next_id - queued > id) {
      io.out(`${io.format === 'plain' ? `${origin} accepted test event ${id}` : JSON.stringify({ id, origin })}\n`)
      return 0
    }
    if (last_error !== null)
      throw new SepiolaError('EIO', `cannot deliver test event ${id} to ${origin}: ${last_error}; the monitors will keep trying`)
  }
  throw new SepiolaError('ETIMEDOUT', `test event ${id} is still queued after ${PATIENCE_MS / 1000} s; see 'sepiola health webhook show'`)
}
