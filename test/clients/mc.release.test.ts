// Stock mc gives the same outcome against MinIO and against `sepiola server`: the same exit code, output and error code for each command.
import type { ChildProcess } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { unusedPort } from '../support/ports.ts'
import { exited, program, root, run, spawn } from '../support/program.ts'
import { credentials, differences, files, scenarios } from './programs/mc-commands.ts'

// The PATH is not searched, because Midnight Commander is also called mc.
const MC = join(root, '.tmp/clients/minio-client/bin/mc')
const MINIO = join(root, '.tmp/clients/minio-server/bin/minio')
const isInstalled = existsSync(MC) && existsSync(MINIO)

interface Side {
  readonly cwd: string
  readonly env: NodeJS.ProcessEnv
  readonly address: string
}
const servers: ChildProcess[] = []
const hook = createServer((request, response) => request.resume().on('end', () => response.end()))
let dir: string
let minio: Side
let sepiola: Side

async function start(name: string, command: readonly string[], settings: NodeJS.ProcessEnv): Promise<Side> {
  const cwd = join(dir, name)
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, path)), { recursive: true })
    writeFileSync(join(cwd, path), text)
  }
  const address = `127.0.0.1:${await unusedPort()}`
  const [MINIO_ROOT_USER, MINIO_ROOT_PASSWORD] = credentials['m']?.split(':') ?? []
  const inherited = Object.entries(process.env).filter(([variable]) => !/^(MINIO|MC|AWS)_|_proxy$/i.test(variable))
  const common = { ...Object.fromEntries(inherited), HOME: cwd }
  const webhook = {
    MINIO_NOTIFY_WEBHOOK_ENABLE_HOOK: 'on',
    MINIO_NOTIFY_WEBHOOK_ENDPOINT_HOOK: `http://127.0.0.1:${(hook.address() as AddressInfo).port}/`,
  }
  const env = { ...common, MINIO_ROOT_USER, MINIO_ROOT_PASSWORD, MINIO_BROWSER: 'off', ...webhook, ...settings }
  const [file = '', ...args] = command
  servers.push(spawn(file, [...args, 'server', join(cwd, 'store'), '--address', address], { env, stdio: ['ignore', 'ignore', 'inherit'] }))
  await vi.waitFor(async () => expect((await fetch(`http://${address}/minio/health/cluster`)).status).toBe(200), { timeout: 60_000 })
  const aliases = Object.entries(credentials).map(([alias, keys]) => [`MC_HOST_${alias}`, `http://${keys}@${address}`])
  const side = { cwd, address, env: { ...common, ...Object.fromEntries(aliases), MC_HOST_nobody: `http://${address}` } }
  // The first command writes mc's configuration, which concurrent commands must not do.
  await run(MC, ['alias', 'list'], side)
  return side
}

/** Fields that hold a time, a generated ID, or a detail of the implementation. */
const VARYING =
  /^(lastModified|modTime|time|timestamp|updatedAt|CreateDate|UpdateDate|until|validity|versionId|versionID|id|ID|duration|speed|transferred|totalSize|totalCount|share|timeLeft|writeQuorum)$/

/** Fields that only one of the servers fills: a default checksum, the class of a delete marker, and an empty statement ID. */
const isOptional = (key: string, all: object): boolean =>
  key === 'checksum' || key === 'Sid' || (key === 'storageClass' && 'isDeleteMarker' in all)

/** Sorts lists, because MinIO keeps many of them in sets, and mc transfers files concurrently. An error is reduced to its code. */
function comparable(value: unknown, name = ''): unknown {
  if (VARYING.test(name)) return typeof value
  if (Array.isArray(value)) return value.map((one) => JSON.stringify(comparable(one))).sort()
  if (typeof value !== 'object' || value === null) return value
  if (name === 'error') return /"Code":"(\w+)"/.exec(JSON.stringify(value))?.[1] ?? 'an error of mc'
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, field]) => (isOptional(key, value) ? [] : [[key, comparable(field, key)]])),
  )
}

