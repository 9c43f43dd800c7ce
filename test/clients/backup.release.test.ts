// `sepiola backup` with a repository in real MinIO, Garage and SeaweedFS.
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { garage } from '../bench/sides/garage.ts'
import { minio } from '../bench/sides/minio.ts'
import { seaweedfs } from '../bench/sides/seaweedfs.ts'
import { findProgram } from '../bench/sides/single-server.ts'
import { UsageError } from '../bench/usage-error.ts'
import { run, type S3Keys, UpCluster } from '../support/program.ts'
import { runCommandInside } from '../support/run-command.ts'

const PEERS = { minio, garage, seaweedfs }
const Bucket = 'backups'
let cluster: UpCluster
const clientOf = (keys: S3Keys): S3 =>
  new S3({
    endpoint: keys.endpoint,
    region: keys.region,
    credentials: { ...keys },
    forcePathStyle: true,
    requestChecksumCalculation: 'WHEN_REQUIRED',
  })

function isInstalled(name: keyof typeof PEERS): boolean {
  try {
    return Boolean(PEERS[name]())
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    return false
  }
}

beforeAll(async () => {
  cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '0'], runCommandInside)
  await clientOf(cluster.s3).createBucket({ Bucket: 'data' })
})
afterAll(async () => {
  vi.unstubAllEnvs()
  await cluster?.stop()
})

for (const name of ['minio', 'garage', 'seaweedfs'] as const)
  test.skipIf(!isInstalled(name))(`a repository in ${name} is written, repaired, pruned and restored`, async () => {
    const peer = await PEERS[name]().start()
    onTestFinished(() => peer.end())
    const keys = peer.s3 as S3Keys
    const [s3, remote, target] = [clientOf(cluster.s3), clientOf(keys), `${keys.endpoint}/${Bucket}/site`]
    vi.stubEnv('SEPIOLA_BACKUP_PASSPHRASE', 'passphrase')
    vi.stubEnv('AWS_ACCESS_KEY_ID', keys.accessKeyId)
    vi.stubEnv('AWS_SECRET_ACCESS_KEY', keys.secretAccessKey)
    await remote.createBucket({ Bucket })
    const backUp = async (): Promise<{ id: string; Body: Buffer }> => {
      const Body = randomBytes(300_000)
      await s3.putObject({ Bucket: 'data', Key: 'object', Body })
      return { ...(await cluster.json<{ id: string }>('backup', 'create', target)), Body }
    }
    const prune = () => cluster.json('backup', 'prune', target, '--keep-last', '1')
    await backUp()
    const { id, Body } = await backUp()

    // A manifest is lost, and the packs of second copies are truncated or emptied.
    await remote.deleteObject({ Bucket, Key: `site/backups/${id}` })
    const { Contents: copies = [] } = await remote.listObjectsV2({ Bucket, Prefix: 'site/packs/cccccccc' })
    for (const [n, { Key }] of copies.entries()) await remote.putObject({ Bucket, Key, Body: Buffer.alloc(n * 10) })
    const repair = await cluster.run('backup', 'verify', target, '--repair')
    expect([copies.length, repair.stdout]).toEqual([2, expect.stringContaining('no backup has lost anything')])
    expect(await prune()).toMatchObject({ kept: [id], bytes_freed: expect.toSatisfy((bytes) => bytes > Body.length), notes: [] })
    expect(await cluster.ok('backup', 'verify', target)).toContain('no damage found')
    await cluster.ok('backup', 'restore', target, '--bucket', 'data', '--as', `from-${name}`)
    const restored = await s3.getObject({ Bucket: `from-${name}`, Key: 'object' })
    expect(Body.equals((await restored.Body?.transformToByteArray()) as Uint8Array)).toBe(true)

    // Garage has no versioning.
    if (name === 'garage') return
    await remote.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
    await s3.deleteObject({ Bucket: `from-${name}`, Key: 'object' })
    await backUp()
    expect(await prune()).toMatchObject({ bytes_freed: 0, notes: [expect.stringContaining('has versioning')] })
  })

test.skipIf(!isInstalled('minio'))('in MinIO, backups survive a key that cannot delete, Object Lock and delete markers', async () => {
  const peer = await minio().start()
  onTestFinished(() => peer.end())
  const home = mkdtempSync(join(tmpdir(), 'sepiola-protected-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  const root = peer.s3 as S3Keys
  async function mc(...words: string[]): Promise<void> {
    const host = root.endpoint.replace('//', `//${root.accessKeyId}:${root.secretAccessKey}@`)
    const { code, stderr } = await run(findProgram('minio-client', 'mc'), words, { env: { HOME: home, MC_HOST_peer: host } })
    expect(code, stderr).toBe(0)
  }
  const useKey = ({ accessKeyId, secretAccessKey }: Pick<S3Keys, 'accessKeyId' | 'secretAccessKey'>): void => {
    vi.stubEnv('AWS_ACCESS_KEY_ID', accessKeyId)
    vi.stubEnv('AWS_SECRET_ACCESS_KEY', secretAccessKey)
  }
  const Statement = [{ Effect: 'Allow', Action: ['s3:ListBucket', 's3:GetObject', 's3:PutObject'], Resource: ['arn:aws:s3:::*'] }]
  writeFileSync(join(home, 'policy.json'), JSON.stringify({ Version: '2012-10-17', Statement }))
  await mc('mb', '--with-lock', 'peer/locked')
  await mc('retention', 'set', '--default', 'compliance', '1d', 'peer/locked')
  await mc('admin', 'user', 'add', 'peer', 'adder', 'adder-secret')
  await mc('admin', 'policy', 'create', 'peer', 'adding', join(home, 'policy.json'))
  await mc('admin', 'policy', 'attach', 'peer', 'adding', '--user', 'adder')
  vi.stubEnv('SEPIOLA_BACKUP_PASSPHRASE', 'passphrase')
  const [s3, target] = [clientOf(cluster.s3), `${root.endpoint}/locked/site`]
  const prune = () => cluster.run('backup', 'prune', target, '--keep-last', '1')

  useKey({ accessKeyId: 'adder', secretAccessKey: 'adder-secret' })
  for (const Body of ['first', 'second', 'third']) {
    await s3.putObject({ Bucket: 'data', Key: 'protected', Body })
    await cluster.ok('backup', 'create', target)
  }
  expect(await prune()).toMatchObject({ code: 1, stderr: expect.stringContaining('s3:DeleteObject') })
  expect(await cluster.ok('backup', 'verify', target)).toContain('no damage found')
  useKey(root)
  expect(await prune()).toMatchObject({ code: 0, stdout: expect.stringContaining('kept 1 of 3') })

  await mc('rm', '--recursive', '--force', 'peer/locked/site')
  expect(await cluster.run('backup', 'create', target)).toMatchObject({ code: 1, stderr: expect.stringContaining('have been deleted') })
  const [, time = ''] = /--as-of (\S+)/.exec((await cluster.run('backup', 'list', target)).stderr) ?? []
  expect(await cluster.ok('backup', 'verify', target, '--as-of', time)).toContain('no damage found')
  await cluster.ok('backup', 'restore', target, '--as-of', time, '--bucket', 'data', '--as', 'undeleted')
  expect(await (await s3.getObject({ Bucket: 'undeleted', Key: 'protected' })).Body?.transformToString()).toBe('third')
})
