// Programs that keep their data in S3, unchanged, against one small cluster: AWS's SDKs, pyarrow, DuckDB, OpenTofu and restic.
import { randomBytes } from 'node:crypto'
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, describe, expect, type TestContext, test } from 'vitest'
import { exited, hasProgram, root, run, spawn, UpCluster } from '../support/program.ts'
import { atLeast } from '../support/size.ts'
import { startTlsProxy, type TlsProxy } from '../support/tls-proxy.ts'

let cluster: UpCluster
let proxy: TlsProxy
let s3: S3
let dir: string

beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'sepiola-programs-'))
  cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '0'])
  proxy = await startTlsProxy(cluster.s3.endpoint, dir)
  s3 = new S3({ endpoint: cluster.s3.endpoint, region: cluster.s3.region, forcePathStyle: true, credentials: cluster.s3 })
})
afterAll(async () => {
  s3?.destroy()
  await proxy?.stop()
  await cluster?.stop()
  rmSync(dir, { recursive: true, force: true })
})

/** Leaves a client nothing to talk to but the cluster: no profile, proxy, instance metadata or check for updates. */
function environment(): NodeJS.ProcessEnv {
  const inherited = Object.keys(process.env).filter((name) => /^(AWS|TF|RESTIC|OTEL|FSSPEC)_|_proxy$/i.test(name))
  return {
    ...process.env,
    ...Object.fromEntries(inherited.map((name) => [name, undefined])),
    ...cluster.awsEnv(),
    AWS_ENDPOINT_URL: cluster.s3.endpoint,
    AWS_REGION: cluster.s3.region,
    AWS_CONFIG_FILE: '/dev/null',
    AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
    AWS_CA_BUNDLE: proxy.caFile,
    NODE_EXTRA_CA_CERTS: proxy.caFile,
    TF_CLI_CONFIG_FILE: '/dev/null',
    TF_VAR_endpoint: cluster.s3.endpoint,
    CHECKPOINT_DISABLE: '1',
  }
}

async function outputOf(program: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  const ran = await run(program, args, { env: { ...environment(), ...env }, cwd: dir })
  expect(ran.code, ran.stderr || ran.stdout).toBe(0)
  return ran.stdout
}

function skip(context: TestContext, missing: string): never {
  process.stderr.write(`S3: a test is skipped: it needs ${missing}\n`)
  return context.skip(`it needs ${missing}`)
}

/** The program that .ci/install-clients has put into this folder, or else the system's. */
function installed(folder: string, program: string): string {
  const path = join(root, '.tmp', 'clients', folder, 'bin', program)
  return existsSync(path) ? path : program
}

/** Skips the test unless Python has these packages, each at least in the version given. */
async function pythonWith(context: TestContext, folder: string, packages: Readonly<Record<string, string>>): Promise<string> {
  const python = installed(folder, 'python3')
  for (const [name, oldest] of Object.entries(packages)) {
    const { stdout } = await run(python, ['-c', `from importlib.metadata import version; print(version('${name}'))`])
    if (isOlder(stdout, oldest)) skip(context, `Python with ${name} ${oldest} or later`)
  }
  return python
}

const isOlder = (printed: string, version: string): boolean =>
  (/\d+\.\d+/.exec(printed)?.[0] ?? '0').localeCompare(version, 'en', { numeric: true }) < 0
const script = (name: string): string => join(import.meta.dirname, 'programs', name)

describe.each(['http', 'https'])('over %s', (scheme) => {
  const endpoint = (): NodeJS.ProcessEnv => ({ AWS_ENDPOINT_URL: (scheme === 'http' ? cluster.s3 : proxy).endpoint })

  test('boto3 streams, waits, pages, presigns and selects', async (context) => {
    const python = await pythonWith(context, 'boto3', { boto3: '1.36' })
    expect(await outputOf(python, [script('boto3_round.py'), `boto3-${scheme}`], endpoint())).toBe('done\n')
  })

  test('@aws-sdk/client-s3 streams, waits, pages and presigns', async () => {
    expect(await outputOf(process.execPath, [script('sdk-round.ts'), `sdk-${scheme}`], endpoint())).toBe('done\n')
  })
})

test('pyarrow writes and reads Parquet, in one file and in partitions', async (context) => {
  const python = await pythonWith(context, 'boto3', { pyarrow: '15.0' })
  expect(await outputOf(python, [script('pyarrow_round.py'), 'pyarrow'])).toBe('done\n')
})

test('DuckDB writes and reads Parquet through s3fs, in one file and in partitions', async (context) => {
  const python = await pythonWith(context, 'duckdb', { duckdb: '1.1', s3fs: '2025.1' })
  expect(await outputOf(python, [script('duckdb_round.py'), 'duckdb'])).toBe('done\n')
})

