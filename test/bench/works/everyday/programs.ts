// Transfers by rclone and the AWS CLI, with their default settings. The time includes the program's start.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { run } from '../../../support/program.ts'
import { scratchFolder } from '../../scratch.ts'
import type { SingleServer } from '../../sides/single-server.ts'
import { everyday, expectSize, GIB, MIB, newBucket, SMALL_BYTES, speedOf } from './load.ts'

const FILES = 5000
const FOLDERS = 50

/** Runs a client that knows only this server. @returns standard output. */
function client(server: SingleServer, program: 'aws' | 'rclone', ...args: string[]): Promise<string> {
  const { endpoint, region, accessKeyId, secretAccessKey } = server.s3
  const aws = { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey, AWS_DEFAULT_REGION: region }
  const remote = { TYPE: 's3', PROVIDER: 'Minio', ENDPOINT: endpoint, ACCESS_KEY_ID: accessKeyId, SECRET_ACCESS_KEY: secretAccessKey }
  const rclone = Object.fromEntries(Object.entries(remote).map(([name, value]) => [`RCLONE_CONFIG_S3_${name}`, value]))
  const first = program === 'aws' ? ['--endpoint-url', endpoint, '--only-show-errors'] : []
  return server.admin(program, [...args, ...first], undefined, { ...aws, ...rclone, AWS_EC2_METADATA_DISABLED: 'true' })
}

/** Returns a function that fills a folder at its first call. The files are synced, or the kernel would write them during a measurement. */
function localFiles(fill: (folder: string) => void): () => Promise<string> {
  let folder: string | undefined
  return async () => {
    if (folder) return folder
    folder = scratchFolder()
    fill(folder)
    await run('sync', ['-f', folder])
    return folder
  }
}

const smallFiles = localFiles((folder) => {
  for (let n = 0; n < FOLDERS; n++) mkdirSync(join(folder, String(n)))
  for (let n = 0; n < FILES; n++) writeFileSync(join(folder, `${n % FOLDERS}/${n}`), randomBytes(SMALL_BYTES))
})
const largeFile = localFiles((folder) => {
  for (let bytes = 0; bytes < GIB; bytes += MIB) writeFileSync(join(folder, 'large'), randomBytes(MIB), { flag: 'a' })
})

const rcloneWork = everyday(
  ['rclone-sync'],
  async (server) => {
    const folder = await smallFiles()
    const remote = `s3:${await newBucket(server)}`
    return {
      async 'rclone-sync'() {
        const speed = await speedOf(server, FILES, () => client(server, 'rclone', 'sync', folder, remote))
        const { count, bytes } = JSON.parse(await client(server, 'rclone', 'size', '--json', '--fast-list', remote))
        assert.deepEqual({ count, bytes }, { count: FILES, bytes: FILES * SMALL_BYTES })
        return speed
      },
    }
  },
  { needs: { 'rclone-sync': 'rclone' } },
)

const awsWork = everyday(
  ['aws-up', 'aws-down'],
  async (server) => {
    const file = join(await largeFile(), 'large')
    const path = `/${await newBucket(server)}/large`
    const measure = (from: string, to: string) => speedOf(server, GIB / MIB, () => client(server, 'aws', 's3', 'cp', from, to))
    const upload = await measure(file, `s3:/${path}`)
    await expectSize(server, path, GIB)
    return {
      'aws-up': async () => upload,
      async 'aws-down'() {
        const download = join(server.dir, 'download')
        const speed = await measure(`s3:/${path}`, download)
        assert.equal((await run('cmp', [file, download])).code, 0, 'the download differs from the upload')
        rmSync(download)
        return speed
      },
    }
  },
  { needs: { 'aws-up': 'aws', 'aws-down': 'aws' } },
)

export const programWorks = [rcloneWork, awsWork]
