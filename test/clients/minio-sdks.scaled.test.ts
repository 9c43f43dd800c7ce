// MinIO's Python and Go admin libraries, and the extensions of its JavaScript SDK. If MinIO is installed, each outcome is compared with its.
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Client } from 'minio'
import { AssumeRoleProvider } from 'minio/dist/esm/AssumeRoleProvider.mjs'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { unusedPort } from '../support/ports.ts'
import { exited, program, root, run, type S3Keys, spawn } from '../support/program.ts'
import { hasMinio, startMinio } from '../support/s3-peers.ts'
import { atLeast } from '../support/size.ts'
import { goCalls, pythonCalls, type SdkCall, SECRET } from './programs/minio-admin-calls.ts'

const region = 'us-east-1'
const PYTHON = join(root, '.tmp/clients/minio/bin/python3')
const GO_PROGRAM = join(root, '.tmp/clients/minio-admin-go')

/** Sepiola is the first. */
let servers: { readonly s3: S3Keys; stop(): Promise<void> }[]

function clientOf({ endpoint, accessKeyId: accessKey, secretAccessKey: secretKey }: S3Keys, more: object = {}): Client {
  const { hostname: endPoint, port } = new URL(endpoint)
  return new Client({ endPoint, port: Number(port), useSSL: false, region, accessKey, secretKey, ...more })
}

async function startServer(): Promise<(typeof servers)[number]> {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-sdks-'))
  const address = `127.0.0.1:${await unusedPort()}`
  const s3 = { endpoint: `http://${address}`, region, accessKeyId: 'ownroot', secretAccessKey: 'own-secret' }
  const env = { PATH: process.env['PATH'], MINIO_ROOT_USER: s3.accessKeyId, MINIO_ROOT_PASSWORD: s3.secretAccessKey, MINIO_BROWSER: 'off' }
  const child = spawn(process.execPath, [program, 'server', dir, '--address', address], { env, stdio: ['ignore', 'ignore', 'inherit'] })
  await vi.waitFor(async () => expect((await fetch(`${s3.endpoint}/minio/health/cluster`)).status).toBe(200), { timeout: 60_000 })
  async function stop(): Promise<void> {
    child.kill()
    await exited(child)
    rmSync(dir, { recursive: true, force: true })
  }
  return { s3, stop }
}

beforeEach(async () => {
  servers = [await startServer()]
  if (hasMinio) servers.push(await startMinio())
  for (const { s3 } of servers) await clientOf(s3).makeBucket('data')
})
afterEach(() => Promise.all(servers.map((server) => server.stop())))

async function outcomesOf(s3: S3Keys, [file = '', ...args]: readonly string[], calls: readonly SdkCall[]): Promise<object[]> {
  const signed = calls.map(({ as, ...call }) => ({ ...call, accessKey: as ?? s3.accessKeyId, secretKey: as ? SECRET : s3.secretAccessKey }))
  const { code, stdout, stderr } = await run(file, [...args, new URL(s3.endpoint).host], { input: JSON.stringify(signed) })
  expect(code, stderr).toBe(0)
  const lines = stdout.replaceAll(s3.accessKeyId, 'ROOT').trim().split('\n')
  return lines.map((line) => JSON.parse(line))
}

/** Times, the description of MinIO's drives, and the built-in policies whose admin actions Sepiola lacks in part. */
const UNLIKE = /^(updatedAt|timestamp|created|CreateDate|UpdateDate|Server|consoleAdmin|diagnostics)$/
const isEmpty = (value: unknown): boolean => !value || (typeof value === 'object' && Object.keys(value).length === 0)

