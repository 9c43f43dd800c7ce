// `sepiola server` as a real process: restarts, changed credentials, health under faults, and growth into a larger cluster.
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer as createHttpsServer } from 'node:https'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { readLayout } from '../../src/datadir/layout.ts'
import { makeCertificates } from '../support/certificates.ts'
import { apiCaller } from '../support/dashboard.ts'
import { treeOf, writeDeep } from '../support/directory-fixtures.ts'
import { unusedPort } from '../support/ports.ts'
import { program, run, sepiola, sepiolaOk } from '../support/program.ts'
import { type RunningServer, runServer } from '../support/server.ts'
import { Cluster } from '../support/shipped.ts'

let folder: string
let dir: string
let servers: AsyncDisposableStack
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'sepiola-server-'))
  dir = join(folder, 'data')
  servers = new AsyncDisposableStack()
})
afterEach(async () => {
  await servers.disposeAsync()
  await sepiola(['down', '--dir', join(folder, 'second')])
  rmSync(folder, { recursive: true, force: true })
})

const secretOf = (user: string): string => (user === 'zoe' ? 'zoe-secret' : `clé de ${user}`)
const keysOf = (user: string) => ({ MINIO_ROOT_USER: user, MINIO_ROOT_PASSWORD: secretOf(user) })
const commandLine = (...flags: string[]): string[] => ['server', dir, '--address', '127.0.0.1:0', '--json', ...flags]
const clientOf = (endpoint: string, user: string, ca?: string): S3 =>
  new S3({
    ...{ endpoint, region: 'us-east-1', forcePathStyle: true, maxAttempts: 1, requestHandler: { httpsAgent: { ca } } },
    credentials: { accessKeyId: user, secretAccessKey: secretOf(user) },
  })

async function serve(env: Record<string, string>, ...flags: string[]): Promise<RunningServer> {
  return servers.use(await runServer(dir, env, ...flags))
}
const object = { Bucket: 'photos', Key: 'k' }
const read = async (s3: S3): Promise<string | undefined> => (await s3.getObject(object)).Body?.transformToString()
const health = (endpoint: string): Promise<number[]> =>
  Promise.all(
    ['live', 'ready', 'cluster', 'cluster?maintenance=true'].map(
      async (route) => (await fetch(`${endpoint}/minio/health/${route}`)).status,
    ),
  )
const admin = (line: string): Promise<string> => sepiolaOk(['--dir', dir, ...line.split(' ')])

test('acknowledged writes survive kill -9, and changed root credentials replace the old ones', async () => {
  mkdirSync(join(dir, 'photos'), { recursive: true })
  const first = await serve({ ...keysOf('first'), MINIO_DEFAULT_BUCKETS: 'logs' })
  expect((await clientOf(first.API, 'first').listBuckets()).Buckets?.map(({ Name }) => Name)).toEqual(['logs', 'photos'])
  expect((await fetch(first.WebUI)).status).toBe(200)
  await admin('user create --uid admin --display-name Zoe --access-key zoe --secret-key zoe-secret')
  expect(await sepiola(commandLine(), { env: keysOf('first') })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('already running'),
  })
  await clientOf(first.API, 'first').putObject({ ...object, Body: 'durable' })
  await first.stop('SIGKILL')

  // Another program has taken the monitor's port in the meantime.
  await using taker = createServer().listen(readLayout(join(dir, '.sepiola')).mons[0]?.port, '127.0.0.1')
  await once(taker, 'listening')
  const second = await serve(keysOf('second'))
  expect(await read(clientOf(second.API, 'second'))).toBe('durable')
  await expect(read(clientOf(second.API, 'first'))).rejects.toMatchObject({ name: 'InvalidAccessKeyId' })
  expect(await second.stop('SIGTERM')).toBe(0)

  expect(await sepiola(commandLine(), { env: keysOf('zoe') })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("by user 'admin'"),
  })
  const files = makeCertificates('test', ['127.0.0.1'])
  writeDeep(join(folder, '.minio/certs/public.crt'), files.cert)
  writeDeep(join(folder, '.minio/certs/private.key'), files.key)
  const third = await serve({ ...keysOf('third'), MINIO_ROOT_USER: 'second' })
  await expect(read(clientOf(third.API, 'second', files.ca))).rejects.toMatchObject({ name: 'SignatureDoesNotMatch' })
  await expect(read(clientOf(third.API, 'zoe', files.ca))).rejects.toMatchObject({ name: 'AccessDenied' })
  expect(readdirSync(dir).sort()).toEqual(['.sepiola', 'photos'])
})

