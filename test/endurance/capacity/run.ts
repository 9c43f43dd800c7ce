// A capacity run: one server takes many items and then the largest uploads, each at a tenth of the size and at the full size.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { multipartUpload, singlePut } from './large.ts'
import { ManyItems } from './many.ts'
import { type Cost, MeasuredServer } from './server.ts'

export interface Sizes {
  readonly objects: number
  readonly buckets: number
  readonly putMiB: number
  readonly parts: number
}

/** @throws Error if a request fails, or if any content or listing is wrong. */
export async function runCapacity({ objects, buckets, putMiB, parts }: Sizes, onCost: (cost: Cost) => void, signal?: AbortSignal) {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-capacity-'))
  using _folder = { [Symbol.dispose]: () => rmSync(folder, { recursive: true, force: true }) }
  await using server = new MeasuredServer(join(folder, 'data'), onCost)
  signal?.addEventListener('abort', () => void server.kill())
  await server.start()
  const many = new ManyItems(server, objects, buckets)
  await many.allowBuckets()
  for (const share of [0.1, 1]) await many.growTo(share)
  for (const share of [0.1, 1]) await singlePut(server, Math.ceil(putMiB * share))
  for (const share of [0.1, 1]) await multipartUpload(server, Math.ceil(parts * share))
  await many.readAll()
  assert.match(await server.command('health', 'detail'), /^HEALTH_OK/)
}
