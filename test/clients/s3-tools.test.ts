// Command-line S3 clients, unchanged, against a running cluster: each passes a put/list/range/multipart/copy/presign/delete round.
import { createHash, randomBytes } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hasProgram, run, UpCluster } from '../support/program.ts'

let cluster: UpCluster
let dir: string
const big = randomBytes(20 * 1024 * 1024)
const md5 = (data: Uint8Array): string => createHash('md5').update(data).digest('hex')

beforeAll(async () => {
  cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '0'])
  dir = mkdtempSync(join(tmpdir(), 'sepiola-clients-'))
  writeFileSync(join(dir, 'big.bin'), big)
  writeFileSync(join(dir, 'small.txt'), 'a small file\n')
})
afterAll(async () => {
  rmSync(dir, { recursive: true, force: true })
  await cluster?.stop()
})

/** A tool's command line, expected to succeed. */
async function tool(command: string, args: string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  const { code, stdout, stderr } = await run(command, args, { env: { ...cluster.awsEnv(), ...env }, cwd: dir })
  if (code !== 0) throw new Error(`${command} ${args.join(' ')} failed with ${code}: ${stderr || stdout}`)
  return stdout
}

const haveAws = await hasProgram('aws')
describe.skipIf(!haveAws)('aws', () => {
  const aws = (...args: string[]): Promise<string> => tool('aws', ['--endpoint-url', cluster.s3.endpoint, ...args])
  test('round', async () => {
    await aws('s3', 'mb', 's3://aws-bucket')
    await aws('s3', 'cp', 'big.bin', 's3://aws-bucket/dir/big.bin')
    await aws('s3', 'cp', 's3://aws-bucket/dir/big.bin', 's3://aws-bucket/copy.bin')
    await aws('s3', 'cp', 's3://aws-bucket/copy.bin', 'aws-back.bin')
    expect(md5(readFileSync(join(dir, 'aws-back.bin')))).toBe(md5(big))
    expect(await aws('s3', 'ls', 's3://aws-bucket/')).toMatch(/PRE dir\/[\s\S]*copy\.bin/)
    await aws('s3api', 'get-object', '--bucket', 'aws-bucket', '--key', 'copy.bin', '--range', 'bytes=10-19', 'aws-range.bin')
    expect(readFileSync(join(dir, 'aws-range.bin')).equals(big.subarray(10, 20))).toBe(true)
    const url = (await aws('s3', 'presign', 's3://aws-bucket/copy.bin')).trim()
    expect((await fetch(url)).status).toBe(200)
    await aws('s3', 'rm', '--recursive', 's3://aws-bucket')
    await aws('s3', 'rb', 's3://aws-bucket')
  })
})

const haveS3cmd = await hasProgram('s3cmd')
describe.skipIf(!haveS3cmd)('s3cmd', () => {
  test('round', async () => {
    const { host } = new URL(cluster.s3.endpoint)
    const s3cmd = (...args: string[]): Promise<string> =>
      tool('s3cmd', [
        '--no-ssl',
        `--host=${host}`,
        `--host-bucket=${host}`,
        `--access_key=${cluster.s3.accessKeyId}`,
        `--secret_key=${cluster.s3.secretAccessKey}`,
        `--region=${cluster.s3.region}`,
        '--config=/dev/null',
        '--no-progress',
        ...args,
      ])
    await s3cmd('mb', 's3://s3cmd-bucket')
    await s3cmd('put', '--multipart-chunk-size-mb=5', 'big.bin', 's3://s3cmd-bucket/big.bin')
    await s3cmd('cp', 's3://s3cmd-bucket/big.bin', 's3://s3cmd-bucket/copy.bin')
    await s3cmd('get', '--force', 's3://s3cmd-bucket/copy.bin', 's3cmd-back.bin')
    expect(md5(readFileSync(join(dir, 's3cmd-back.bin')))).toBe(md5(big))
    expect(await s3cmd('ls', 's3://s3cmd-bucket')).toMatch(/big\.bin[\s\S]*copy\.bin/)
    const url = (await s3cmd('signurl', 's3://s3cmd-bucket/copy.bin', '+60')).trim()
    expect(url).toMatch(/^https?:/)
    await s3cmd('del', '--recursive', '--force', 's3://s3cmd-bucket')
    await s3cmd('rb', 's3://s3cmd-bucket')
  })
})

const haveRclone = await hasProgram('rclone')
describe.skipIf(!haveRclone)('rclone', () => {
  test('round', async () => {
    const env = {
      RCLONE_CONFIG: '/dev/null',
      RCLONE_CONFIG_SEP_TYPE: 's3',
      RCLONE_CONFIG_SEP_PROVIDER: 'Ceph',
      RCLONE_CONFIG_SEP_ENDPOINT: cluster.s3.endpoint,
      RCLONE_CONFIG_SEP_ACCESS_KEY_ID: cluster.s3.accessKeyId,
      RCLONE_CONFIG_SEP_SECRET_ACCESS_KEY: cluster.s3.secretAccessKey,
      RCLONE_CONFIG_SEP_REGION: cluster.s3.region,
    }
    const rclone = (...args: string[]): Promise<string> => tool('rclone', args, env)
    await rclone('mkdir', 'sep:rclone-bucket')
    await rclone('--s3-upload-cutoff=5M', '--s3-chunk-size=5M', 'copyto', 'big.bin', 'sep:rclone-bucket/dir/big.bin')
    await rclone('copyto', 'small.txt', 'sep:rclone-bucket/small.txt')
    await rclone('copyto', 'sep:rclone-bucket/dir/big.bin', 'sep:rclone-bucket/copy.bin')
    await rclone('copyto', 'sep:rclone-bucket/copy.bin', 'rclone-back.bin')
    expect(md5(readFileSync(join(dir, 'rclone-back.bin')))).toBe(md5(big))
    expect((await rclone('lsf', '-R', 'sep:rclone-bucket')).split('\n').filter(Boolean).sort()).toEqual([
      'copy.bin',
      'dir/',
      'dir/big.bin',
      'small.txt',
    ])
    expect(await rclone('cat', '--offset', '2', '--count', '5', 'sep:rclone-bucket/small.txt')).toBe('small')
    expect((await fetch((await rclone('link', '--expire', '60s', 'sep:rclone-bucket/small.txt')).trim())).status).toBe(200)
    await rclone('purge', 'sep:rclone-bucket')
  })
})