test('a sign-in during the startup waits for the root user, and webhooks trust each usable file in CAs', async () => {
  const files = makeCertificates('test', ['127.0.0.1'])
  writeDeep(join(folder, 'certs/CAs/a-broken.crt'), files.ca.slice(0, 200))
  writeDeep(join(folder, 'certs/CAs/ca.crt'), files.ca)
  await using receiver = createHttpsServer(files, (_request, response) => response.setHeader('connection', 'close').end())
  await once(receiver.listen(0, '127.0.0.1'), 'listening')
  const hook = `https://127.0.0.1:${(receiver.address() as AddressInfo).port}`
  const env = { ...keysOf('zoe'), MINIO_DEFAULT_BUCKETS: 'photos', MINIO_NOTIFY_WEBHOOK_ENABLE: 'on', MINIO_NOTIFY_WEBHOOK_ENDPOINT: hook }
  const address = `127.0.0.1:${await unusedPort()}`
  const starting = serve(env, '--console-address', address, '--certs-dir', join(folder, 'certs'))
  const body = JSON.stringify({ accessKey: 'zoe', secretKey: secretOf('zoe') })
  const signIn = () => fetch(`http://${address}/api/session`, { method: 'POST', body })
  expect((await vi.waitFor(signIn, { interval: 5, timeout: 60_000 })).status).not.toBe(401)

  const { API, errors } = await starting
  const s3 = clientOf(API, 'zoe')
  const QueueConfigurations = [{ QueueArn: 'arn:minio:sqs::_:webhook', Events: ['s3:ObjectCreated:*' as const] }]
  await s3.putBucketNotificationConfiguration({ ...object, NotificationConfiguration: { QueueConfigurations } })
  await Promise.all([once(receiver, 'request'), s3.putObject({ ...object, Body: 'v' })])
  expect(errors()).toMatch(/cannot trust \S*a-broken\.crt/)
})

test("the gateway's thread obeys faults, a pause and a kill, and large objects cross it under a memory limit", async () => {
  const { API, WebUI, errors, stop } = await serve({
    ...keysOf('zoe'),
    MINIO_DEFAULT_BUCKETS: 'photos',
    MINIO_MEMLIMIT: '220MiB',
    SEPIOLA_CONSOLE_FAULTS: 'on',
  })
  expect(readLayout(join(dir, '.sepiola')).memoryBytes).toBe(220 << 20)
  const api = await apiCaller({ url: WebUI, accessKey: 'zoe', secretKey: secretOf('zoe') })
  const cluster = async (line: string): Promise<void> => {
    const answer = await api('commands/run', { method: 'POST', body: JSON.stringify({ words: ['cluster', ...line.split(' ')] }) })
    expect(await answer.text()).toContain('"code":0')
  }
  const s3 = clientOf(API, 'zoe')
  const Body = randomBytes(4_700_001).toString('hex')
  await s3.putObject({ ...object, Body })

  await cluster('inject rgw.a s3 GetObject --status 503 --times 1')
  await expect(read(s3)).rejects.toMatchObject({ $metadata: { httpStatusCode: 503 } })
  await cluster('kill rgw.a')
  await expect(read(s3)).rejects.toThrow(/ECONNREFUSED|ECONNRESET|socket hang up/)
  await cluster('start rgw.a')
  await cluster('pause osd.0')
  const waiting = read(s3)
  await cluster('resume osd.0')
  expect((await waiting) === Body).toBe(true)
  expect(await stop('SIGTERM')).toBe(0)
  expect(errors().trim().split('\n')).toEqual([
    expect.stringMatching(/"error":"SlowDown".*a fault was injected for 'GetObject'.*request failed/),
    expect.stringMatching(/no gateway has recorded an action of the dashboard.*cluster kill rgw.a/),
  ])
  expect(await sepiola(commandLine('--memory', '100M'))).toMatchObject({ code: 1, stderr: expect.stringContaining('100 MiB is too low') })
})

test.runIf(process.platform === 'linux')('a descriptor that the server inherits stays open, whatever names it', async () => {
  writeFileSync(join(folder, 'secret'), secretOf('zoe'))
  symlinkSync('/dev/fd/7', join(folder, 'link'))
  const script = 'MINIO_ROOT_USER=zoe MINIO_ROOT_PASSWORD_FILE="$0/link" exec "$@" 7<"$0/secret" 8<&7'
  const { stderr } = await run('sh', ['-c', script, folder, process.execPath, program, ...commandLine('--memory', '1M')])
  expect(stderr).toContain('1 MiB is too low')
})

