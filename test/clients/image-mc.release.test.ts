// The image's `mc` on a gateway, compared with MinIO's client on MinIO: each line of a script must give the same exit code and leave the same state.
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import { expect, onTestFinished, test } from 'vitest'
import { ownMc } from '../support/mc.ts'
import { unusedPort } from '../support/ports.ts'
import { exited, root, run, spawn } from '../support/program.ts'
import { credentials, region, startFixture } from '../unit/rgw/harness.ts'

const [MINIO, MC] = [join(root, '.tmp/clients/minio-server/bin/minio'), join(root, '.tmp/clients/minio-client/bin/mc')]
const { accessKeyId: ACCESS, secretAccessKey: SECRET } = credentials
const ARN = 'arn:minio:sqs::A:webhook'
const READ = { Effect: 'Allow', Action: ['s3:ListBucket'], Resource: ['arn:aws:s3:::kept'] }
const FILES = {
  'seed/a.txt': 'a',
  'seed/sub/b +%é.json': '{}',
  'seed/empty': '',
  'user.json': JSON.stringify({ Version: '2012-10-17', Statement: [READ] }),
  'bucket.json': JSON.stringify({
    Version: '2012-10-17',
    Statement: [{ ...READ, Principal: { AWS: ['*'] }, Resource: ['arn:aws:s3:::one'] }],
  }),
}

/** URL stands for the server, and ~ for the folder with FILES. */
const SCRIPT = `
  alias set s URL ${ACCESS} wrong-secret; alias set s URL ${ACCESS} ${SECRET}; ready s; ready s --cluster-read; ls variable; alias ls s; alias ls none
  mb s/one; mb s/one; mb -p s/one; mb s/one s/two/folder; mb s/No_; mb --with-lock s/locked; mb --with-versioning s/kept
  ls s/one; ls s/none; stat s/one; stat s/none; version enable s/two; version suspend s/two; version enable s/none
  cp ~/seed/a.txt s/one; cp ~/seed/a.txt s/one/x-b.txt; cp ~/seed s/one; cp ~/none s/one; cp ~/seed/a.txt s/none
  cp -r ~/seed s/one/x; cp -r ~/seed/ s/one/y; cp -r ~/seed/. s/one/z/; cp ~/seed/a.txt s/one/x; cp ~/seed/a.txt ~/user.json s/one/both/
  mirror ~/seed s/kept/m; mirror ~/seed s/kept/m; cp ~/user.json s/kept/m/a.txt; mirror ~/seed s/kept/m; mirror --overwrite ~/seed s/kept/m
  cat s/one/a.txt; cat s/one/none; stat s/one/a.txt; stat s/one/none; stat s/one/y; stat s/one/y/; stat s/one/a
  anonymous set download s/one; anonymous set none s/one; anonymous set download s/one/y/; anonymous set upload s/one/in
  anonymous set public s/one/y/; anonymous set private s/one/y/; anonymous set public s/two; anonymous set wrong s/two; anonymous set public s/none
  anonymous set-json ~/bucket.json s/one; anonymous get s/none
  event add s/one ${ARN} --event put --suffix .jpg; event add s/one ${ARN} --event put --suffix .jpg; event add -p s/one ${ARN} --event put --suffix .jpg
  event add s/one ${ARN} --event delete --prefix y/; event add s/two ${ARN}; event add s/kept arn:minio:sqs::NONE:webhook
  admin user add s app app-secret; ls app/kept; admin policy create s lister ~/user.json; admin policy attach s lister --user app; ls app/kept
  admin policy attach s lister --user app; admin policy attach s none --user app; mb app/denied; ls key/kept
  admin user svcacct add s app --access-key key --secret-key key-secret; ls key/kept
  admin accesskey create s --access-key limited --secret-key limited-secret --policy ~/user.json; ls limited/kept; ls limited/two
  rm s/one/none; rm s/one/a.txt; rm -r s/one/x; rm -r --force s/one/x; rm -r --force s/one/x; rm -r --force s/none; rm -r --force s/kept
  rb s/one; rb s/none; rb --force s/none; rb --force s/kept; rb s/locked; rb --force s/one`

