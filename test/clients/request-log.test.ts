// Stock `mc admin trace` and an audit receiver see the same requests from `sepiola server` as from MinIO.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { S3 } from '@aws-sdk/client-s3'
import { expect, onTestFinished, test } from 'vitest'
import { exited, spawn } from '../support/program.ts'
import { hasMinio, MC, startMinio, startSepiolaServer } from '../support/s3-peers.ts'

const Bucket = 'photos'
const Key = 'a b/名'

async function observe(start: typeof startMinio) {
  const audited: { api: Record<string, unknown>; [field: string]: unknown }[] = []
  const receiver = createServer(async (request, response) => {
    const body = await text(request)
    if (body.includes('"api"')) audited.push({ ...JSON.parse(body), token: request.headers.authorization })
    response.end()
  })
  await once(receiver.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => receiver.close().closeAllConnections())
  const peer = await start({
    MINIO_AUDIT_WEBHOOK_ENABLE_ONE: 'on',
    MINIO_AUDIT_WEBHOOK_ENDPOINT_ONE: `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`,
    MINIO_AUDIT_WEBHOOK_AUTH_TOKEN_ONE: 'token',
  })
  onTestFinished(peer.stop)
  const { endpoint, region, ...credentials } = peer.s3
  const env = { HOME: peer.dir, MC_HOST_m: endpoint.replace('//', `//${credentials.accessKeyId}:${credentials.secretAccessKey}@`) }
  const mc = spawn(MC, ['--config-dir', peer.dir, 'admin', 'trace', '--json', 'm'], { env })
  let output = ''
  mc.stdout.on('data', (chunk) => (output += chunk))
  onTestFinished(async () => void (mc.kill() && (await exited(mc))))
  await expect.poll(() => fetch(`${endpoint}/probe`, { method: 'HEAD' }).then(() => output)).toContain('HeadBucket')

  const s3 = new S3({ endpoint, region, credentials, forcePathStyle: true })
  await s3.createBucket({ Bucket })
  await s3.putObject({ Bucket, Key, Body: 'hello' })
  await (await s3.getObject({ Bucket, Key })).Body?.transformToString()
  const { UploadId } = await s3.createMultipartUpload({ Bucket, Key })
  await s3.uploadPart({ Bucket, Key, UploadId, PartNumber: 1, Body: 'part' })
  await s3.listObjects({ Bucket })
  await fetch(`${endpoint}/${Bucket}/private`)
  await s3.deleteObjects({ Bucket, Delete: { Objects: [{ Key }] } })
  await s3.listBuckets()
  const isOwn = (name: unknown): boolean => /^(s3\.)?[A-Z]/.test(String(name)) && !/HeadBucket|Trace/.test(String(name))
  const traced = () =>
    output
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line))
      .filter(({ api }) => isOwn(api))
  const entries = () => audited.filter(({ api }) => isOwn(api['name']))
  await expect.poll(() => [traced().length, entries().length]).toEqual([9, 9])
  return { traced: traced(), entries: entries() }
}

test.skipIf(!hasMinio)('mc admin trace and the audit log have the names and the fields that they have with MinIO', async () => {
  const [theirs, ours] = [await observe(startMinio), await observe(startSepiolaServer)]
  const sorted = (rows: unknown[]): string[] => rows.map((row) => JSON.stringify(row)).sort()
  const traces = ({ traced }: typeof ours) =>
    sorted(traced.map(({ api, path, statusCode, client, type }) => [api, path, statusCode, client, type]))
  expect(traces(ours)).toEqual(traces(theirs))
  const entries = (side: typeof ours) =>
    sorted(
      side.entries.map(({ api: { name, bucket, status, statusCode, objects, object }, ...entry }) => [
        [name, bucket, status, statusCode, objects ?? object],
        ['version', 'trigger', 'event', 'remotehost', 'requestPath', 'accessKey', 'token'].map((field) => entry[field]),
        ['deploymentid', 'time', 'requestID', 'userAgent', 'requestHost', 'requestHeader', 'responseHeader'].map(
          (field) => typeof entry[field],
        ),
      ]),
    )
  expect(entries(ours)).toEqual(entries(theirs))
})
