// The image's `mc` against a gateway: its aliases, its refusals and its wait. test/clients/image-mc.release.test.ts compares it with MinIO's client.
import { once } from 'node:events'
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { makeCertificates } from '../../support/certificates.ts'
import { writeDeep } from '../../support/directory-fixtures.ts'
import { ownMc } from '../../support/mc.ts'
import { credentials, startFixture } from '../rgw/harness.ts'

const { accessKeyId, secretAccessKey } = credentials
const folder = mkdtempSync(join(tmpdir(), 'sepiola-mc-'))
let probes = 0
const availability = async () => ({ reads: true, writes: ++probes > 1, withoutThisMachine: true })
const { rgw, s3, stop } = await startFixture({ rgw: { buckets: ['photos', 'custom'], availability } })
afterAll(async () => {
  await stop()
  rmSync(folder, { recursive: true })
})
const env = { MC_CONFIG_DIR: folder, MC_HOST_s: rgw.endpoint.replace('//', `//${accessKeyId}:${secretAccessKey}@`) }
const mc = (line: string, more = {}) => ownMc(line.split(' '), { ...env, ...more })

test('ready waits until the cluster can write', async () => {
  const { code, stdout } = await mc('ready s')
  expect([code, stdout]).toEqual([0, expect.stringMatching(/^The cluster 's' is not ready: .*503.*\nThe cluster 's' is ready\n$/)])
})

test("an alias is stored privately beside 'local', and a variable takes precedence", async () => {
  expect((await mc(`--quiet config host add mine ${rgw.endpoint} ${accessKeyId} ${secretAccessKey}`)).code).toBe(0)
  expect(statSync(join(folder, 'config.json')).mode & 0o077).toBe(0)
  const { stdout } = await mc('alias ls')
  expect(stdout).toMatch(/^local\n.*http:\/\/localhost:9000\n.*\nmine\n/)
  expect(stdout).not.toContain(secretAccessKey)
  expect((await mc('ls mine')).stdout).toContain('photos/')
  expect((await mc('ls mine/photos', { MC_HOST_mine: rgw.endpoint })).stderr).toContain('AccessDenied')
  expect([(await mc('alias rm mine')).code, (await mc('ls mine')).code]).toEqual([0, 1])
})

test.each([
  ['ilm rule add s/photos', "'mc ilm' is not supported"],
  ['admin user disable s a', "'mc admin user disable' is not supported"],
  ['anonymous', "'mc anonymous' is not supported"],
  ['--json ls s', "'--json'"],
  ['rm --older-than 1d -r --force s/photos', "'--older-than'"],
  ['rm -r --force s', 'has no bucket'],
  ['rb --force s/photos/folder', 'is not a bucket'],
  ['mb typo/photos', 'does not begin with an alias'],
  ['cp s/photos/a s/photos/b', 'copies only from local files'],
  ['event add s/photos arn:minio:sqs::a:webhook --event ilm', "'ilm' is not supported"],
  ['alias set a ftp://host a b', 'invalid URL'],
])('mc %s is refused', async (line, reason) => {
  expect(await mc(line)).toEqual({ code: 1, stdout: '', stderr: expect.stringContaining(reason) })
})

test('an invalid variable is reported without its secret', async () => {
  const { stderr } = await mc('ls bad', { MC_HOST_bad: 'http://user:hidden' })
  expect([stderr.includes('MC_HOST_bad'), stderr.includes('hidden')]).toEqual([true, false])
})

test('the certificates in certs/CAs are trusted, and any other file there is reported', async () => {
  const files = makeCertificates('test', ['127.0.0.1'])
  await using server = createServer(files, (_request, response) => response.setHeader('connection', 'close').end('read'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const more = { MC_CONFIG_DIR: join(folder, 'tls'), MC_HOST_s: `https://127.0.0.1:${(server.address() as AddressInfo).port}` }
  expect((await mc('cat s/b/k', more)).code).toBe(1)
  writeDeep(join(folder, 'tls/certs/CAs/notes.txt'))
  writeDeep(join(folder, 'tls/certs/CAs/ca.crt'), files.ca)
  expect(await mc('cat s/b/k', more)).toEqual({ code: 0, stdout: 'read', stderr: expect.stringMatching(/cannot trust \S*notes\.txt/) })
})

const READ = { Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: 'arn:aws:s3:::custom/*' }
const setPolicy = (Statement: object) =>
  s3.putBucketPolicy({ Bucket: 'custom', Policy: JSON.stringify({ Version: '2012-10-17', Statement }) })
const statements = async (): Promise<unknown> => JSON.parse((await s3.getBucketPolicy({ Bucket: 'custom' })).Policy ?? '').Statement

test.each([READ, { ...READ, Action: 's3:*' }, { ...READ, Condition: { Bool: { 'aws:SecureTransport': 'true' } } }])(
  'anonymous set does not rewrite a custom grant: %j',
  async (statement) => {
    await setPolicy(statement)
    expect((await mc('anonymous set upload s/custom/inbox')).stderr).toContain('custom policy')
    expect(await statements()).toEqual(statement)
  },
)

test('policy set keeps the other statements of a policy', async () => {
  const deny = { ...READ, Effect: 'Deny', Resource: 'arn:aws:s3:::custom/secret' }
  await setPolicy([deny])
  await mc('policy set public s/custom')
  expect((await fetch(`${rgw.endpoint}/custom`)).status).toBe(200)
  await mc('policy set none s/custom')
  expect(await statements()).toEqual([deny])
})

test('anonymous set and get report the access that is in effect', async () => {
  const steps = [
    ['get s/photos', 'private'],
    ['set download s/photos', 'download'],
    ['set none s/photos/secret/', 'download'],
    ['set upload s/photos/inbox/', 'public'],
    ['set none s/photos', 'custom'],
    ['get s/photos/inbox/a', 'upload'],
    ['get s/photos/other/', 'private'],
  ]
  for (const [line, access] of steps) expect((await mc(`anonymous ${line}`)).stdout, line).toContain(`\`${access}\`\n`)
})
