// A tour of the shipped program and library on the current system and runtime. It exercises each platform-dependent feature once. Each step
// is printed when it passes, and the first failure exits with status 1. The arguments select parts of the tour (default: all).
import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { connect } from 'node:http2'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { GetObjectCommand, PutObjectCommand, S3Client, type S3ClientConfig } from '@aws-sdk/client-s3'

const dist = join(import.meta.dirname, '..', '..', 'dist')
const library = pathToFileURL(join(dist, 'cluster.js')).href
const { Cluster } = (await import(library)) as typeof import('../../cluster/mod.ts')
const runtime = process.versions['deno'] ? ['run', '--allow-all'] : []
const program = [...runtime, join(dist, 'sepiola.js')]
const scratch = mkdtempSync(join(tmpdir(), 'sepiola-tour-'))
const body = randomBytes(5 << 20)
const hashOf = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex')
const FREE_PORTS = ['--port-base', '0', '--s3-port', '0']

async function stop(name: string, visit: () => Promise<unknown>): Promise<void> {
  await visit().catch((error) => {
    console.log(`FAILED ${name}`)
    throw error
  })
  console.log(`ok ${name}`)
}
async function until(what: string, holds: () => Promise<boolean> | boolean): Promise<void> {
  for (const end = Date.now() + 120_000; !(await holds()); await sleep(300)) assert.ok(Date.now() < end, `never: ${what}`)
}
const commandsOf =
  (dir: string) =>
  (...args: string[]): Promise<string> =>
    new Promise((resolve, reject) => {
      execFile(process.execPath, [...program, '--dir', dir, ...args], { timeout: 180_000 }, (error, out) =>
        error ? reject(error) : resolve(out),
      )
    })
function bucketOf(settings: S3ClientConfig): { put(key: string): Promise<unknown>; check(key: string): Promise<void> } {
  const use = <T>(call: (client: S3Client) => Promise<T>): Promise<T> => {
    const client = new S3Client({ ...settings, maxAttempts: 1 })
    return call(client).finally(() => client.destroy())
  }
  return {
    put: (Key) => use((client) => client.send(new PutObjectCommand({ Bucket: 'tour', Key, Body: body }))),
    check: (Key) =>
      use(async (client) => {
        const { Body } = await client.send(new GetObjectCommand({ Bucket: 'tour', Key }))
        assert.equal(hashOf((await Body?.transformToByteArray()) ?? new Uint8Array()), hashOf(body))
      }),
  }
}

async function embedded(): Promise<void> {
  for (const [name, options] of [
    ['in memory', {}],
    ['on disk, with TLS', { store: 'block', tls: true, s3Tls: true }],
  ] as const) {
    await stop(`embedded ${name}: S3 around a kill`, async () => {
      const cluster = await Cluster.start({ ...options, buckets: ['tour'] })
      try {
        const bucket = bucketOf(cluster.s3.client)
        await bucket.put('a')
        await cluster.kill('osd.1')
        await bucket.check('a')
        await cluster.start('osd.1')
        await cluster.waitForClean({ timeoutMs: 120_000 })
      } finally {
        await cluster.stop()
      }
      assert.ok(!existsSync(cluster.dir))
    })
  }
}

/** Any gRPC server answers a method that it does not have with status 12. */
async function grpcStatus(port: number): Promise<unknown> {
  const session = connect(`http://127.0.0.1:${port}`)
  try {
    const call = session.request({ ':method': 'POST', ':path': '/tour/None', 'content-type': 'application/grpc', te: 'trailers' })
    const [headers] = await once(call.end(), 'response', { signal: AbortSignal.timeout(60_000) })
    return headers['grpc-status']
  } finally {
    session.destroy()
  }
}

