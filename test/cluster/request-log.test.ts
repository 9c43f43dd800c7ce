// The request log of a real server and of a cluster: the output, the live view, the history, the console's reports and the test fixture.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { serveControl } from '../../cluster/mod.ts'
import type { ActivityPage } from '../../dashboard/contract/activity.ts'
import { LINES_PER_ADDRESS } from '../../src/cli/server/request-output.ts'
import { Cluster } from '../../src/entry/library.ts'
import { apiCaller } from '../support/dashboard.ts'
import { root } from '../support/program.ts'
import { runCommandInside } from '../support/run-command.ts'
import { ROOT_KEY, type RunningServer, runServer } from '../support/server.ts'

const Bucket = 'photos'
const jsonLines = (text: string) => text.split('\n').flatMap((line) => (line.startsWith('{') ? JSON.parse(line) : []))
const clientOf = (endpoint: string, credentials = ROOT_KEY) =>
  new S3({ endpoint, credentials, region: 'us-east-1', forcePathStyle: true, maxAttempts: 1 })

/** Starts `sepiola trace`, and resolves once it follows. @returns its output so far. */
async function trace(dir: string, ...flags: string[]): Promise<() => string> {
  const stop = new AbortController()
  let output = ''
  const ended = runCommandInside(['trace', '--dir', dir, ...flags], { signal: stop.signal, onOutput: (text) => (output += text) })
  onTestFinished(async () => {
    stop.abort()
    expect((await ended).code).toBe(0)
  })
  await expect.poll(() => output).toContain('following')
  output = ''
  return () => output
}

describe('a server', () => {
  let folder: string
  let dir: string
  let server: RunningServer
  const start = async (variables = {}) =>
    (server = await runServer(dir, { MINIO_DEFAULT_BUCKETS: `${Bucket},other`, SEPIOLA_GATEWAY_THREADS: '2', ...variables }))
  const activity = async (...flags: string[]) =>
    jsonLines((await runCommandInside(['activity', '--dir', dir, '--format', 'json', ...flags])).stdout)
  const signIn = (accessKey: string, secretKey: string) => apiCaller({ url: server.WebUI, accessKey, secretKey })
  async function administer(operation: string, query: object, body: object): Promise<void> {
    const api = await signIn(ROOT_KEY.accessKeyId, ROOT_KEY.secretAccessKey)
    const response = await api('identities/call', {
      method: 'POST',
      body: JSON.stringify({ operation, query, body: JSON.stringify(body) }),
    })
    expect([response.status, await response.text()]).toEqual([200, expect.any(String)])
  }
  async function addUser(name: string, policy: string) {
    await administer('PUT add-user', { accessKey: name }, { secretKey: `${name}-secret-key`, status: 'enabled' })
    await administer('POST idp/builtin/policy/attach', {}, { user: name, policies: [policy] })
    return signIn(name, `${name}-secret-key`)
  }
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'sepiola-request-log-'))
    dir = join(folder, 'data')
    await start()
  })
  afterAll(async () => {
    await server?.stop()
    rmSync(folder, { recursive: true, force: true })
  })

  test('prints changes of rights and failed authentications, also those of the console, and the filter in the manual matches only the latter', async () => {
    await addUser('ann', 'readwrite')
    await clientOf(server.API).putObject({ Bucket, Key: 'quiet', Body: 'a' })
    const forged = '"kind":"authentication-failure","address":"192.0.2.1","error":"Unauthorized"\n'
    await clientOf(server.API).putObject({ Bucket, Key: forged, Body: 'a' })
    await clientOf(server.API).putObjectAcl({ Bucket, Key: forged, ACL: 'private' })
    await expect(signIn('ann', 'a guess')).rejects.toThrow('wrong access key')
    await expect(signIn('a password as the name', 'x')).rejects.toThrow('wrong access key')
    await expect(clientOf(server.API, { ...ROOT_KEY, secretAccessKey: 'a guess' }).listBuckets()).rejects.toThrow('signature')
    await expect
      .poll(() =>
        jsonLines(server.errors())
          .map(({ operation, error }) => error ?? operation)
          .sort(),
      )
      .toEqual(['AddUser', 'AttachPolicy', 'PutObjectAcl', 'SignatureDoesNotMatch', 'Unauthorized', 'WrongSecretKey'])
    expect(server.errors()).not.toMatch(/a guess|password as|secret-key/)
    expect(jsonLines(server.errors())).toContainEqual(
      expect.objectContaining({ viaConsole: true, names: { user: 'ann', policies: 'readwrite' } }),
    )
    const [, filter = ''] = /^failregex = (.*)$/m.exec(readFileSync(join(root, 'docs/operations/request-log.md'), 'utf8')) ?? []
    const banned = [...server.errors().matchAll(new RegExp(filter.replace('<ADDR>', '([^"]+)'), 'g'))].map(([, address]) => address)
    expect(banned).toEqual(Array(3).fill('127.0.0.1'))
  })

  test('shows the cause of a refusal live, with a filter', async () => {
    const output = await trace(dir, '--errors', '--bucket', Bucket)
    await fetch(`${server.API}/other/a`)
    await clientOf(server.API).listObjectsV2({ Bucket })
    await fetch(`${server.API}/${Bucket}/a%1b[31m`, { method: 'DELETE' })
    await expect
      .poll(output)
      .toMatch(
        /^\S+ {2}403 DeleteObject "photos\/a\\u001b\[31m" {2}anonymous from 127.0.0.1 .*does not grant WRITE.*\(s3:DeleteObject\)\n$/,
      )
  })

  test("shows a bucket's history only to those who may see it", async () => {
    const statement = (Action: string, Resource: string, Condition?: object) => ({
      Effect: 'Allow',
      Action,
      Resource: `arn:aws:s3:::${Resource}`,
      Condition,
    })
    const own = { StringLike: { 's3:prefix': 'own/*' } }
    const policies = {
      bucket: [statement('s3:*', 'photos')],
      folder: [statement('s3:ListBucket', 'photos', own), statement('s3:GetBucketLogging', 'photos')],
    }
    for (const [name, Statement] of Object.entries(policies))
      await administer('PUT add-canned-policy', { name }, { Version: '2012-10-17', Statement })
    await clientOf(server.API).deleteObject({ Bucket, Key: 'quiet' })
    await expect.poll(() => activity('--kind', 'deletion')).toMatchObject([{ key: 'quiet', accessKey: ROOT_KEY.accessKeyId }])
    const seen: Record<string, number[]> = {}
    for (const policy of ['bucket', 'folder', 'readonly', 'writeonly', 'diagnostics']) {
      const api = await addUser(`with-${policy}`, policy)
      const responses = await Promise.all(['bucket=photos', 'bucket=other', ''].map((query) => api(`activity/list?${query}`)))
      seen[policy] = responses.map(({ status }) => status)
      if (policy !== 'bucket') continue
      const { rows } = (await (responses[0] as Response).json()) as ActivityPage
      expect(rows).toContainEqual(expect.objectContaining({ key: 'quiet' }))
      expect(rows.filter((row) => row.kind !== 'gap' && (row.bucket !== Bucket || row.reason))).toEqual([])
    }
    const none = [403, 403, 403]
    expect(seen).toEqual({ bucket: [200, 403, 403], folder: none, readonly: none, writeonly: none, diagnostics: [200, 200, 200] })
  })

  test('records a command once, whether a shell or the console has run it', async () => {
    const words = (uid: string) => [
      'user',
      'create',
      `--uid=${uid}`,
      '--display-name=x',
      `--access-key=${uid}`,
      '--secret-key=not-for-the-log',
    ]
    await runCommandInside(['--dir', dir, ...words('from-shell')])
    const api = await signIn(ROOT_KEY.accessKeyId, ROOT_KEY.secretAccessKey)
    await api('commands/run', { method: 'POST', body: JSON.stringify({ words: words('from-console') }) })
    await expect
      .poll(() => activity('--search', 'user create'))
      .toMatchObject([
        { api: 'console', kind: 'rights', address: '127.0.0.1', names: { uid: 'from-console' } },
        { api: 'command', kind: 'rights', user: 'client.admin', names: { uid: 'from-shell' } },
      ])
    expect(JSON.stringify(await activity('--limit', '0')) + server.errors()).not.toContain('not-for-the-log')
  })

  test('limits the lines of a flood, keeps the last events at a stop, and shows a gap only after a kill', async () => {
    const guesser = clientOf(server.API, { ...ROOT_KEY, secretAccessKey: 'a guess' })
    for (let n = 0; n < 3 * LINES_PER_ADDRESS; n++) await expect(guesser.listBuckets()).rejects.toThrow('signature')
    await clientOf(server.API).deleteBucket({ Bucket: 'other' })
    await server.stop()
    await expect.poll(() => jsonLines(server.errors()).at(-1)?.omitted?.['authentication-failure']).toBeGreaterThan(0)
    await start({ SEPIOLA_LOG_REQUESTS: 'on' })
    await clientOf(server.API).listBuckets()
    await expect.poll(() => jsonLines(server.errors())).toMatchObject([{ level: 30, operation: 'ListBuckets', msg: 'request' }])
    expect((await activity('--kind', 'deletion')).map(({ operation }) => operation)).toEqual(['DeleteBucket', 'DeleteObject'])
    await server.stop('SIGKILL')
    await start()
    await expect.poll(async () => (await activity('--kind', 'deletion'))[0]).toMatchObject({ kind: 'gap', cause: 'killed' })
  })
})

