// Where the client for remote S3 servers finds its credentials, and how it renews them. Every source is a file or a loopback server.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { resolveEndpoint } from '../../../../src/s3/client/endpoint.ts'
import { S3Client, S3CredentialsError, type SignedRequest } from '../../../../src/s3/client/mod.ts'
import { makeCertificates } from '../../../support/certificates.ts'
import { answer, errorDocument } from '../../../support/wrong-answers.ts'
import { ENDPOINT, env, listen, OBJECT, scripted } from './harness.ts'

const URL = 'https://server.invalid'
const GET = { method: 'GET', bucket: 'one', key: 'k' } as const
const keyIn = ({ headers }: SignedRequest): string => headers['authorization']?.split(/[=/]/)[1] ?? ''
const section = (name: string, key: string): string => `[${name}]\naws_access_key_id = ${key}\naws_secret_access_key = secret\n`

let dir: string
function write(name: string, text: string): string {
  writeFileSync(join(dir, name), text)
  return join(dir, name)
}
function set(variables: Record<string, string>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
}
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'sepiola-aws-'))
  for (const name of Object.keys(process.env)) if (/^AWS_|_proxy$/i.test(name)) vi.stubEnv(name, undefined)
  // No mistake may lead to the real metadata service or to STS.
  const nowhere = 'http://127.0.0.1:1'
  set({ AWS_EC2_METADATA_SERVICE_ENDPOINT: nowhere, AWS_ENDPOINT_URL_STS: nowhere })
  set({ AWS_CONFIG_FILE: join(dir, 'config'), AWS_SHARED_CREDENTIALS_FILE: join(dir, 'credentials') })
})
afterEach(() => {
  vi.unstubAllEnvs()
  rmSync(dir, { recursive: true })
})

test('an option has priority over the key in the variables, and that key over AWS_PROFILE', async () => {
  write('credentials', section('default', 'DEFAULT') + section('work', 'WORK'))
  const { ca } = makeCertificates('test', ['localhost'])
  write('config', `[profile work]\nregion = eu-west-1\nca_bundle = ${write('ca.pem', ca)}\ns3 =\n  addressing_style = virtual\n`)
  expect(await resolveEndpoint(URL)).toMatchObject({ accessKey: 'DEFAULT', defaultRegion: undefined, virtualHosted: false })
  set({ AWS_PROFILE: 'work' })
  expect(await resolveEndpoint(URL)).toMatchObject({ accessKey: 'WORK', defaultRegion: 'eu-west-1', ca, virtualHosted: true })
  set({
    AWS_ACCESS_KEY_ID: 'VARIABLE',
    AWS_SECRET_ACCESS_KEY: 'secret',
    AWS_DEFAULT_REGION: 'sa-east-1',
    AWS_CA_BUNDLE: join(dir, 'ca.pem'),
  })
  expect(await resolveEndpoint(URL)).toMatchObject({ accessKey: 'VARIABLE', defaultRegion: 'sa-east-1', ca })
  expect(await resolveEndpoint('http://server.invalid')).toMatchObject({ ca: undefined })
  expect(await resolveEndpoint('https://one.s3.amazonaws.com')).toMatchObject({ url: 'https://s3.amazonaws.com', virtualHosted: true })
  expect(await resolveEndpoint(URL, { profile: 'default' })).toMatchObject({ accessKey: 'DEFAULT' })
  expect(await resolveEndpoint(URL, { credentialsFile: write('own', section('work', 'OWN')) })).toMatchObject({ accessKey: 'OWN' })
})

test('missing credentials fail at once, and the metadata service is asked only on request', async () => {
  const paths: string[] = []
  const key = JSON.stringify({ AccessKeyId: 'ROLE', SecretAccessKey: 'secret', Token: 'token', Expiration: '2999-01-01T00:00:00Z' })
  await using metadata = await listen(
    createServer(({ url = '' }, response) => {
      paths.push(url)
      response.end(url.endsWith('/role') ? key : 'role')
    }),
  )
  set({ AWS_EC2_METADATA_SERVICE_ENDPOINT: `http://${metadata.host}` })
  await expect(resolveEndpoint(URL)).rejects.toThrow('missing credentials')
  await expect(resolveEndpoint(URL, { profile: 'none' })).rejects.toThrow("the profile 'none' is not in")
  await expect(resolveEndpoint(URL, { credentialsFile: write('own', '') })).rejects.toThrow('has no credentials in the section [default]')
  expect(paths).toEqual([])
  set({ AWS_EC2_METADATA_DISABLED: 'false' })
  expect(await resolveEndpoint(URL)).toMatchObject({ accessKey: 'ROLE', sessionToken: 'token' })
  set({ AWS_CONTAINER_CREDENTIALS_FULL_URI: `http://${metadata.host}/container/role` })
  expect([(await resolveEndpoint(URL)).accessKey, paths.at(-1)]).toEqual(['ROLE', '/container/role'])
})

