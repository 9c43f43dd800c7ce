// The files and variables around a real server: the setup file, renewed certificates, and the external key.

import { randomBytes } from 'node:crypto'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { get } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { copyPathOf } from '../../src/datadir/copies/names.ts'
import { createNodeEnv } from '../../src/env/node/mod.ts'
import { openBlockStore } from '../../src/store/mod.ts'
import { makeCertificates } from '../support/certificates.ts'
import { apiCaller } from '../support/dashboard.ts'
import { writeDeep } from '../support/directory-fixtures.ts'
import { unusedPort } from '../support/ports.ts'
import { sepiola, sepiolaOk } from '../support/program.ts'
import { ROOT_KEY, type RunningServer, runServer } from '../support/server.ts'
import { Cluster } from '../support/shipped.ts'

let folder: string
const at = (name: string): string => join(folder, name)
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'sepiola-surroundings-'))
  writeDeep(at('seed/a.txt'), 'seeded')
  writeDeep(at('setup.yaml'), 'buckets: [{ name: photos, anonymous: download, seed: seed }]\ngroups: [{ name: apps, policies: [typo] }]')
})
afterEach(() => rmSync(folder, { recursive: true }))
const PROBLEM = "the policy 'typo' does not exist"
const seeded = async (endpoint: string): Promise<string> => (await fetch(`${endpoint}/photos/a.txt`)).text()

test('the first request that reaches a starting server finds what the setup file declares', async () => {
  const address = `127.0.0.1:${await unusedPort()}`
  const starting = runServer(at('data'), { SEPIOLA_SETUP_FILE: at('setup.yaml') }, '--address', address)
  let first: string | undefined
  await expect.poll(async () => (first = await seeded(`http://${address}`)), { interval: 2, timeout: 60_000 }).toBeDefined()
  await using server = await starting
  expect(first).toBe('seeded')
  await expect.poll(server.errors).toContain(PROBLEM)
})

test.each(['inline', 'processes'] as const)(
  'a cluster in mode %s reports the problems of the file, and its snapshot has the rest',
  async (mode) => {
    const warnings: string[] = []
    await using cluster = await Cluster.start({ mode, mons: 1, osds: 1, setup: at('setup.yaml'), onWarning: (text) => warnings.push(text) })
    expect(warnings).toEqual([expect.stringContaining(PROBLEM)])
    if (mode === 'inline') await cluster.restore(await cluster.snapshot())
    expect(await seeded(cluster.s3.endpoint)).toBe('seeded')
  },
)

test('after a loss of records, the root user gets its key back, listings wait for the repair, and the setup file waits until the loss is acknowledged', async () => {
  const admin = (line: string) => sepiolaOk(['--dir', at('data'), ...line.split(' ')])
  const start = () => runServer(at('data'), {}, '--setup', at('setup.yaml'))
  {
    await using _server = await runServer(at('data'), { MINIO_DEFAULT_BUCKETS: 'kept' })
    await admin(`rados -p default.rgw.meta -N users.keys rm ${ROOT_KEY.accessKeyId}`)
  }
  const store = await openBlockStore(createNodeEnv(), at('data/.sepiola/osd.0'))
  await store.setMeta('lost_records', JSON.stringify({ why: 'a table was unreadable', marked: true }))
  await store.close()
  {
    await using server = await start()
    const s3 = new S3({ endpoint: server.API, region: 'us-east-1', maxAttempts: 1, credentials: ROOT_KEY })
    await expect(s3.listBuckets()).rejects.toThrow('an OSD has lost records')
    writeDeep(at('passphrase'), 'a long passphrase')
    const backup = await sepiola(['--dir', at('data'), 'backup', 'create', at('backup'), '--passphrase-file', at('passphrase')])
    expect([backup.code, backup.stdout + backup.stderr]).toEqual([3, expect.stringContaining('an OSD has lost records')])
    await admin('bucket check --check-objects --fix')
    expect((await s3.listBuckets()).Buckets).toMatchObject([{ Name: 'kept' }])
    await expect.poll(server.errors).toContain('the setup file has not been applied, because an OSD has lost records')
    expect(await admin('health detail')).toContain('bucket check --check-objects --fix')
    await admin('tell osd.0 clear_shards_repaired')
  }
  await using server = await start()
  expect(await seeded(server.API)).toBe('seeded')
})

test('a server starts without its console settings and their copy, and names the way to inject faults', async () => {
  await (await runServer(at('data'), {})).stop()
  const settings = at('data/.sepiola/dashboard.json')
  for (const path of [settings, copyPathOf(settings)]) writeDeep(path, '{"ho')
  await using server = await runServer(at('data'), {})
  expect([(await fetch(server.WebUI)).status, server.errors()]).toEqual([200, expect.stringContaining('dashboard.json was damaged')])
  expect((await sepiola(['cluster', 'pause', 'osd.0', '--dir', at('data')])).stderr).toContain('SEPIOLA_CONSOLE_FAULTS=on')
  const { stderr } = await sepiola(['cluster', 'cut-link', 'osd.0', 'mon.a', '--dir', at('data')])
  expect(stderr).toContain("cannot cut or heal a link in a server: run its daemons as separate processes with 'sepiola up'")
})

