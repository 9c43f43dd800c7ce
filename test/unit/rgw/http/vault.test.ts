// SSE-KMS with the keys in Vault, against a server that answers as its transit engine does.
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { refusal, startFixture } from '../harness.ts'

/** It has one key, `wages`, for the token `good`. */
async function startVault() {
  const paths: string[] = []
  const keys = new Map<string, string>()
  const server = createServer(async (request, response) => {
    const answer = (status: number, body: object) =>
      response.writeHead(status, { 'content-type': 'application/json', connection: 'close' }).end(JSON.stringify(body))
    const { ciphertext = `vault:v1:${keys.size}` } = (await json(request)) as { ciphertext?: string }
    paths.push(request.url ?? '')
    if (request.headers['x-vault-token'] !== 'good') return answer(403, { errors: ['permission denied'] })
    if (!request.url?.endsWith('/wages')) return answer(400, { errors: ['encryption key not found'] })
    if (request.url.includes('/datakey/')) keys.set(ciphertext, randomBytes(32).toString('base64'))
    return answer(200, { data: { plaintext: keys.get(ciphertext), ciphertext } })
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return { server, paths, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/` }
}

test('objects open while Vault gives their keys, and those of before stay with the monitors', async () => {
  const [vault, fixture, dir] = [await startVault(), await startFixture(), mkdtempSync(join(tmpdir(), 'sepiola-vault-'))]
  onTestFinished(async () => {
    vault.server.close()
    rmSync(dir, { recursive: true })
    await fixture.stop()
  })
  const { s3, rgw } = fixture
  const [Bucket, token] = ['payroll', join(dir, 'token')]
  const write = (Key: string, SSEKMSKeyId = 'wages') =>
    s3.putObject({ Bucket, Key, Body: Key, ServerSideEncryption: 'aws:kms', SSEKMSKeyId })
  const read = async (Key: string) => (await s3.getObject({ Bucket, Key })).Body?.transformToString()
  await s3.createBucket({ Bucket })
  await write('before')
  writeFileSync(token, '\ufeffgood\r\n')
  rgw.store.context.options.set('rgw_crypt_vault_addr', vault.url)
  rgw.store.context.options.set('rgw_crypt_vault_token_file', token)
  await write('after')
  expect([await read('before'), await read('after')]).toEqual(['before', 'after'])
  for (const id of ['other', '../wages']) expect(await refusal(write('x', id))).toEqual({ name: 'KMS.NotFoundException', status: 400 })
  expect(vault.paths).toEqual(['datakey/plaintext/wages', 'decrypt/wages', 'datakey/plaintext/other'].map((path) => `/v1/transit/${path}`))
  writeFileSync(token, 'revoked')
  expect((await refusal(read('after'))).status).toBe(403)
  vault.server.close()
  expect([(await refusal(read('after'))).status, await read('before')]).toEqual([503, 'before'])
})
