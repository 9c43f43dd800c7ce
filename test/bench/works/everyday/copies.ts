// Copies of objects, and ranges of the multipart object of 1 GiB that is also their largest source.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { diskBytesOf } from '../../../endurance/usage.ts'
import { completionOf, elementsOf, type Reply } from '../../../support/plain-s3.ts'
import { metered } from '../../cpu.ts'
import type { SingleServer } from '../../sides/single-server.ts'
import { newPrefix } from '../s3.ts'
import { BUCKET, pathOf, send, visit } from '../s3-requests.ts'
import { type Figure, figure } from '../work.ts'
import { everyday, expectSize, GIB, inParallel, LARGE_BYTES, MIB, newKeys, rateOf, speedOf, storedKeys } from './load.ts'

/** `aws s3 cp` transfers parts of 8 MiB, 10 at a time. */
const PARTS = GIB / LARGE_BYTES
const PARTS_AT_A_TIME = 10

/** @param sendPart returns the part's ETag. */
async function uploadInParts(server: SingleServer, path: string, sendPart: (path: string, n: number) => Promise<unknown>): Promise<Reply> {
  const id = `uploadId=${elementsOf((await send(server.s3, 'POST', `${path}?uploads=`)).body, 'UploadId')}`
  const etags: unknown[] = []
  await inParallel(PARTS, PARTS_AT_A_TIME, async (n) => {
    etags[n] = await sendPart(`${path}?partNumber=${n + 1}&${id}`, n)
  })
  return send(server.s3, 'POST', `${path}?${id}`, completionOf(etags))
}

export async function copy(server: SingleServer, source: string, path: string, headers = {}): Promise<string> {
  const [etag] = elementsOf((await send(server.s3, 'PUT', path, '', { 'x-amz-copy-source': source, ...headers })).body, 'ETag')
  assert.ok(etag, `the copy to ${path} has no ETag`)
  return etag
}

export const multipartWork = everyday(['range-64k', 'range-1m', 'copy-1g', 'copy-1g-space', 'copy-parts'], async (server, { seconds }) => {
  const key = `${newPrefix()}source`
  const source = `/${BUCKET}/${key}`
  const pool = randomBytes(LARGE_BYTES + PARTS)
  const partOf = (n: number): Buffer => pool.subarray(n, n + LARGE_BYTES)
  const rangeOf = (n: number): string => `bytes=${n * LARGE_BYTES}-${(n + 1) * LARGE_BYTES - 1}`
  await uploadInParts(server, source, async (path, n) => (await send(server.s3, 'PUT', path, partOf(n))).headers['etag'])
  const etag = String((await send(server.s3, 'HEAD', source)).headers['etag'])

  async function measureCopy(path: string, action: () => Promise<unknown>): Promise<Figure> {
    const speed = await speedOf(server, GIB / MIB, action, process.pid)
    await expectSize(server, path, GIB)
    for (const n of [0, PARTS - 1])
      assert.ok((await send(server.s3, 'GET', path, '', { range: rangeOf(n) })).body.equals(partOf(n)), `${path} differs from its source`)
    return speed
  }
  let whole: Promise<{ speed: Figure; space: Figure }> | undefined
  async function copyWhole(): NonNullable<typeof whole> {
    const before = diskBytesOf(server.dir)
    const speed = await measureCopy(`${source}-whole`, () => copy(server, source, `${source}-whole`))
    return { speed, space: { value: Math.max(0, diskBytesOf(server.dir) - before) / MIB } }
  }
  const copyPart = (path: string, n: number): Promise<string> =>
    copy(server, source, path, { 'x-amz-copy-source-range': rangeOf(n), 'x-amz-copy-source-if-match': etag })

  return {
    'range-64k': () => rateOf(server, 'range', { prefix: key, keys: GIB, bytes: 64 << 10 }, seconds, 1),
    'range-1m': () => rateOf(server, 'range', { prefix: key, keys: GIB, bytes: MIB }, seconds, 4),
    'copy-1g': async () => (await (whole ??= copyWhole())).speed,
    'copy-1g-space': async () => (await (whole ??= copyWhole())).space,
    'copy-parts': () => measureCopy(`${source}-parts`, () => uploadInParts(server, `${source}-parts`, copyPart)),
  }
})

const SOURCES = 8

export const copyWork = everyday(['copy-8m'], async (server, { seconds }) => {
  const sources = await storedKeys(server, SOURCES, LARGE_BYTES)
  const copies = newKeys(0, LARGE_BYTES)
  async function copyInTurn(): Promise<{ keys: number; elapsed: number }> {
    const began = performance.now()
    let keys = 0
    for (; performance.now() - began < seconds * 1000; keys++) await copy(server, pathOf(sources, keys % SOURCES), pathOf(copies, keys))
    return { keys, elapsed: (performance.now() - began) / 1000 }
  }
  return {
    async 'copy-8m'() {
      const { result, cost } = await metered(server.pids, copyInTurn, process.pid)
      await visit(server.s3, 'head', { ...copies, keys: result.keys })
      return figure(result.keys / result.elapsed, result.keys, cost, server)
    },
  }
})
