// rclone's everyday commands against a running cluster, on S3 with three providers and on Swift.
import { randomBytes } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hasProgram, run, UpCluster } from '../support/program.ts'

const MODIFIED = new Date('2020-02-03T04:05:06Z')
/** Two parts or segments of 5 MiB. */
const large = randomBytes(6 << 20)
const files = { 'large.bin': large, empty: '', 'a b+c%20&.txt': 'odd name', 'dir/\u00e9\u4e16.txt': 'unicode', 'dir/deep/old.txt': 'old' }

let cluster: UpCluster
let dir: string

/** @param settings the options of the remote `r`. Each remote works in its own folder, which starts with the tree `src`. */
function remote(name: string, settings: Record<string, string>) {
  const cwd = join(dir, name)
  const write = (path: string, content: string | Buffer): void => {
    mkdirSync(dirname(join(cwd, 'src', path)), { recursive: true })
    writeFileSync(join(cwd, 'src', path), content)
    utimesSync(join(cwd, 'src', path), MODIFIED, MODIFIED)
  }
  for (const [path, content] of Object.entries(files)) write(path, content)
  const inherited = Object.keys(process.env).filter((one) => /^(AWS|OS|ST|RCLONE)_|_proxy$/i.test(one))
  const env = {
    ...Object.fromEntries(inherited.map((one) => [one, undefined])),
    ...Object.fromEntries(Object.entries(settings).map(([option, value]) => [`RCLONE_CONFIG_R_${option.toUpperCase()}`, value])),
    RCLONE_CONFIG: '/dev/null',
  }
  /** Retries are disabled, because they would hide a failed request. @returns the output, and the log. */
  async function rclone(line: string, input?: Buffer): Promise<{ out: string; log: string }> {
    const args = [...line.split(' '), '-v', '--retries=1', '--low-level-retries=1']
    const { code, stdout, stderr } = await run('rclone', args, { cwd, env, input })
    expect([code, stderr.includes('ERROR')], `${line}: ${stderr}`).toEqual([0, false])
    return { out: stdout, log: stderr }
  }
  return { cwd, write, rclone }
}

/** Leaves the bucket with the folder `moved`. */
async function everydayCommands({ cwd, write, rclone }: ReturnType<typeof remote>, bucket: string): Promise<void> {
  await rclone(`sync src r:${bucket}/tree`)
  expect((await rclone(`check src r:${bucket}/tree`)).log).toContain('5 matching files')
  rmSync(join(cwd, 'src/dir/deep'), { recursive: true })
  write('dir/new.txt', 'new')
  const { log } = await rclone(`sync --fast-list src r:${bucket}/tree`)
  expect(log.match(/\S+: (Copied|Deleted)/g)?.sort()).toEqual(['dir/deep/old.txt: Deleted', 'dir/new.txt: Copied'])
  expect((await rclone(`copy r:${bucket}/tree r:${bucket}/copied`)).log.match(/server-side copy/g)).toHaveLength(5)
  await rclone(`move r:${bucket}/copied r:${bucket}/moved`)
  await rclone(`delete r:${bucket}/tree`)
  await rclone(`touch --timestamp 2021-01-02T03:04:05 r:${bucket}/moved/empty`)
  await rclone(`rcat r:${bucket}/moved/piped.bin`, large)
  const listed = JSON.parse((await rclone(`lsjson -R --files-only r:${bucket}`)).out) as Record<string, string>[]
  const times = Object.fromEntries(listed.map(({ Path, ModTime }) => [Path, new Date(ModTime ?? '').getUTCFullYear()]))
  expect(times).toEqual({
    'moved/a b+c%20&.txt': 2020,
    'moved/dir/new.txt': 2020,
    'moved/dir/\u00e9\u4e16.txt': 2020,
    'moved/empty': 2021,
    // Some versions of rclone omit the time when they copy a segmented Swift object.
    'moved/large.bin': bucket === 'box' ? expect.any(Number) : 2020,
    'moved/piped.bin': expect.any(Number),
  })
  await rclone(`copy r:${bucket}/moved back`)
  for (const name of ['large.bin', 'piped.bin']) expect(readFileSync(join(cwd, 'back', name)).equals(large), name).toBe(true)
  expect((await rclone(`cat --offset 4 --count 4 --include a* r:${bucket}/moved`)).out).toBe('name')
}

describe.skipIf(!(await hasProgram('rclone')))('rclone', () => {
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'sepiola-rclone-'))
    cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '0'])
  })
  afterAll(async () => {
    await cluster?.stop()
    rmSync(dir, { recursive: true, force: true })
  })

  test.concurrent.each(['Minio', 'Ceph', 'Other'])('works on S3 with the provider %s', async (provider) => {
    const { endpoint, accessKeyId, secretAccessKey } = cluster.s3
    const sizes = { upload_cutoff: '5M', chunk_size: '5M', copy_cutoff: '5M' }
    const s3 = remote(provider, {
      type: 's3',
      provider,
      endpoint,
      access_key_id: accessKeyId,
      secret_access_key: secretAccessKey,
      ...sizes,
    })
    const bucket = provider.toLowerCase()
    await everydayCommands(s3, bucket)
    await s3.rclone(`backend versioning r:${bucket} Enabled`)
    await s3.rclone(`copyto -M --metadata-set colour=red --metadata-set cache-control=no-cache src/dir/new.txt r:${bucket}/moved/empty`)
    const [shown] = JSON.parse((await s3.rclone(`lsjson -M r:${bucket}/moved/empty`)).out)
    expect(shown.Metadata).toMatchObject({ colour: 'red', 'cache-control': 'no-cache' })
    expect((await s3.rclone(`lsf --s3-versions r:${bucket}/moved`)).out.match(/^empty/gm)).toHaveLength(2)
    expect(await (await fetch((await s3.rclone(`link --expire 10m r:${bucket}/moved/empty`)).out.trim())).text()).toBe('new')
    await s3.rclone(`purge r:${bucket}`)
    expect((await s3.rclone('lsf r:')).out).not.toContain(bucket)
  })

  test.concurrent('works on Swift', async () => {
    await cluster.ok('user', 'create', '--uid', 'alice', '--display-name', 'Alice')
    await cluster.ok('subuser', 'create', '--subuser', 'alice:swift', '--access', 'full', '--secret', 'secret')
    const auth = `${cluster.s3.endpoint}/auth/v1.0`
    const swift = remote('swift', { type: 'swift', auth, user: 'alice:swift', key: 'secret', chunk_size: '5M' })
    await everydayCommands(swift, 'box')
    expect(JSON.parse((await swift.rclone('size --json r:box_segments')).out)).toMatchObject({ count: 4, bytes: 2 * large.length })
    await swift.rclone('purge r:box')
    expect(JSON.parse((await swift.rclone('about --json r:')).out)).toMatchObject({ used: 0, objects: 0 })
  })
})