/** Sorts lists, which MinIO keeps in sets. Omits fields with Go's zero value. */
function comparable(value: unknown, name = ''): unknown {
  if (name === 'policy' && typeof value === 'string' && value.startsWith('{')) return comparable(JSON.parse(value))
  if (Array.isArray(value)) return value.map((one) => JSON.stringify(comparable(one))).sort()
  if (typeof value !== 'object' || value === null) return value
  const { AccountName, Statement, quota, size, quotatype } = value as Record<string, unknown>
  if (Array.isArray(Statement) && Statement.length === 0) return {}
  // A quota has two fields for its size. MinIO fills only the field that was set.
  if (quotatype) return size || quota ? { quotatype, size: size || quota } : {}
  const fields = Object.entries(AccountName === 'ROOT' ? { ...value, Policy: undefined } : value).map(
    ([key, field]) => [key, comparable(field, key)] as const,
  )
  const kept = fields.filter(([key, field]) => !UNLIKE.test(key) && !isEmpty(field))
  return Object.fromEntries(kept.sort(([a], [b]) => a.localeCompare(b)))
}

async function check(command: readonly string[], calls: readonly SdkCall[]): Promise<void> {
  const [ours = [], theirs] = await Promise.all(servers.map(({ s3 }) => outcomesOf(s3, command, calls)))
  for (const [n, { method, error, has, differs }] of calls.entries()) {
    const name = `call ${n}, ${method}`
    if (error) expect.soft(ours[n], name).toEqual({ error })
    else expect.soft(ours[n], name).toHaveProperty('value')
    if (has) expect.soft(ours[n], name).toMatchObject({ value: has })
    if (theirs && !differs) expect.soft(comparable(ours[n]), `${name}, beside MinIO`).toEqual(comparable(theirs[n]))
  }
}

test.skipIf(!existsSync(PYTHON))('MinioAdmin of the Python SDK', () =>
  check([PYTHON, join(import.meta.dirname, 'programs/minio_admin.py')], pythonCalls),
)

// Only the release run builds the Go program.
if (atLeast('release')) test.skipIf(!existsSync(GO_PROGRAM))('the Go admin library', () => check([GO_PROGRAM], goCalls))

test('the JavaScript SDK assumes a role, lists metadata and listens for events', async () => {
  for (const { s3 } of servers) {
    const client = clientOf(s3)
    await client.putObject('data', 'a', 'text', 4, { 'Content-Type': 'text/plain', Colour: 'red' })
    expect(await Array.fromAsync(client.extensions.listObjectsV2WithMetadata('data', '', true))).toMatchObject([
      { name: 'a', size: 4, metadata: { 'X-Amz-Meta-Colour': 'red', 'content-type': 'text/plain' } },
    ])

    const Statement = [{ Effect: 'Allow', Action: ['s3:GetObject'], Resource: ['arn:aws:s3:::data/*'] }]
    const policy = JSON.stringify({ Version: '2012-10-17', Statement })
    const given = { stsEndpoint: s3.endpoint, accessKey: s3.accessKeyId, secretKey: s3.secretAccessKey, policy }
    for (const more of [{}, { region, roleArn: 'arn:xxx:xxx:xxx:xxxx', roleSessionName: 'anything', durationSeconds: 43_200 }]) {
      const session = clientOf(s3, { credentialsProvider: new AssumeRoleProvider({ ...given, ...more }) })
      expect(await session.statObject('data', 'a')).toMatchObject({ size: 4 })
      await expect(session.putObject('data', 'b', 'text')).rejects.toMatchObject({ code: 'AccessDenied' })
    }

    const events: unknown[] = []
    const listener = client.listenBucketNotification('data', 'new/', '.txt', ['s3:ObjectCreated:*'])
    listener.on('notification', (record) => events.push(record)).on('error', () => {})
    // The SDK does not tell when it has started to listen.
    await vi.waitFor(
      async () => {
        for (const key of ['new/a.bin', 'new/a.txt']) await client.putObject('data', key, 'text')
        expect(events[0]).toMatchObject({ eventName: 's3:ObjectCreated:Put', s3: { object: { key: 'new/a.txt', size: 4 } } })
      },
      { timeout: 10_000 },
    )
    listener.stop()
  }
})
