// What `up` and `server` print when they have started, and what they leave when they cannot start.
import { once } from 'node:events'
import { mkdtempSync, readdirSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { Cluster } from '../../src/entry/library.ts'
import { exited, program, run, sepiola, sepiolaOk, spawn } from '../support/program.ts'
import { SmallDisk, whyNoDisk } from '../support/small-disk.ts'

const parent = realpathSync(mkdtempSync(join(tmpdir(), 'sepiola-first-')))
afterAll(() => rmSync(parent, { recursive: true }))
const SMALL = '--mons 1 --osds 1 --mds 0 --port-base 0 --s3-port 0 --detach'.split(' ')
const hasShell = process.platform !== 'win32'

const paste = (lines: readonly string[]) => run('sh', ['-ec', lines.join('\n')], { cwd: parent })
const suggested = (output: string): string[] => output.slice(output.indexOf('\nTry')).match(/^ {2}.*/gm) ?? []

test.runIf(hasShell)("up names every gateway, and ends with commands that work when pasted and with the dashboard's address", async () => {
  const dir = join(parent, "Ada's cluster")
  onTestFinished(async () => void (await sepiola(['down', '--dir', dir])))
  const output = await sepiolaOk(['up', '--dir', dir, '--rgw', '2', ...SMALL], { cwd: parent })
  expect(new Set(/^ {2}S3 +(.*)/m.exec(output)?.[1]?.split(' ')).size).toBe(2)
  expect(output.trimEnd().split('\n').at(-1)).toContain(`Open ${/dashboard +(\S+)/.exec(output)?.[1]} `)
  const own = suggested(output).filter((line) => line.includes(' --dir '))
  expect(await paste(own)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('HEALTH_OK'),
    stderr: expect.stringContaining('stopped'),
  })
})

test.runIf(hasShell)(
  'a server ends with its dashboard and with commands that work when pasted, and advice about it names no cluster',
  async () => {
    const env = { ...process.env, HOME: parent, MINIO_ROOT_USER: 'demo', MINIO_ROOT_PASSWORD: 'demo-password' }
    const server = spawn(process.execPath, [program, 'server', 'my data', '--address', '127.0.0.1:0'], { cwd: parent, env })
    const output = String((await once(server.stdout, 'data'))[0])
    expect(output).toContain(`Status: HEALTH_OK\n\nOpen ${/WebUI: (\S+)/.exec(output)?.[1]} `)
    expect(output).not.toContain('demo-password')
    expect(await paste(suggested(output))).toMatchObject({ code: 0, stdout: expect.stringContaining('HEALTH_OK') })
    server.kill()
    await exited(server)

    const folder = join(parent, 'my data')
    for (const line of ['status', 'rados lspools', 'rbd ls', 'bucket list', 'dashboard', 'doctor', 'join']) {
      const { stdout, stderr } = await sepiola([...line.split(' '), '--dir', folder])
      expect(stdout + stderr, line).toContain(`'sepiola server '${folder}''`)
      expect(stdout + stderr, line).not.toContain('sepiola up')
    }
  },
)

test.runIf(hasShell).for([
  ['server', ['--address', '127.0.0.1:0']],
  ['up', [...SMALL, '--dir']],
] as const)('%s exits and names the limit if it may open too few files', async ([command, flags]) => {
  const words = [process.execPath, program, command, ...flags, join(parent, `limited-${command}`)]
  const { code, stderr } = await run('sh', ['-c', 'ulimit -n 64; exec "$@"', 'sh', ...words], { env: { HOME: parent } })
  expect([code, stderr]).toEqual([1, expect.stringContaining('the limit is 64, but the daemons need at least 96')])
})

test.skipIf(await whyNoDisk('tmpfs')).for([32 << 10, 2 << 20])('a creation that fails with %i bytes free leaves nothing', async (bytes) => {
  await using disk = await SmallDisk.mount('tmpfs', 16)
  await disk.shell(`head -c ${disk.freeBytes - bytes} /dev/zero > filler`)
  for (const words of [
    ['up', ...SMALL, '--dir'],
    ['server', '--address', '127.0.0.1:0'],
  ]) {
    const { code, stderr } = await disk.sepiola([...words, disk.inside('new/data')])
    expect([code, readdirSync(disk.outside('.'), { recursive: true })], stderr).toEqual([1, ['filler']])
  }
})

test('S3 and the dashboard answer over HTTPS a client that offers only HTTP/1.0, as curl --http1.0 does', async () => {
  await using cluster = await Cluster.start({ osds: 1, s3Tls: true, dashboard: { tls: true } })
  for (const { hostname: host, port } of [new URL(cluster.s3.endpoint), new URL(cluster.dashboard.url)]) {
    const socket = connect({ host, port: Number(port), ca: cluster.s3.requestHandler?.httpsAgent.ca, ALPNProtocols: ['http/1.0'] })
    socket.write(`GET / HTTP/1.0\r\nHost: ${host}:${port}\r\n\r\n`)
    expect((await socket.toArray()).join('')).toMatch(/^HTTP\/1\.[01] \d{3} /)
  }
})
