// Hundreds of real files go in and out through S3 while an OSD and the leading monitor are killed; nothing acknowledged is lost.
// Only in the release run: thrash.scaled.test.ts has clients of S3 under faults, too.
import { createHash } from 'node:crypto'
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { Agent } from 'node:http'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { createInterface } from 'node:readline'
import { GetObjectCommand, S3Client } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { exited, hasProgram, root, run, spawn, UpCluster } from '../support/program.ts'

const haveAws = await hasProgram('aws')
/** So many files are enough, of packages that are neither native programs nor thousands of files; SEPIOLA_SYNC_ALL=1 takes everything. */
const all = process.env['SEPIOLA_SYNC_ALL'] !== undefined
const FILES = 700
const OF_ONE_MAX = { files: 200, bytes: 6 << 20 }

const filesIn = (dir: string): string[] =>
  readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
const hashTree = (dir: string): Map<string, string> =>
  new Map(filesIn(dir).map((path) => [relative(dir, path), createHash('sha256').update(readFileSync(path)).digest('hex')]))

describe.skipIf(!haveAws)('aws s3 sync under kills', () => {
  let cluster: UpCluster
  let dir: string
  beforeAll(async () => {
    cluster = await UpCluster.start(['--mds', '0'])
    dir = mkdtempSync(join(tmpdir(), 'sepiola-sync-'))
    const modules = join(root, 'node_modules')
    let files = 0
    for (const name of readdirSync(modules).filter((name) => !name.startsWith('.'))) {
      if (!all && files >= FILES) break
      const sizes = filesIn(join(modules, name)).map((path) => statSync(path).size)
      const bytes = sizes.reduce((sum, size) => sum + size, 0)
      if (!all && (sizes.length > OF_ONE_MAX.files || bytes > OF_ONE_MAX.bytes)) continue
      cpSync(join(modules, name), join(dir, 'tree', name), { recursive: true, dereference: true })
      files += sizes.length
    }
    mkdirSync(join(dir, 'back'))
  })
  afterAll(async () => {
    rmSync(dir, { recursive: true, force: true })
    await cluster?.stop()
  })

  const aws = async (...args: string[]): Promise<void> => {
    const { code, stdout, stderr } = await run('aws', ['--endpoint-url', cluster.s3.endpoint, ...args], {
      env: cluster.awsEnv(),
      timeoutMs: 500_000,
    })
    if (code !== 0) throw new Error(`aws ${args.join(' ')} failed with ${code}: ${(stderr || stdout).slice(-2000)}`)
  }

  test('there and back is byte-identical, and each OSD alone can be missed', async () => {
    const original = hashTree(join(dir, 'tree'))
    expect(original.size).toBeGreaterThanOrEqual(FILES)
    await aws('s3', 'mb', 's3://modules')

    const leader = await cluster.leader()
    const pids = new Map((await cluster.daemons()).map(({ id, pid }) => [id, pid as number]))
    const starts: Promise<string>[] = []
    // By the count of files, so that they fall into the upload on a machine of any speed.
    const faults = [
      () => process.kill(pids.get('osd.1') as number, 'SIGKILL'),
      () => process.kill(pids.get(leader) as number, 'SIGKILL'),
      () => starts.push(cluster.ok('cluster', 'start', 'osd.1'), cluster.ok('cluster', 'start', leader)),
    ]
    const upload = spawn(
      'aws',
      ['--endpoint-url', cluster.s3.endpoint, 's3', 'sync', '--no-progress', join(dir, 'tree'), 's3://modules/'],
      {
        env: { ...process.env, ...cluster.awsEnv() },
        stdio: ['ignore', 'pipe', 'inherit'],
      },
    )
    cluster.endWith(upload)
    let uploaded = 0
    for await (const line of createInterface(upload.stdout)) {
      if (line.startsWith('upload: ') && ++uploaded % Math.floor(original.size / 5) === 0) faults.shift()?.()
    }
    await Promise.all(starts)
    expect([await exited(upload), uploaded]).toEqual([0, original.size])
    await aws('s3', 'sync', '--only-show-errors', 's3://modules/', join(dir, 'back'))
    expect(hashTree(join(dir, 'back'))).toEqual(original)
    await cluster.waitForHealthOk(120_000)

    const s3 = new S3Client({
      endpoint: cluster.s3.endpoint,
      region: cluster.s3.region,
      forcePathStyle: true,
      credentials: cluster.s3,
      requestHandler: { httpAgent: new Agent({ keepAlive: true, maxSockets: 16 }) },
    })
    for (const osd of ['osd.0', 'osd.1', 'osd.2']) {
      await cluster.ok('cluster', 'kill', osd)
      const wrong: string[] = []
      const queue = [...original]
      await Promise.all(
        Array.from({ length: 16 }, async () => {
          for (let next = queue.pop(); next; next = queue.pop()) {
            const [Key, hash] = next
            const got = await s3.send(new GetObjectCommand({ Bucket: 'modules', Key }))
            const body = (await got.Body?.transformToByteArray()) as Uint8Array
            if (createHash('sha256').update(body).digest('hex') !== hash) wrong.push(Key)
          }
        }),
      )
      expect(wrong).toEqual([])
      await cluster.ok('cluster', 'start', osd)
      await cluster.waitForHealthOk()
    }
    s3.destroy()
  })
})