test('a role is assumed with a source profile or a web identity, and again at each renewal', async () => {
  let sessions = 0
  await using sts = await listen(
    createServer(async (request, response) => {
      const action = new URLSearchParams(Buffer.concat(await Array.fromAsync(request)).toString()).get('Action')
      const key = `<AccessKeyId>${action}${++sessions}</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>`
      const result = `<Credentials>${key}<Expiration>2999-01-01T00:00:00Z</Expiration></Credentials>`
      response.end(`<${action}Response><${action}Result>${result}</${action}Result></${action}Response>`)
    }),
  )
  const role = 'arn:aws:iam::123456789012:role/backup'
  set({ AWS_ENDPOINT_URL_STS: `http://${sts.host}` })
  write('credentials', section('base', 'BASE'))
  write('config', `[profile role]\nrole_arn = ${role}\nsource_profile = base\n`)
  const endpoint = await resolveEndpoint(URL, { profile: 'role' })
  expect([endpoint.accessKey, endpoint.expiresMs, (await endpoint.renew?.())?.accessKey]).toEqual([
    'AssumeRole1',
    Date.UTC(2999, 0),
    'AssumeRole2',
  ])
  set({ AWS_WEB_IDENTITY_TOKEN_FILE: write('token', 'jwt'), AWS_ROLE_ARN: role })
  expect(await resolveEndpoint(URL)).toMatchObject({ accessKey: 'AssumeRoleWithWebIdentity3' })
})

test('a credential process supplies the key, and its failure is not hidden by another source', async () => {
  const script = write('key.cjs', "console.log(JSON.stringify({ Version: 1, AccessKeyId: 'PROCESS', SecretAccessKey: 'secret' }))")
  write('config', `[default]\ncredential_process = "${process.execPath}" "${script}"\n`)
  set({ AWS_CONTAINER_CREDENTIALS_FULL_URI: 'http://127.0.0.1:1/' })
  expect(await resolveEndpoint(URL)).toMatchObject({ accessKey: 'PROCESS' })
  write('key.cjs', 'process.exit(1)')
  await expect(resolveEndpoint(URL)).rejects.toThrow("cannot get credentials from the profile 'default'")
})

test('refused credentials are read again, once for all requests in flight', async () => {
  write('credentials', section('default', 'OLD'))
  const endpoint = await resolveEndpoint(URL)
  const renew = vi.fn(endpoint.renew)
  const expired = ({ method }: SignedRequest) => answer(400, method === 'HEAD' ? '' : errorDocument('ExpiredToken'))
  const { client } = scripted((request) => (keyIn(request) === 'NEW' ? answer(200, '', OBJECT) : expired(request)), { ...endpoint, renew })
  await expect(client.send(GET)).rejects.toBeInstanceOf(S3CredentialsError)
  write('credentials', section('default', 'NEW'))
  await Promise.all((['GET', 'HEAD', 'PUT'] as const).map((method) => client.sendOnce({ ...GET, method })))
  expect(renew).toHaveBeenCalledTimes(2)
})

test('credentials are renewed before they expire, and outlast a short failure of their source', async () => {
  const MINUTE = 60_000
  let [now, isDown, renewals] = [0, false, 0]
  const issue = () => ({ accessKey: String(now + 60 * MINUTE), secretKey: 'secret', expiresMs: now + 60 * MINUTE })
  const renew = async () => {
    renewals++
    return isDown ? Promise.reject(new S3CredentialsError('down')) : issue()
  }
  const exchange = async (request: SignedRequest) => {
    expect(Number(keyIn(request))).toBeGreaterThan(now)
    return answer(200, '', OBJECT)
  }
  const clock = { ...env.clock, now: () => now }
  const client = new S3Client({ ...env, clock }, { ...ENDPOINT, ...issue(), renew }, { transport: { exchange, close() {} } })
  for (; now < 150 * MINUTE; now += MINUTE) {
    isDown = now < 58 * MINUTE
    await client.send(GET)
  }
  expect(renewals).toBe(3)
  ;[now, isDown] = [1000 * MINUTE, true]
  await expect(client.send(GET)).rejects.toThrow('down')
})