test("MinIO's data is refused and unchanged", async () => {
  writeDeep(join(dir, '.minio.sys/format.json'))
  const before = treeOf(dir)
  expect(await sepiola(commandLine())).toMatchObject({ code: 1, stderr: expect.stringContaining("contains MinIO's data") })
  expect(treeOf(dir)).toEqual(before)
})

test('a server gains a disk and a machine, and its data moves there', async () => {
  const alone = await serve(keysOf('root'))
  await clientOf(alone.API, 'root').createBucket(object)
  await clientOf(alone.API, 'root').putObject({ ...object, Body: 'moved' })
  await admin('cluster rotate-key rgw.a')
  expect(await admin('cluster add-osd')).toBe('osd.1\n')
  expect(await alone.stop('SIGINT')).toBe(0)

  const open = await serve(keysOf('root'), '--host', '127.0.0.1')
  const flags = `--machine second --host 127.0.0.1 --osds 1 --rgw 1 --port-base 0 --s3-port 0 --detach --token ${open.join?.token}`
  await sepiolaOk(['join', '--dir', join(folder, 'second'), ...flags.split(' ')])
  const state = async () => {
    const { osdmap, pgmap } = JSON.parse(await admin('status --format json'))
    const { up } = JSON.parse(await admin('osd map default.rgw.buckets.data k --format json'))
    return [osdmap.num_up_osds, up.includes(2), up.length > 1, pgmap.pgs_by_state.map((one: { state_name: string }) => one.state_name)]
  }
  await expect.poll(state).toEqual([3, true, true, ['active+clean']])
  expect(await read(clientOf(`http://127.0.0.1:${readLayout(join(folder, 'second')).rgws[0]?.port}`, 'root'))).toBe('moved')
})

test("another machine's gateway neither restores a replaced root password nor runs without the encryption key", async () => {
  const env = { MINIO_KMS_SECRET_KEY: `main:${randomBytes(32).toString('base64')}` }
  const onSecond = (line: string, given = {}) => sepiola(['--dir', join(folder, 'second'), ...line.split(' ')], { env: given })
  const first = await serve({ ...env, ...keysOf('root'), MINIO_ROOT_PASSWORD: 'leaked-password' }, '--host', '127.0.0.1')
  const flags = `--machine second --host 127.0.0.1 --osds 0 --rgw 1 --port-base 0 --s3-port 0 --detach --token ${first.join?.token}`
  expect(await onSecond(`join ${flags}`, env)).toMatchObject({ code: 0 })
  await first.stop()
  const { API } = await serve({ ...env, ...keysOf('root') })

  await onSecond('cluster kill rgw.second-a')
  expect((await onSecond('cluster start rgw.second-a')).stderr).toContain("need the key 'main'")
  expect(await onSecond('cluster start rgw.second-a', env)).toMatchObject({ code: 0 })
  for (const endpoint of [`http://127.0.0.1:${readLayout(join(folder, 'second')).rgws[0]?.port}`, API])
    expect((await clientOf(endpoint, 'root').listBuckets()).Buckets ?? []).toEqual([])
})

test('the health routes follow the cluster', async () => {
  await using cluster = await Cluster.start({ osds: 1, store: 'block' })
  await using rados = await cluster.connect()
  const { endpoint } = cluster.s3
  expect(await health(endpoint)).toEqual([200, 200, 200, 412])
  await cluster.kill('osd.0')
  expect(await health(endpoint)).toEqual([200, 503, 503, 412])
  await cluster.start('osd.0')
  await expect.poll(() => health(endpoint)).toEqual([200, 200, 200, 412])
  await rados.monCommand({ prefix: 'osd pool set-quota', pool: '.rgw.root', field: 'max_objects', val: '1' })
  await expect.poll(() => health(endpoint)).toEqual([200, 200, 503, 412])
})

test('any credentials need loopback or an explicit choice', async () => {
  await expect(Cluster.start({ s3AnyCredentials: true, s3Host: '0.0.0.0' })).rejects.toThrow(/cannot accept any credentials on 0\.0\.0\.0/)
  const { API } = await serve({ MINIO_ROOT_USER: '', MINIO_ROOT_PASSWORD: '' }, '--s3-any-credentials')
  expect((await clientOf(API, 'test').listBuckets()).$metadata.httpStatusCode).toBe(200)
})
