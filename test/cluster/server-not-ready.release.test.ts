// No stored setting ends a server during its start. For each setting, the server reports why it is not ready, and becomes ready without a
// restart after the command that it has printed.
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { S3 } from '@aws-sdk/client-s3'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { type OptionSpec, optionSpecs } from '../../src/base/config/options.ts'
import { exited, program, spawn } from '../support/program.ts'
import { runCommandInside } from '../support/run-command.ts'

const DATA = 'default.rgw.buckets.data'
const META = 'default.rgw.meta'
const SURE = '--yes-i-really-mean-it'

interface Setting {
  readonly commands: readonly string[]
  /** The repair that the server must print. If it is absent, the server must become ready by itself. */
  readonly repair?: string
  /** Commands that replace the printed repair, or that restore the state for the next setting. */
  readonly undo?: readonly string[]
  /** Whether the server can still read its records, so that it is ready for reads or fails only after the limit. */
  readonly isPartial?: true
}
const gatewayCaps = 'client.rgw.a mon "allow rw" osd "allow rwx"'
const osdCaps = 'osd.0 mon "allow profile osd" osd "allow *"'
const extremes = (end: 'min' | 'max'): Setting => {
  const specs = Object.entries<OptionSpec>(optionSpecs).filter(([, spec]) => spec[end] !== undefined && !spec.isReadAtStart)
  return {
    commands: specs.map(([name, spec]) => `? config set global ${name} ${spec[end]}`),
    undo: specs.map(([name]) => `? config rm global ${name}`),
    isPartial: true,
  }
}
const settings: Readonly<Record<string, Setting>> = {
  'an OSD that is out': { commands: ['osd out 0'], repair: 'osd in 0' },
  'the flag noup': { commands: ['osd set noup', 'osd down 0'], repair: 'osd unset noup' },
  'the flag pause': { commands: ['osd pause'], repair: 'osd unpause' },
  'a CRUSH weight of 0': { commands: ['osd crush reweight osd.0 0'], undo: ['osd crush reweight osd.0 1'] },
  'a reweight of 0 and the flag noin': {
    commands: ['osd set noin', 'osd reweight 0 0'],
    repair: 'osd in 0',
    undo: ['osd in 0', 'osd unset noin'],
  },
  'a rule that maps nothing': {
    commands: [
      'osd crush add-bucket empty root',
      'osd crush rule create-replicated nowhere empty osd',
      `osd pool set ${META} crush_rule nowhere`,
    ],
    repair: `osd pool set ${META} crush_rule RULE`,
    undo: [`osd pool set ${META} crush_rule replicated_rule`],
  },
  'a min_size of 2': {
    commands: [`osd pool set ${META} size 2`, `osd pool set ${META} min_size 2`],
    repair: `osd pool set ${META} min_size 1`,
    undo: [`osd pool set ${META} min_size 1`, `osd pool set ${META} size 1 ${SURE}`],
  },
  'flags that stop recovery, and an OSD that was marked down': {
    commands: ['osd set nobackfill', 'osd set norecover', 'osd down 0'],
    undo: ['osd unset nobackfill', 'osd unset norecover'],
  },
  'full ratios and a quota': {
    commands: [
      'osd set-nearfull-ratio 0',
      'osd set-backfillfull-ratio 0',
      'osd set-full-ratio 0',
      `osd pool set-quota ${DATA} max_bytes 1`,
    ],
    undo: [
      'osd set-full-ratio 0.99',
      'osd set-backfillfull-ratio 0.98',
      'osd set-nearfull-ratio 0.97',
      `osd pool set-quota ${DATA} max_bytes 0`,
    ],
    isPartial: true,
  },
  "the gateway's key removed": { commands: ['auth rm client.rgw.a'], repair: `auth get-or-create ${gatewayCaps}` },
  "the gateway's capabilities changed": {
    commands: ['auth caps client.rgw.a mon "allow r"'],
    repair: `auth caps ${gatewayCaps}`,
  },
  'a gateway that may only read': {
    commands: ['auth caps client.rgw.a mon "allow rw" osd "allow r"'],
    repair: `auth caps ${gatewayCaps}`,
  },
  "the administrator's key removed": { commands: ['? auth rm client.admin'] },
  "the administrator's capabilities changed": { commands: ['auth caps client.admin mon "allow r"'] },
  "the OSD's key removed": { commands: ['auth rm osd.0'], repair: `auth get-or-create ${osdCaps}` },
  "the OSD's capabilities changed": { commands: ['auth caps osd.0 mon "allow r"'], repair: `auth caps ${osdCaps}` },
  'both keys changed': {
    commands: ['auth rm osd.0', `auth get-or-create ${osdCaps}`, 'auth rm client.rgw.a', `auth get-or-create ${gatewayCaps}`],
  },
  'a blocklist entry for this machine': { commands: ['osd blocklist add 127.0.0.1'], repair: 'osd blocklist clear' },
  'a deleted pool that may not be created again': {
    commands: ['osd pool rm default.rgw.log default.rgw.log --yes-i-really-really-mean-it', 'config set global mon_max_pg_per_osd 1'],
    repair: 'mon_max_pg_per_osd',
    undo: ['config rm global mon_max_pg_per_osd'],
  },
  'every option at its minimum': extremes('min'),
  'every option at its maximum': extremes('max'),
}