async function processes(): Promise<void> {
  const dir = join(scratch, 'a cluster ü')
  const sepiola = commandsOf(dir)
  const json = async (...args: string[]) => JSON.parse(await sepiola(...args, '--format', 'json'))
  const daemons = (): Promise<{ id: string; state: string; ended?: string }[]> => json('cluster', 'ls')
  const daemon = async (name: string) => (await daemons()).find(({ id }) => id === name)
  const isUp = async (id: number): Promise<boolean> => (await json('osd', 'dump')).osds[id].up === 1
  const log = (name: string): string => readFileSync(join(dir, 'log', `${name}.log`), 'utf8')
  let bucket = bucketOf({})
  let page = ''
  try {
    await stop('up --detach', async () => {
      const { s3, dashboard, health } = await json('up', '--detach', '--mons', '1', '--bucket', 'tour', ...FREE_PORTS)
      assert.equal(health, 'HEALTH_OK')
      bucket = bucketOf({ endpoint: s3.endpoint, region: s3.region, credentials: s3, forcePathStyle: true })
      page = dashboard.url
      await assert.rejects(sepiola('up'), /is already running/)
    })
    await stop('S3, files, the dashboard and gRPC', async () => {
      await bucket.put('a')
      await bucket.check('a')
      mkdirSync(join(scratch, 'in', 'deep'), { recursive: true })
      writeFileSync(join(scratch, 'in', 'deep', 'file'), body)
      await sepiola('fs', 'put', '-r', join(scratch, 'in'), '/tree')
      assert.match(await text((await once(get(page), 'response'))[0]), /<html/)
      assert.equal(await grpcStatus(JSON.parse(readFileSync(join(dir, 'cluster.json'), 'utf8')).mons[0].grpcPort), '12')
    })
    await stop('kill and start', async () => {
      await sepiola('cluster', 'kill', 'osd.1')
      assert.match((await daemon('osd.1'))?.ended ?? '', /SIGKILL/)
      await bucket.put('b')
      await sepiola('cluster', 'start', 'osd.1')
      await until('osd.1 is up', () => isUp(1))
    })
    await stop('pause and resume', async () => {
      await sepiola('cluster', 'pause', 'rgw.a')
      assert.equal((await daemon('rgw.a'))?.state, 'paused')
      const read = bucket.check('a')
      assert.equal(await Promise.race([read, sleep(1000, 'stands still')]), 'stands still')
      await sepiola('cluster', 'resume', 'rgw.a')
      await read
    })
    await stop('inject', async () => {
      await sepiola('cluster', 'inject', 'rgw.a', 's3', 'GetObject tour/a', '--status', '503', '--times', '1')
      await assert.rejects(
        bucket.check('a'),
        (error: { $metadata?: { httpStatusCode: number } }) => error.$metadata?.httpStatusCode === 503,
      )
      await bucket.check('a')
    })
    await stop('partition and heal', async () => {
      await sepiola('cluster', 'partition', 'osd.2', 'osd.0,osd.1,mon.a')
      await until('osd.2 is down', async () => !(await isUp(2)))
      await sepiola('cluster', 'heal')
      await until('osd.2 is up', () => isUp(2))
    })
    await stop('rotate-key', async () => {
      await sepiola('cluster', 'rotate-key', 'osd.0')
      assert.match(log('osd.0'), /reloaded the keyring/)
    })
    await stop('down, in order, though one is paused', async () => {
      await sepiola('cluster', 'pause', 'osd.0')
      await sepiola('down')
      for (const { id, state } of await daemons()) {
        assert.equal(state, 'stopped')
        assert.match(log(id), /"msg":"stopping"/)
      }
    })
    await stop('up again, with its data; its daemons end when it is killed', async () => {
      const up = spawn(process.execPath, [...program, '--dir', dir, 'up', '--no-dashboard'], { stdio: ['ignore', 'pipe', 'ignore'] })
      try {
        assert.match(String((await once(up.stdout, 'data', { signal: AbortSignal.timeout(180_000) }))[0]), /HEALTH_/)
        await bucket.check('a')
        await bucket.check('b')
        await sepiola('fs', 'get', '-r', '/tree', join(scratch, 'out'))
        assert.equal(hashOf(readFileSync(join(scratch, 'out', 'deep', 'file'))), hashOf(body))
      } finally {
        up.kill('SIGKILL')
      }
      await until('all have stopped', async () => (await daemons()).every(({ state }) => state === 'stopped'))
    })
  } finally {
    await sepiola('down').catch(() => {})
  }
}

