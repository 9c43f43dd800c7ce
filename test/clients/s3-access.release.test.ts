// Stock clients that set ACLs and policies, act in roles and use TLS, against a running cluster.
import { randomBytes } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hasProgram, run, UpCluster } from '../support/program.ts'
import { startTlsProxy } from '../support/tls-proxy.ts'

let cluster: UpCluster
let dir: string

beforeAll(async () => {
  cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '0'])
  dir = mkdtempSync(join(tmpdir(), 'sepiola-access-'))
  writeFileSync(join(dir, 'a.txt'), 'hello')
})
afterAll(async () => {
  rmSync(dir, { recursive: true, force: true })
  await cluster?.stop()
})

async function tool(command: string, args: string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  const { code, stdout, stderr } = await run(command, args, { env: { ...cluster.awsEnv(), ...env }, cwd: dir })
  if (code !== 0) throw new Error(`${command} ${args.join(' ')} failed with ${code}: ${stderr || stdout}`)
  return stdout
}
const unsigned = async (path: string): Promise<number> => (await fetch(`${cluster.s3.endpoint}/${path}`)).status

const [haveAws, haveS3cmd] = await Promise.all([hasProgram('aws'), hasProgram('s3cmd')])

describe.skipIf(!haveS3cmd)('s3cmd', () => {
  test('opens and closes objects', async () => {
    const { accessKeyId, secretAccessKey, endpoint } = cluster.s3
    const { host } = new URL(endpoint)
    const s3cmd = (...args: string[]): Promise<string> =>
      tool('s3cmd', [
        `--access_key=${accessKeyId}`,
        `--secret_key=${secretAccessKey}`,
        `--host=${host}`,
        `--host-bucket=${host}`,
        '--no-ssl',
        '--config=/dev/null',
        ...args,
      ])
    await s3cmd('mb', 's3://cmd-access')
    await s3cmd('put', '--acl-public', 'a.txt', 's3://cmd-access/a')
    expect(await unsigned('cmd-access/a')).toBe(200)
    expect(await s3cmd('info', 's3://cmd-access/a')).toMatch(/ACL:\s+\*anon\*: READ/)
    await s3cmd('setacl', '--acl-private', 's3://cmd-access/a')
    expect(await unsigned('cmd-access/a')).toBe(403)
    await s3cmd('setacl', '--acl-public', '--recursive', 's3://cmd-access/')
    expect(await unsigned('cmd-access/a')).toBe(200)
  })
})

// Each call takes a second. The samples of docs/s3/access-control.md and docs/s3/iam.md have it set a policy and act in a role, too.
describe.skipIf(!haveAws)('aws', () => {
  const aws = (args: string[], env?: NodeJS.ProcessEnv): Promise<string> =>
    tool('aws', ['--endpoint-url', cluster.s3.endpoint, ...args], env)
  const json = (value: object): string => JSON.stringify({ Version: '2012-10-17', Statement: value })

  test('sets policies that refuse, and takes them away', async () => {
    await aws(['s3', 'mb', 's3://aws-access'])
    await aws(['s3', 'cp', 'a.txt', 's3://aws-access/open/a'])
    await aws(['s3', 'cp', 'a.txt', 's3://aws-access/shut/a'])
    const Resource = 'arn:aws:s3:::aws-access'
    const rules = [
      { Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: `${Resource}/*` },
      { Effect: 'Deny', Principal: '*', Action: 's3:GetObject', Resource: `${Resource}/shut/*` },
    ]
    await aws(['s3api', 'put-bucket-policy', '--bucket', 'aws-access', '--policy', json(rules)])
    expect([await unsigned('aws-access/open/a'), await unsigned('aws-access/shut/a')]).toEqual([200, 403])
    await expect(aws(['s3', 'cp', 's3://aws-access/shut/a', 'back'])).rejects.toThrow('403')
    await aws(['s3api', 'delete-bucket-policy', '--bucket', 'aws-access'])
    await aws(['s3', 'cp', 's3://aws-access/shut/a', 'back'])
    expect(await unsigned('aws-access/open/a')).toBe(403)
  })

  test('makes a role, and acts in it', async () => {
    await aws(['s3', 'mb', 's3://aws-role'])
    const trust = json({ Effect: 'Allow', Principal: { AWS: 'arn:aws:iam:::root' }, Action: 'sts:AssumeRole' })
    await aws(['iam', 'create-role', '--role-name', 'lister', '--assume-role-policy-document', trust])
    const may = json({ Effect: 'Allow', Action: 's3:ListBucket', Resource: '*' })
    await aws(['iam', 'put-role-policy', '--role-name', 'lister', '--policy-name', 'list', '--policy-document', may])
    const assumed = await aws([
      'sts',
      'assume-role',
      '--role-arn',
      'arn:aws:iam:::role/lister',
      '--role-session-name',
      'test',
      '--output',
      'json',
    ])
    const { Credentials } = JSON.parse(assumed) as { Credentials: Record<'AccessKeyId' | 'SecretAccessKey' | 'SessionToken', string> }
    const env = {
      AWS_ACCESS_KEY_ID: Credentials.AccessKeyId,
      AWS_SECRET_ACCESS_KEY: Credentials.SecretAccessKey,
      AWS_SESSION_TOKEN: Credentials.SessionToken,
    }
    await aws(['s3', 'ls', 's3://aws-role'], env)
    await expect(aws(['s3', 'cp', 'a.txt', 's3://aws-role/a'], env)).rejects.toThrow('AccessDenied')
  })
})

// Over HTTPS the SDKs for Python and C++ send everything as a stream without Content-Length. s3-programs.scaled.test.ts has boto3 do so, too.
test.skipIf(!haveAws)('aws uploads through a TLS proxy', async ({ onTestFinished }) => {
  const proxy = await startTlsProxy(cluster.s3.endpoint, dir)
  onTestFinished(() => proxy.stop())
  const aws = (...args: string[]): Promise<string> =>
    tool('aws', ['--endpoint-url', proxy.endpoint, ...args], { AWS_CA_BUNDLE: proxy.caFile })
  writeFileSync(join(dir, 'big.bin'), randomBytes(20 << 20))
  await aws('s3', 'mb', 's3://tls-bucket')
  for (const name of ['a.txt', 'big.bin']) {
    await aws('s3', 'cp', name, `s3://tls-bucket/${name}`)
    await aws('s3', 'cp', `s3://tls-bucket/${name}`, 'tls-back')
    expect(readFileSync(join(dir, 'tls-back')).equals(readFileSync(join(dir, name)))).toBe(true)
  }
  await aws('s3', 'rb', '--force', 's3://tls-bucket')
})