/** Returns the names of the buckets, and the objects, settings and anonymous access of those that a line names. */
async function stateOf(endpoint: string, line: string): Promise<unknown[]> {
  const s3 = new S3({ endpoint, region, credentials, forcePathStyle: true })
  const bucketState = async (Bucket = ''): Promise<object> => {
    const { Contents = [] } = await s3.listObjectsV2({ Bucket })
    const files = Contents.filter(({ Key }) => !Key?.endsWith('/'))
    const isOpen = async (path: string, method = 'GET') =>
      (await fetch(`${endpoint}/${Bucket}${path}`, { method, headers: { connection: 'close' } })).status !== 403
    const { QueueConfigurations: rules = [] } = await s3.getBucketNotificationConfiguration({ Bucket })
    return {
      Bucket,
      objects: Contents.map(({ Key, ETag }) => [Key, ETag]),
      types: await Promise.all(files.map(async ({ Key }) => (await s3.headObject({ Bucket, Key })).ContentType)),
      versioning: (await s3.getBucketVersioning({ Bucket })).Status,
      events: rules.map(({ Events, Filter }) => [Events, Filter?.Key?.FilterRules?.map(({ Value }) => Value)]),
      reads: await Promise.all(['', '?prefix=y/', '/y/a.txt', '/z/seed/a.txt'].map((path) => isOpen(path))),
      writes: await Promise.all(['/inbox', '/y/none', '/none'].map((path) => isOpen(`${path}?uploadId=none`, 'DELETE'))),
    }
  }
  const { Buckets = [] } = await s3.listBuckets()
  return Promise.all(Buckets.map(({ Name }) => (line.includes(`s/${Name}`) ? bucketState(Name) : Name))).finally(() => s3.destroy())
}

test.skipIf(!existsSync(MINIO) || !existsSync(MC))("a script has the same outcome as with MinIO's client and server", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-mc-'))
  for (const [name, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  const [hookPort, port] = [await unusedPort(), await unusedPort()]
  const receiver = createServer((_request, response) => response.end()).listen(hookPort, '127.0.0.1')
  const hook = `http://127.0.0.1:${hookPort}`
  const settings = { UPDATE: 'off', CALLHOME_ENABLE: 'off', BROWSER: 'off', ROOT_USER: ACCESS, ROOT_PASSWORD: SECRET }
  const variables = Object.entries({ ...settings, NOTIFY_WEBHOOK_ENABLE_A: 'on', NOTIFY_WEBHOOK_ENDPOINT_A: hook })
  const env = { HOME: folder, ...Object.fromEntries(variables.map(([name, value]) => [`MINIO_${name}`, value])) }
  const minio = spawn(MINIO, ['server', join(folder, 'data'), '--address', `127.0.0.1:${port}`], { env, stdio: 'ignore' })
  const availability = async () => ({ reads: true, writes: true, withoutThisMachine: true })
  const { rgw, stop } = await startFixture({ rgw: { webhooks: [{ id: 'A', endpoint: hook }], availability } })
  onTestFinished(async () => {
    minio.kill('SIGKILL')
    receiver.close().closeAllConnections()
    await Promise.all([exited(minio), stop()])
    rmSync(folder, { recursive: true })
  })
  const theirs = `http://127.0.0.1:${port}`
  await expect.poll(async () => (await fetch(`${theirs}/minio/health/cluster`)).status).toBe(200)

  const outcomeOf = async (line: string, url: string, mc: typeof ownMc): Promise<object> => {
    const host = (keys: string): string => url.replace('//', `//${keys}@`)
    const aliases = ['app', 'key', 'limited'].map((name) => [`MC_HOST_${name}`, host(`${name}:${name}-secret`)])
    const env = {
      ...Object.fromEntries(aliases),
      MC_HOST_variable: host(`${ACCESS}:${SECRET}`),
      MC_CONFIG_DIR: join(folder, new URL(url).port),
    }
    const { code, stdout } = await mc(
      line.split(' ').map((word) => word.replace('URL', url).replace('~', folder)),
      env,
    )
    const isQuery = /^(alias|ready|ls|stat|cat|admin) /.test(line)
    return { code, content: line.startsWith('cat ') ? stdout : undefined, state: isQuery ? undefined : await stateOf(url, line) }
  }
  for (const line of SCRIPT.trim().split(/[;\n] */)) {
    const stock = outcomeOf(line, theirs, (args, env) => run(MC, args, { env }))
    expect.soft(await outcomeOf(line, rgw.endpoint, ownMc), line).toEqual(await stock)
  }
})