async function mc({ address, ...side }: Side, line: string): Promise<{ readonly code: number; readonly output: unknown[] }> {
  const words = line.split(' ').map((word) => word.replaceAll('\u00a0', ' '))
  const { code, stdout, stderr } = await run(MC, ['--json', ...words], { ...side, input: words[0] === 'pipe' ? 'piped text' : undefined })
  const lines = `${stdout}${stderr}`.replaceAll(address, 'ADDRESS').replaceAll(side.cwd, '.').split('\n')
  // `mc pipe` prints its progress before the result.
  return { code, output: lines.filter(Boolean).map((text) => (text.includes('{') ? JSON.parse(text.slice(text.indexOf('{'))) : text)) }
}

describe.skipIf(!isInstalled)('mc', () => {
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'sepiola-mc-'))
    await new Promise<void>((resolve) => hook.listen(0, '127.0.0.1', resolve))
    const kms = { MINIO_KMS_SECRET_KEY: `test:${Buffer.alloc(32, 1).toString('base64')}` }
    ;[minio, sepiola] = await Promise.all([
      start('minio', [MINIO, '--quiet'], { MINIO_UPDATE: 'off', MINIO_CALLHOME_ENABLE: 'off', ...kms }),
      start('sepiola', [process.execPath, program], {}),
    ])
  })
  afterAll(async () => {
    for (const server of servers) server.kill()
    await Promise.all(servers.map(exited))
    hook.close().closeAllConnections()
    rmSync(dir, { recursive: true, force: true })
  })

  test.concurrent.for(Object.keys(scenarios))('the commands for %s have the same outcome as on MinIO', async (name, { expect }) => {
    for (const line of (scenarios[name] ?? '').trim().split(/\n */)) {
      const command = line.replace(/^! /, '')
      const [theirs, ours] = await Promise.all([mc(minio, command), mc(sepiola, command)])
      expect.soft(theirs.code !== 0, `MinIO: ${line}: ${JSON.stringify(theirs.output)}`).toBe(command !== line)
      const difference = differences[line]
      if (difference === undefined) expect.soft(comparable(ours), line).toEqual(comparable(theirs))
      else expect.soft(JSON.stringify(ours.output), line).toContain(difference)
    }
  })

  test('watch reports the same events as on MinIO', async () => {
    const watch = async (side: Side): Promise<unknown[]> => {
      await mc(side, 'mb m/watched')
      const watcher = spawn(MC, ['--json', 'watch', '--events', 'delete,put', 'm/watched'], side)
      let text = ''
      watcher.stdout.on('data', (chunk) => (text += chunk))
      try {
        // The watcher does not report when it is connected.
        while (text === '' && watcher.exitCode === null) await mc(side, 'cp a.txt m/watched/probe')
        for (const line of ['cp b.txt m/watched/a+b/ü', 'rm m/watched/a+b/ü']) await mc(side, line)
        await expect.poll(() => text).toMatch(/ObjectRemoved.*\n/)
      } finally {
        watcher.kill()
        await exited(watcher)
      }
      const lines = text.replaceAll(side.address, 'ADDRESS').trim().split('\n')
      return lines.filter((line) => !line.includes('/probe')).map((line) => comparable(JSON.parse(line)))
    }
    const [theirs, ours] = await Promise.all([watch(minio), watch(sepiola)])
    expect(ours).toEqual(theirs)
    expect(ours).toHaveLength(2)
  })

  test('the commands that describe the server work, and other admin commands are refused by name', async () => {
    const text = async (line: string): Promise<string> => {
      const { stdout, stderr } = await run(MC, line.split(' '), sepiola)
      return stdout + stderr
    }
    await text('mb m/described')
    await text('cp a.txt m/described/')
    expect(await text('admin info m')).toMatch(/Version: sepiola .*Drives: 1\/1 OK.*Used, \d+ Buckets?, \d+ Objects?/s)
    expect(await text('stat m/described')).toMatch(/Total size: 19 B\s+Objects count: 1/)
    await text('admin accesskey create m --access-key root-app --secret-key root-app-secret --name backup')
    expect(await text('admin accesskey info m root-app')).toMatch(/Parent User: operator.*Name: backup/s)
    expect(await text('admin config get m region')).toContain('does not implement the MinIO admin operation')
  })
})
