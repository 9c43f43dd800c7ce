// `npm run bench -- churn`: the disk space of a server whose objects are replaced all the time, beside the previous release. Both get the same
// multipart uploads at the same pace, and every fifth upload is aborted.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { contentOf } from '../endurance/content.ts'
import { diskBytesOf } from '../endurance/usage.ts'
import { completionOf, elementsOf, type Reply, sendS3 } from '../support/plain-s3.ts'
import { previousRelease } from '../support/previous-release.ts'
import { program } from '../support/program.ts'
import { ROOT_KEY, type RunningServer, runServerOf } from '../support/server.ts'
import { sleep } from './cpu.ts'

const KEYS = 16
const UPLOADS = 200
const PACE_MS = 500
const PART = contentOf('part', 5 << 20)
/** A server that has just started waits for its earlier clients to reconnect. */
const WARM_UP_MS = 20_000
const LATER_MS = 60_000

async function upload({ API: endpoint }: RunningServer, n: number): Promise<void> {
  const send = async (method: string, query: string, body?: Buffer | string): Promise<Reply> => {
    const reply = await sendS3({ ...ROOT_KEY, endpoint, region: 'us-east-1' }, method, `/churn/${n % KEYS}?${query}`, body)
    assert.ok(reply.status === 200 || reply.status === 204, `${method} ${query} returned ${reply.status}`)
    return reply
  }
  const id = `uploadId=${elementsOf((await send('POST', 'uploads=')).body, 'UploadId')}`
  const parts = await Promise.all([1, 2].map((number) => send('PUT', `partNumber=${number}&${id}`, PART)))
  await (n % 5 === 4 ? send('DELETE', id) : send('POST', id, completionOf(parts.map(({ headers }) => headers['etag']))))
}

const previous = await previousRelease()
if (previous.whyNot) throw new Error(previous.whyNot)
await using stack = new AsyncDisposableStack()
const folder = stack.adopt(mkdtempSync(join(tmpdir(), 'sepiola-churn-')), (path) => rmSync(path, { recursive: true, force: true }))
const sides = await Promise.all(
  Object.entries({ 'The previous release': join(previous.folder, 'dist/sepiola.js'), 'This build': program }).map(
    async ([name, file], n) => {
      const dir = join(folder, String(n))
      const server = stack.use(await runServerOf(file, dir, { MINIO_DEFAULT_BUCKETS: 'churn' }))
      return { name, server, mib: () => Math.round(diskBytesOf(dir) / 2 ** 20), sizes: [] as number[] }
    },
  ),
)
await sleep(WARM_UP_MS)
for (let n = 0; n < UPLOADS; n++) {
  for (const { sizes, mib } of sides) sizes.push(mib())
  await Promise.all([sleep(PACE_MS), ...sides.map(({ server }) => upload(server, n))])
}
await sleep(LATER_MS)
console.log(`${(KEYS * 2 * PART.length) >> 20} MiB of objects after ${(UPLOADS * 2 * PART.length) / 2 ** 20} MiB of uploads\n`)
console.log('| | Empty (MiB) | Peak (MiB) | A minute later (MiB) |\n|---|---|---|---|')
for (const { name, sizes, mib } of sides) console.log(`| ${name} | ${sizes[0]} | ${Math.max(...sizes)} | ${mib()} |`)
