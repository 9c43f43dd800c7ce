// Writes to a cluster through all interfaces until it is killed, and records each acknowledgement with its time: load.ts DIRECTORY
// ACKNOWLEDGEMENTS INTERFACES. It is a separate process, because its clients must die together with the cluster.
import { openSync, writeSync } from 'node:fs'
import { Rados } from '../../src/librados/mod.ts'
import { type AcknowledgedChange, now } from './acknowledged.ts'
import { type Api, openApi, prepare } from './apis.ts'
import { type ApiName, type Change, contentOf, isLarge, isRemoval } from './content.ts'
import { s3Of } from './reach.ts'

const WRITERS: Readonly<Record<ApiName, number>> = { rados: 12, ec: 4, s3: 8, fs: 6, rbd: 6, mon: 4, large: 6, 'large-ec': 2, versions: 1 }
/** Of each writer; beside them every eighth write is to a key of its own. */
const CHANGING_KEYS = 5
const RETRY_MS = 50
const FIRST_WRITE_MS_MAX = 120_000
/** Large writers have one changing key each, and all write at the same moments: bursts make a stream, and pauses bound the recording. */
const BURST_EVERY_MS = 600

async function change(api: Api, change: Change, again: boolean): Promise<void> {
  if (!isRemoval(change)) return void (await api.write(change.key, contentOf(change), change.version))
  try {
    await api.remove?.(change.key)
  } catch (error) {
    // The first attempt did it, and its answer was lost.
    if (!again || (error as { code?: string }).code !== 'ENOENT') throw error
  }
}

async function writer(name: ApiName, api: Api, number: number, acknowledge: (change: AcknowledgedChange) => void): Promise<never> {
  let [changes, news] = [0, 0]
  const keys = isLarge(name) ? 1 : CHANGING_KEYS
  for (;;) {
    if (isLarge(name)) await new Promise((resolve) => setTimeout(resolve, BURST_EVERY_MS - (Date.now() % BURST_EVERY_MS)))
    const isNew = changes + news >= 8 * (news + 1)
    const changed: Change = isNew
      ? { api: name, key: `${name}-${number}-n${news++}`, version: 0 }
      : { api: name, key: `${name}-${number}-${changes % keys}`, version: Math.floor(changes++ / keys) }
    const begunAt = now()
    for (let again = false; ; again = true) {
      try {
        await change(api, changed, again)
        break
      } catch (error) {
        if (!again) process.stderr.write(`${changed.key}: ${(error as Error).message}\n`)
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS))
      }
    }
    acknowledge({ ...changed, begunAt, at: now() })
  }
}

const [dir, file, apis] = process.argv.slice(2) as [string, string, string]
const rados = await Rados.connect({ dir })
const reached = { rados, s3: s3Of(dir) }
const acknowledgements = openSync(file, 'a')
const opened = await Promise.all(
  (apis.split(',') as ApiName[]).map(async (name) => {
    await prepare[name](reached)
    return [name, await openApi[name](reached)] as const
  }),
)
const unacknowledged = new Set(opened.map(([name]) => name))
setTimeout(() => {
  if (unacknowledged.size > 0) throw new Error(`no write was acknowledged through ${[...unacknowledged].join(', ')}`)
}, FIRST_WRITE_MS_MAX)
function acknowledge(change: AcknowledgedChange): void {
  writeSync(acknowledgements, `${JSON.stringify(change)}\n`)
  if (unacknowledged.delete(change.api) && unacknowledged.size === 0) process.send?.('ready')
}
for (const [name, api] of opened) for (let n = 0; n < WRITERS[name]; n++) void writer(name, api, n, acknowledge)