test('an invalid setup file stops the start before a store exists', async () => {
  writeDeep(at('setup.yaml'), 'bucket: []')
  await expect(runServer(at('data'), {}, '--setup', at('setup.yaml'))).rejects.toThrow(/unknown field 'bucket'/)
  expect(readdirSync(folder, { recursive: true }).join()).not.toContain('cluster.json')
})

test('S3 and the console take a renewed certificate, and keep the previous certificate while only one file is new', async () => {
  const [old, renewed] = [makeCertificates('old', ['127.0.0.1']), makeCertificates('renewed', ['127.0.0.1'])]
  writeDeep(at('certs/public.crt'), old.cert)
  writeDeep(at('certs/private.key'), old.key)
  await using server = await runServer(at('data'), { MINIO_DEFAULT_BUCKETS: 'photos' }, '--certs-dir', at('certs'))
  const statusOf = (url: string, ca: string) =>
    new Promise((resolve, reject) =>
      get(url, { ca, agent: false }, (response) => resolve(response.resume().statusCode)).on('error', reject),
    )
  // Proxies that were set up for an earlier release use HTTP.
  const call = await apiCaller({ url: server.WebUI.replace('https:', 'http:'), accessKey: 'demo', secretKey: ROOT_KEY.secretAccessKey })
  const statuses = async (ca: string) => [
    await statusOf(server.API, ca),
    await statusOf(server.WebUI, ca),
    (await call('browse/buckets/versioning?bucket=photos')).status,
  ]
  writeDeep(at('certs/public.crt'), renewed.cert)
  expect(await statuses(old.ca)).toEqual([200, 200, 200])
  await expect.poll(server.errors).toContain('the key does not match the certificate')
  writeDeep(at('certs/private.key'), renewed.key)
  expect(await statuses(renewed.ca)).toEqual([200, 200, 200])
})

const objectsIn = (output: string): string[] =>
  readdirSync(at(output), { recursive: true, encoding: 'utf8' })
    .filter((name) => /photos.(before|after)$/.test(name))
    .map((name) => readFileSync(join(at(output), name), 'utf8'))
    .sort()

test('objects that are encrypted under MINIO_KMS_SECRET_KEY need that key, in a server, a salvage and a copy', async () => {
  const [key, other] = [randomBytes(32).toString('base64'), randomBytes(32).toString('base64')]
  const variables = (secret: string) => ({ MINIO_DEFAULT_BUCKETS: 'photos', MINIO_KMS_SECRET_KEY: secret && `main:${secret}` })
  const clientOf = ({ API: endpoint }: RunningServer) => new S3({ endpoint, region: 'us-east-1', maxAttempts: 1, credentials: ROOT_KEY })
  const write = (server: RunningServer, Key: string) =>
    clientOf(server).putObject({ Bucket: 'photos', Key, Body: Key, ServerSideEncryption: 'AES256' })
  const read = (server: RunningServer, Key: string) =>
    clientOf(server)
      .getObject({ Bucket: 'photos', Key })
      .then(({ Body }) => Body?.transformToString(), String)
  for (const [name, secret] of Object.entries({ before: '', after: key })) {
    await using server = await runServer(at('data'), variables(secret))
    await write(server, name)
    expect([await read(server, 'before'), await read(server, name)]).toEqual(['before', name])
  }
  for (const [output, secret] of Object.entries({ without: '', with: key })) {
    await sepiola(['salvage', at('data'), at(output)], { env: variables(secret) })
    expect(objectsIn(output)).toEqual(secret ? ['after', 'before'] : ['before'])
  }
  await expect(runServer(at('data'), variables(other))).rejects.toThrow(/need the key 'main', but .* holds another key.*LOST_KEY=main/)
  await using server = await runServer(at('data'), { ...variables(other), SEPIOLA_KMS_LOST_KEY: 'main' })
  await write(server, 'later')
  expect([await read(server, 'later'), await read(server, 'after')]).toEqual(['later', expect.stringContaining("need the key 'main'")])

  const env = { SEPIOLA_BACKUP_PASSPHRASE: 'long passphrase' }
  await sepiolaOk(['--dir', at('data'), 'backup', 'create', at('backup')], { env })
  expect((await sepiola(['backup', 'extract', at('backup'), at('extracted')], { env })).stderr).toContain("need the key 'main'")
  expect(objectsIn('extracted')).toEqual(['before'])
  await using _target = await runServer(at('target'), {})
  for (const words of [
    ['migrate', at('data'), at('target'), '--dry-run'],
    ['--dir', at('target'), 'backup', 'restore', at('backup')],
  ])
    expect(Object.values(await sepiola(words, { env })).join()).toContain('MINIO_KMS_SECRET_KEY')
})

test('the health reports the only OSD as down as soon as it has been killed', async () => {
  await using _server = await runServer(at('data'), {}, '--option', 'mon_osd_beacon_timeout_ms=3600000')
  await sepiolaOk(['--dir', at('data'), 'cluster', 'kill', 'osd.0'])
  expect((await sepiola(['--dir', at('data'), 'health', 'detail'])).stdout).toContain('OSD_DOWN')
})
