// The bad day of a server, from the scheduled backup through damaged sectors to the repair. Then the backup is read without the server.
import { hash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { S3 } from '@aws-sdk/client-s3'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { BackupStatus } from '../../src/backup/status-type.ts'
import { exited, program, sepiola, spawn } from '../support/program.ts'

const MiB = 1 << 20
const PATIENT = { timeout: 90_000, interval: 500 }
const MARK = 'a sector that goes bad'
const Bucket = 'photos'

const randomWithMark = (size: number, markAt: number): Buffer => {
  const data = randomBytes(size)
  data.write(MARK, markAt)
  return data
}

test('scheduled backups run, sectors fail, and a repair from the backups makes every byte right', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-story-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const [data, backups, passphrase] = ['data', 'backups', 'passphrase'].map((name) => join(folder, name)) as [string, string, string]
  writeFileSync(passphrase, 'a long sentence\n')

  async function serve(dir: string, user: string, variables: Record<string, string> = {}) {
    const child = spawn(process.execPath, [program, 'server', dir, '--address', '127.0.0.1:0', '--json'], {
      env: { ...process.env, HOME: folder, MINIO_BROWSER: 'off', MINIO_ROOT_USER: user, MINIO_ROOT_PASSWORD: 'password', ...variables },
    })
    const stop = () => child.kill() && exited(child)
    onTestFinished(async () => void (await stop()))
    let output = ''
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk))
    const endpoint = JSON.parse((await once(createInterface(child.stdout), 'line'))[0]).API as string
    const clientOf = (accessKeyId: string) =>
      new S3({
        endpoint,
        region: 'us-east-1',
        credentials: { accessKeyId, secretAccessKey: 'password' },
        forcePathStyle: true,
        maxAttempts: 1,
      })
    return { s3: clientOf(user), clientOf, stop, output: () => output }
  }
  const run = (...words: string[]) => sepiola(['--dir', data, ...words])
  const backup = (verb: string, ...words: string[]) => run('backup', verb, backups, '--passphrase-file', passphrase, ...words)
  const health = async (): Promise<string> => (await run('health', 'detail')).stdout
  /** Waits for a scheduled backup that begins after this call. */
  async function nextBackup(): Promise<NonNullable<BackupStatus['latest']>> {
    const since = new Date().toISOString()
    return vi.waitFor(async () => {
      const [status] = JSON.parse((await run('backup', 'status', '--format', 'json')).stdout) as BackupStatus[]
      if (!status?.latest || status.latest.started < since) throw new Error('no new backup yet')
      return status.latest
    }, PATIENT)
  }
  async function everything(s3: S3) {
    const { Versions = [] } = await s3.listObjectVersions({ Bucket })
    const read = async ({ Key, VersionId }: (typeof Versions)[number]) => {
      const { Body, $metadata: _, ...headers } = await s3.getObject({ Bucket, Key, VersionId })
      return { Key, ...headers, digest: hash('sha256', (await Body?.transformToByteArray()) ?? '') }
    }
    return Promise.all(Versions.map(read))
  }

  const schedule = { SEPIOLA_BACKUP_TARGET: backups, SEPIOLA_BACKUP_PASSPHRASE_FILE: passphrase, SEPIOLA_BACKUP_EVERY: '5s' }
  let server = await serve(data, 'first-root', schedule)
  await server.s3.createBucket({ Bucket })
  await server.s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
  const bodies = {
    'cat.jpg': randomWithMark(9000, 0),
    'films/holiday.mp4': randomWithMark(9 * MiB, 8 * MiB),
    '../intact': randomBytes(9000),
  }
  const old = await server.s3.putObject({ Bucket, Key: '../intact', Body: randomWithMark(9000, 4096) })
  const names = [`s3://photos/../intact?versionId=${old.VersionId}`]
  for (const [Key, Body] of Object.entries(bodies)) {
    const { VersionId } = await server.s3.putObject({ Bucket, Key, Body, Metadata: { owner: 'ann' }, Tagging: 'a=b' })
    if (Body.includes(MARK)) names.push(`s3://photos/${Key}?versionId=${VersionId}`)
  }
  const expected = await everything(server.s3)
  await nextBackup()
  expect(await server.stop()).toBe(0)

  const blockFile = join(data, '.sepiola/osd.0/block')
  const block = readFileSync(blockFile)
  for (let at = block.indexOf(MARK); at >= 0; at = block.indexOf(MARK, at)) block.fill(0xa5, at, at + 512)
  writeFileSync(blockFile, block)
  server = await serve(data, 'first-root', schedule)
  await expect(server.s3.getObject({ Bucket, Key: 'cat.jpg' })).rejects.toMatchObject({ name: 'InternalError' })
  await run('damage', 'scan')
  await vi.waitFor(async () => {
    const text = await health()
    for (const name of ['HEALTH_ERR', ...names]) expect(text).toContain(name)
  }, PATIENT)

  expect(await nextBackup()).toMatchObject({ unreadable: 3, lacking: 0 })
  await vi.waitFor(() => {
    for (const name of names) expect(server.output()).toContain(name)
  }, PATIENT)
  const repair = await backup('restore', '--damaged')
  expect(repair).toMatchObject({ code: 0, stdout: expect.stringContaining('repaired 3 of 3 damaged items') })
  expect(await health()).toMatch(/^HEALTH_OK/)
  expect(await everything(server.s3)).toEqual(expected)
  expect(await run('damage', 'scan')).toMatchObject({ code: 0, stdout: '' })
  expect(await nextBackup()).not.toHaveProperty('unreadable')
  expect(await server.stop()).toBe(0)

  const listed = JSON.parse((await backup('contents', '--bucket', Bucket, '--format', 'json')).stdout) as { name: string }[]
  expect(listed.map(({ name }) => name)).toEqual(expect.arrayContaining(names))
  const out = join(folder, 'out')
  expect(await backup('extract', out)).toMatchObject({ code: 0, stderr: expect.stringContaining('no valid file name') })
  for (const key of ['cat.jpg', 'films/holiday.mp4'] as const)
    expect(readFileSync(join(out, 's3/photos', key)).equals(bodies[key])).toBe(true)
  expect(readdirSync(out).sort()).toEqual(['s3', 's3-versions'])
  expect(await backup('extract', out)).toMatchObject({ code: 1, stderr: expect.stringContaining('not an empty folder') })

  const other = await serve(join(folder, 'other'), 'second-root')
  const restored = await sepiola(['--dir', join(folder, 'other'), 'backup', 'restore', backups, '--passphrase-file', passphrase])
  expect(restored).toMatchObject({ code: 0, stderr: expect.stringContaining("the root key 'first-root' was not restored") })
  expect(await everything(other.s3)).toEqual(expected)
  await expect(other.clientOf('first-root').listBuckets()).rejects.toMatchObject({ name: 'InvalidAccessKeyId' })
})
