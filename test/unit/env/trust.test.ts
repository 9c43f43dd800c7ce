// The certificates in CAs/ are trusted on a runtime that cannot change its default certificates, such as Node 22.18.
import { createServer } from 'node:https'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, test } from 'vitest'
import { makeCertificates } from '../../support/certificates.ts'
import { root, run } from '../../support/program.ts'
import { listen } from '../rgw/s3-client/harness.ts'

const moduleOf = (name: string): string => JSON.stringify(pathToFileURL(join(root, 'src/env/node', name)))

/** It runs in its own process, because trust cannot be withdrawn. */
const CLIENT = `
delete process.getBuiltinModule('node:tls').setDefaultCACertificates
const { trustCertificates } = await import(${moduleOf('trust.ts')})
const { Routes } = await import(${moduleOf('http/routes.ts')})
const { ORIGIN, CA, OTHER_CA } = process.env
const get = (options) =>
  new Promise((resolve) => {
    const request = new Routes(options, {}).to(ORIGIN).request({}, (response) => resolve(response.resume().statusCode))
    request.on('error', () => resolve('refused')).end()
  })
const before = await get({})
trustCertificates([CA])
console.log([before, await get({}), await get({ ca: OTHER_CA })].join(' '))`

test('an added authority is trusted, except by a connection that names its own', async () => {
  const { ca, cert, key } = makeCertificates('private', ['127.0.0.1'])
  await using server = await listen(createServer({ cert, key }, (_request, response) => response.end()))
  const env = { ORIGIN: `https://127.0.0.1:${server.port}`, CA: ca, OTHER_CA: makeCertificates('other', ['127.0.0.1']).ca }
  const { stdout, stderr } = await run(process.execPath, ['--input-type=module', '--eval', CLIENT], { env })
  expect(stdout, stderr).toBe('refused 200 refused\n')
})