test('OpenTofu keeps its state in a bucket, and is refused the lock while another holds it', async (context) => {
  const tofu = installed('opentofu', 'tofu')
  if (isOlder((await run(tofu, ['version'], { env: environment() })).stdout, '1.10')) skip(context, 'tofu 1.10 or later')
  const Bucket = 'state'
  const keys = async (): Promise<unknown> => (await s3.listObjectsV2({ Bucket })).Contents?.map(({ Key }) => Key)
  await s3.createBucket({ Bucket })
  writeFileSync(join(dir, 'main.tf'), readFileSync(script('main.tf')))
  await outputOf(tofu, ['init', '-input=false'])

  // It holds the lock while it waits for a yes.
  const holder = spawn(tofu, ['apply'], { env: environment(), cwd: dir, stdio: ['pipe', 'ignore', 'inherit'] })
  cluster.endWith(holder)
  await expect.poll(keys, { timeout: 60_000 }).toContain('main.tfstate.tflock')
  const second = await run(tofu, ['apply', '-auto-approve', '-no-color'], { env: environment(), cwd: dir })
  expect(second).toMatchObject({ code: 1, stderr: expect.stringMatching(/Error acquiring the state lock.*PreconditionFailed/s) })

  holder.stdin.end('yes\n')
  expect(await exited(holder)).toBe(0)
  expect(await keys()).toEqual(['main.tfstate'])
  expect(await outputOf(tofu, ['output', '-raw', 'greeting'])).toBe('hello')
})

if (atLeast('release'))
  test("OpenTofu with AWS's provider creates and destroys buckets, users, groups, roles, policies and topics", async (context) => {
    const tofu = installed('opentofu', 'tofu')
    const [provider] = globSync(join(root, '.tmp/clients/terraform-provider-aws/plugins/*/hashicorp/aws/*/*'))
    if (!provider || !(await hasProgram(tofu))) skip(context, 'tofu and terraform-provider-aws')
    const folder = join(dir, 'resources')
    mkdirSync(folder)
    writeFileSync(join(folder, 'main.tf'), readFileSync(script('resources.tf')))
    // With an override, OpenTofu needs no registry, and does not compute the checksum of the provider's 1.3 GB on every run.
    const settings = `provider_installation {\n dev_overrides {\n "hashicorp/aws" = ${JSON.stringify(provider)}\n }\n}\n`
    writeFileSync(join(folder, 'tofurc'), settings)
    const env = { TF_CLI_CONFIG_FILE: join(folder, 'tofurc'), TF_INPUT: '0', TF_CLI_ARGS: '-no-color', AWS_EC2_METADATA_DISABLED: 'true' }
    const inFolder = (...args: string[]): Promise<string> => outputOf(tofu, [`-chdir=${folder}`, ...args], env)

    await inFolder('apply', '-auto-approve')
    expect(await inFolder('plan', '-detailed-exitcode')).toContain('No changes')
    const credentials = JSON.parse(await inFolder('output', '-json', 'key'))
    const app = new S3({ endpoint: cluster.s3.endpoint, region: cluster.s3.region, forcePathStyle: true, credentials })
    const put = (Key: string): Promise<string> =>
      app.putObject({ Bucket: 'photos', Key, Body: 'x' }).then(
        () => 'ok',
        ({ name }: Error) => name,
      )
    const results = [await put('in/a'), await put('out/a'), await put('locked/a')]
    app.destroy()
    expect(results).toEqual(['ok', 'AccessDenied', 'AccessDenied'])
    await inFolder('destroy', '-auto-approve')
    await expect(s3.headBucket({ Bucket: 'photos' })).rejects.toMatchObject({ name: 'NotFound' })
  })

test('restic backs up, prunes and restores in a bucket that keeps versions', async (context) => {
  if (!(await hasProgram('restic'))) skip(context, 'restic')
  const Bucket = 'backups'
  const env = { RESTIC_REPOSITORY: `s3:${cluster.s3.endpoint}/${Bucket}`, RESTIC_PASSWORD: 'secret' }
  const restic = (...args: string[]): Promise<string> => outputOf('restic', ['--no-cache', ...args], env)
  await s3.createBucket({ Bucket })
  await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
  await restic('init')
  const newest = randomBytes(2 << 20)
  for (const data of [randomBytes(1 << 20), newest]) {
    writeFileSync(join(dir, 'diary'), data)
    await restic('backup', 'diary')
  }
  await restic('forget', '--keep-last', '1', '--prune')
  expect(await restic('check', '--read-data')).toContain('no errors were found')
  await restic('restore', 'latest', '--target', 'restored')
  expect(readFileSync(join(dir, 'restored', 'diary')).equals(newest)).toBe(true)
  const { Versions, DeleteMarkers } = await s3.listObjectVersions({ Bucket, Prefix: 'snapshots/' })
  expect([Versions?.length, DeleteMarkers?.length]).toEqual([2, 1])
})