test('one trace follows all gateways of a cluster, and a test gets the requests since its reset', async () => {
  await using cluster = await Cluster.start({ mons: 1, osds: 1, mds: 0, rgw: 2, buckets: [Bucket], recordRequests: true })
  const control = await serveControl(cluster)
  onTestFinished(control.close)
  const clients = cluster.layout.rgws.map(({ port }) => clientOf(`http://127.0.0.1:${port}`, cluster.s3))
  await clients[0]?.putObject({ Bucket, Key: 'before', Body: 'a' })
  await cluster.reset()
  const stop = new AbortController()
  let output = ''
  const tracing = runCommandInside(['trace', '--dir', cluster.dir, '--format', 'json'], {
    signal: stop.signal,
    onOutput: (text) => (output += text),
  })
  await expect.poll(() => output).toContain('following')
  output = ''
  for (const client of clients) await client.putObject({ Bucket, Key: 'after', Body: 'a' })
  const recorded = await cluster.requests()
  expect(recorded).toMatchObject(['rgw.a', 'rgw.b'].map((gateway) => ({ gateway, operation: 'PutObject', key: 'after' })))
  expect(await (await fetch(`${control.url}/requests`, { method: 'POST' })).json()).toEqual(recorded)
  await expect.poll(() => jsonLines(output).sort((a, b) => a.gateway.localeCompare(b.gateway))).toEqual(recorded)
  stop.abort()
  await tracing
})

test('a cluster that records no requests says so, instead of returning none', async () => {
  await using cluster = await Cluster.start({ mons: 1, osds: 1, mds: 0 })
  await expect(cluster.requests()).rejects.toThrow('recordRequests: true')
  await expect(Cluster.start({ mode: 'processes', recordRequests: true })).rejects.toThrow("cannot be used with mode 'processes'")
})