interface Server {
  readonly child: ChildProcess
  readonly endpoint: string
  readonly s3: S3
  errors(): string
}
const credentials = { accessKeyId: 'root-user', secretAccessKey: 'root-password' }
const object = { Bucket: 'photos', Key: 'k' }
let folder: string
let server: Server

async function serve(): Promise<Server> {
  const variables = {
    MINIO_ROOT_USER: 'root-user',
    MINIO_ROOT_PASSWORD: 'root-password',
    MINIO_BROWSER: 'off',
    MINIO_DEFAULT_BUCKETS: 'photos',
  }
  const words = ['server', join(folder, 'data'), '--address', '127.0.0.1:0', '--json']
  const child = spawn(process.execPath, [program, ...words], { env: { ...process.env, HOME: folder, ...variables } })
  let errors = ''
  child.stderr.on('data', (text) => (errors += text))
  const ended = once(child, 'close').then(() => Promise.reject(new Error(errors)))
  const [line] = await Promise.race([once(createInterface(child.stdout), 'line'), ended])
  const { API: endpoint } = JSON.parse(line) as { API: string }
  const s3 = new S3({ endpoint, region: 'us-east-1', forcePathStyle: true, maxAttempts: 1, credentials })
  return { child, endpoint, s3, errors: () => errors.replaceAll('\\"', '"') }
}
async function stop(): Promise<void> {
  server.s3.destroy()
  server.child.kill('SIGKILL')
  await exited(server.child)
}

/** A command that begins with '?' may be refused. */
async function admin(line: string): Promise<void> {
  const words = (line.replace(/^\? /, '').match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replaceAll('"', ''))
  const { code, stderr } = await runCommandInside(['--dir', join(folder, 'data'), ...words])
  if (!line.startsWith('?')) expect(code, `${line}: ${stderr}`).toBe(0)
}
const health = (route: string): Promise<Response> => fetch(`${server.endpoint}/minio/health/${route}`)
const read = async (): Promise<string | undefined> => (await server.s3.getObject(object)).Body?.transformToString()
async function untilServed(): Promise<void> {
  await expect.poll(async () => (await health('ready')).status, { interval: 200 }).toBe(200)
  await expect.poll(() => server.s3.putObject({ ...object, Key: 'new', Body: 'x' }).then(read, String), { interval: 200 }).toBe('kept')
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'sepiola-server-'))
  server = await serve()
  await server.s3.putObject({ ...object, Body: 'kept' })
})
afterEach(({ task }) => {
  if (task.result?.state === 'fail') process.stderr.write(server.errors())
})
afterAll(async () => {
  await stop()
  rmSync(folder, { recursive: true, force: true })
})

test.each(Object.entries(settings))(
  'a server starts with %s, and serves its data after the repair',
  async (_name, { commands, repair, undo = repair ? [repair] : [], isPartial }) => {
    for (const command of commands) await admin(command)
    await stop()
    server = await serve()
    expect((await health('live')).status).toBe(200)
    if (repair) {
      await expect
        .poll(() =>
          server
            .errors()
            .split('\n')
            .filter((line) => line.includes('is not ready'))
            .join(),
        )
        .toContain(repair)
      const ready = await health('ready')
      expect([ready.status, await ready.text()]).toEqual([503, expect.stringContaining(repair)])
      await expect(read()).rejects.toMatchObject({ name: 'ServiceUnavailable', message: expect.stringContaining(repair) })
    } else if (!isPartial) await untilServed()
    await admin('auth ls')
    for (const command of undo) await admin(command)
    await untilServed()
    if (repair) await expect.poll(() => server.errors()).toContain('the server is ready again')
  },
)

test('a store that does not open ends the server with its own message, which names no log', async () => {
  await stop()
  const [block, aside] = [join(folder, 'data/.sepiola/osd.0'), join(folder, 'aside')]
  renameSync(block, aside)
  const error = await serve().then(String, (error: Error) => error.message)
  expect(error).toContain('osd.0 could not start')
  expect(error).not.toContain('.sepiola/log')
  rmSync(block, { recursive: true, force: true })
  renameSync(aside, block)
  server = await serve()
  await untilServed()
})