async function commands(): Promise<void> {
  await stop('`sepiola test` gives a script its arguments, and ends with its status', async () => {
    const [script, said] = [join(scratch, 'say.cjs'), join(scratch, 'said.json')]
    writeFileSync(
      script,
      'require("node:fs").writeFileSync(__dirname + "/said.json", JSON.stringify(process.argv.slice(2))); process.exit(7)',
    )
    const isWindows = process.platform === 'win32'
    const line = [process.execPath, ...runtime, script].map((word) => `"${word}"`).join(' ')
    writeFileSync(join(scratch, isWindows ? 'say.cmd' : 'say'), isWindows ? `@${line} %*\r\n` : `#!/bin/sh\n${line} "$@"\n`, {
      mode: 0o755,
    })
    const args = ['a b', 'c:\\d\\', '*', 'a&b', 'say "so"', '']
    const test = (...command: string[]) => promisify(execFile)(process.execPath, [...program, 'test', '--osds', '1', '--', ...command])
    await assert.rejects(test(join(scratch, 'say'), ...args), { code: 7 })
    assert.deepEqual(JSON.parse(readFileSync(said, 'utf8')), args)
    await assert.rejects(test('no-such-program'), { code: 127 })
  })
}

async function forgotten(): Promise<void> {
  for (const mode of ['processes', 'inline']) {
    await stop(`a program that forgets to stop its cluster ends (${mode})`, async () => {
      const script = join(scratch, 'forgets.mjs')
      const lines = [
        `import { Cluster } from ${JSON.stringify(library)}`,
        `console.log((await Cluster.start({ mode: '${mode}', mons: 1, osds: 1, store: 'block' })).dir)`,
      ]
      writeFileSync(script, lines.join('\n'))
      const dir = (await promisify(execFile)(process.execPath, [...runtime, script], { timeout: 120_000 })).stdout.trim()
      // The last daemon removes it. Windows may keep what was open then.
      await until('its cluster is gone', () => !existsSync(join(dir, 'cluster.json')))
      rmSync(dir, { recursive: true, force: true, maxRetries: 10 })
    })
  }
}

async function states(): Promise<void> {
  await stop('a state goes from an embedded cluster to one on disk, and comes back from a file there', async () => {
    const [dir, first, second] = [join(scratch, 'restored'), join(scratch, 'first.state'), join(scratch, 'second.state')]
    const sepiola = commandsOf(dir)
    const cluster = await Cluster.start({ osds: 1, store: 'block', buckets: ['tour'] })
    try {
      await bucketOf(cluster.s3.client).put('a')
      await (await cluster.snapshot()).save(first)
    } finally {
      await cluster.stop()
    }
    try {
      await sepiola('cluster', 'restore', first)
      const { s3 } = JSON.parse(await sepiola('up', '--detach', '--no-dashboard', '--format', 'json', ...FREE_PORTS))
      await sepiola('cluster', 'snapshot', second)
      await sepiola('cluster', 'restore', second)
      await bucketOf({ endpoint: s3.endpoint, region: s3.region, credentials: s3, forcePathStyle: true }).check('a')
    } finally {
      await sepiola('down').catch(() => {})
    }
  })
}

const parts = Object.entries({ embedded, processes, commands, forgotten, states })
const asked = process.argv.slice(2)
try {
  for (const name of asked)
    assert.ok(
      parts.some(([one]) => one === name),
      `the parts are ${parts.map(([one]) => one).join(', ')}`,
    )
  for (const [name, take] of parts) if (asked.length === 0 || asked.includes(name)) await take()
} finally {
  rmSync(scratch, { recursive: true, force: true, maxRetries: 10 })
}
