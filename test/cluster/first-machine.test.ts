// A machine that has joined does everything that the cluster's first machine does.
import { X509Certificate } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { readLayout } from '../../src/datadir/layout.ts'
import { sepiola, sepiolaOk } from '../support/program.ts'
import { runCommandInside } from '../support/run-command.ts'
import { Cluster } from '../support/shipped.ts'

const folder = mkdtempSync(join(tmpdir(), 'sepiola-first-'))
const [one, two] = [join(folder, 'one'), join(folder, 'two')]
afterAll(async () => {
  await sepiola(['down', '--dir', two])
  rmSync(folder, { recursive: true, force: true })
})
const namesIn = (dir: string): string | undefined => new X509Certificate(readFileSync(join(dir, 'tls', 's3-cert.pem'))).subjectAltName

test('another machine changes the S3 settings and gets the admin key, and the first machine adopts the change', async () => {
  const first = { dir: one, machine: 'one', store: 'block', osds: 1, size: 1, rgw: 0 } as const
  {
    await using _first = await Cluster.start({ ...first, tls: true, s3Tls: true })
    const token = (await runCommandInside(['machine', 'token', 'create', '--dir', one])).stdout.trim()
    const ports = ['--port-base', '0', '--s3-port', '0']
    await sepiolaOk(['join', '--dir', two, '--token', token, '--machine', 'two', '--mons', '1', ...ports, '--detach'])
    expect((await runCommandInside(['machine', 'token', 'create', '--dir', two])).code).toBe(13)
    expect((await runCommandInside(['cluster', 'fetch-admin-key', '--dir', two])).code).toBe(0)
    expect((await runCommandInside(['machine', 'token', 'create', '--dir', two])).code).toBe(0)
    await runCommandInside(['down', '--dir', two])
    const change = { dir: two, s3Domains: ['s3.example'], accessKey: 'SECONDKEY', secretKey: 'second-secret', s3Port: 0 }
    await expect(Cluster.start(change)).rejects.toThrow(/machine without a gateway/)
    await using second = await Cluster.start({ ...change, rgw: 1 })
    expect([second.s3.accessKeyId, namesIn(two)]).toEqual(['SECONDKEY', expect.stringContaining('DNS:s3.example')])
    expect((await runCommandInside(['user', 'info', '--uid', 'admin', '--dir', two])).stdout).toContain('SECONDKEY')
  }
  await sepiolaOk(['up', '--dir', two, '--detach'])
  await using _first = await Cluster.start({ ...first, s3Region: 'eu-west-1', onWarning() {} })
  expect(readLayout(one).s3).toMatchObject({ accessKeyId: 'SECONDKEY', domains: ['s3.example'], region: 'eu-west-1' })
  expect(namesIn(one)).toContain('DNS:s3.example')
})
