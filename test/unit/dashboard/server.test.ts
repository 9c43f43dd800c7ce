// The dashboard's server: access control, and the commands that it runs.
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { get } from 'node:http'
import { connect } from 'node:net'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import { clusterCall } from '../../../dashboard/contract/cluster-calls.ts'
import { type CommandOutcome, shellLine } from '../../../dashboard/contract/commands.ts'
import { TOKEN_HEADER } from '../../../dashboard/contract/session.ts'
import { WRONG_MAX, WRONG_WITHIN_MS } from '../../../dashboard/server/http/attempts.ts'
import { IDLE_MS } from '../../../dashboard/server/http/sessions.ts'
import { Cluster, findDashboard } from '../../../src/entry/library.ts'
import { type ApiCaller, apiCaller, MARKUP } from '../../support/dashboard.ts'

const password = 'naïve 密码 words'
let cluster: Cluster
let api: ApiCaller
beforeAll(async () => {
  cluster = await Cluster.start({ osds: 1, rgw: 0, dashboard: { password, origins: ['https://store.example/below'] } })
  api = await apiCaller(cluster.dashboard)
})
afterEach(() => vi.restoreAllMocks())
afterAll(() => cluster?.stop())

const post = (line: string, headers = {}, caller = api) =>
  caller('commands/run', { method: 'POST', headers, body: JSON.stringify({ words: line.split(' ') }) })
const run = async (line: string) => (await (await post(line)).json()) as CommandOutcome
const signIn = (typed: string, headers = {}) =>
  fetch(`${cluster.dashboard.url}api/session`, { method: 'POST', headers, body: JSON.stringify({ password: typed }) })
/** `fetch` would tidy both path and Host. */
const statusOf = (path: string, host = 'localhost') =>
  new Promise((resolve) => get(cluster.dashboard.url, { path, headers: { host } }, (response) => resolve(response.resume().statusCode)))

describe('clients without a session', () => {
  /** @returns how many responses arrive before the connection closes. */
  const pipeline = (count: number) =>
    new Promise<number>((resolve) => {
      const head = 'GET /api/session HTTP/1.1\r\nHost: localhost\r\n'
      const socket = connect(Number(new URL(cluster.dashboard.url).port), '127.0.0.1').on('error', () => {})
      let text = ''
      socket.on('data', (data) => (text += data)).on('close', () => resolve(text.split('200 OK').length - 1))
      socket.write(`${`${head}\r\n`.repeat(count - 1)}${head}Connection: close\r\n\r\n`)
    })

  test('a few pipelined requests are answered, and a flood ends its connection', async () => {
    expect(await pipeline(10)).toBe(10)
    expect(await pipeline(500)).toBeLessThan(500)
  })

  test('a large sign-in is refused', async () => {
    expect((await signIn('x'.repeat(20_000))).status).toBe(413)
  })
})

describe('commands', () => {
  test('daemons inside the program are faulted, restored and added, and the program sees the changes', async () => {
    for (const line of [
      'kill osd.0 --signal TERM',
      'start osd.0',
      'add-osd',
      'add-mon',
      'add-mds',
      'add-rgw',
      'kill rgw.a',
      'inject osd.1 disk-slow 1',
    ])
      expect(await run(`cluster ${line}`)).toMatchObject({ code: 0 })
    expect(cluster.daemons().map(({ name, state }) => `${name} ${state}`)).toEqual([
      'mon.a running',
      'mon.b running',
      'osd.0 running',
      'osd.1 running',
      'mds.a running',
      'rgw.a stopped',
    ])
    expect(cluster.faults('osd.1')).toEqual({ diskSlowMs: 1 })
    expect((await run('osd pool ls')).out).toContain('cephfs')
  })
  test('none reaches a file of the machine, or another cluster', async () => {
    const file = join(cluster.dir, 'written')
    for (const line of [`rbd export disk ${file}`, `cluster add-osd --disk ${file}`, `cluster add-osd --disk=${file}`])
      expect((await post(line)).status).toBe(403)
    expect((await run(`osd pool ls -o ${file}`)).err).toContain("no access to this machine's files")
    for (const flags of ['--dir other', '--format=json --dir=other', '--format json --keyring=other'])
      expect((await post(`osd pool ls ${flags}`)).status).toBe(400)
    expect(existsSync(file)).toBe(false)
  })
  test.each([
    ['{', 400],
    ['null', 400],
    ['{"words":[1]}', 400],
    ['{"words":[]}', 403],
  ])('the body %s is refused', async (body, status) => {
    expect((await api('commands/run', { method: 'POST', body })).status).toBe(status)
  })
  test('a body has a limit', async () => {
    expect((await post('x'.repeat(2 << 20))).status).toBe(413)
  })
  test('a shell reads the line that is shown as the words that are run', () => {
    const words = [MARKUP, '', '$(true)', '`true`', 'a\nb', '~', '*', '\\', '--size=1G', '#']
    expect(execFileSync('sh', ['-c', `printf '%s\\0' ${shellLine(words)}`], { encoding: 'utf8' })).toBe(`${words.join('\0')}\0`)
  })
  test.each([
    ['kill osd.1', "kill('osd.1')"],
    ['kill osd.1 --signal TERM', "stopDaemon('osd.1')"],
    ['heal', 'heal()'],
    ['partition osd.0 osd.1,mon.a', "partition([['osd.0'], ['osd.1', 'mon.a']])"],
    ["add-osd --host it's --rack=b", "addOsd({ host: 'it\\'s', rack: 'b' })"],
    ['add-rgw', "addServer('rgw')"],
    ['inject osd.1 disk-slow 50', "inject('osd.1', { ...cluster.faults('osd.1'), diskSlowMs: 50 })"],
    ['inject osd.1 clear', "inject('osd.1', {})"],
  ])('a program is shown its call for cluster %s', (line, call) => {
    expect(clusterCall(['cluster', ...line.split(' ')])).toBe(`await cluster.${call}`)
  })
})

describe('origins', () => {
  test('it answers to addresses, localhost and the names that it was given, and to no other', async () => {
    for (const host of ['localhost:1', '[::1]:80', '192.0.2.1', 'STORE.example']) expect(await statusOf('/api/session', host)).toBe(200)
    for (const host of ['other.example', '127.0.0.1.example', 'photos.localhost']) expect(await statusOf('/api/session', host)).toBe(421)
  })
  test('a page of another origin is refused, even with a session', async () => {
    for (const headers of [{ origin: 'http://127.0.0.1:9000' }, { origin: 'null' }, { 'sec-fetch-site': 'same-site' }]) {
      expect((await post('cluster ls', headers)).status).toBe(403)
      expect((await signIn(password, headers)).status).toBe(403)
    }
    expect((await post('cluster ls', { origin: 'https://store.example' })).status).toBe(200)
  })
  test('it serves no files other than its own', async () => {
    for (const path of ['/../sepiola.js', '/%2e%2e/sepiola.js', '//sepiola.js', '/..\\sepiola.js', '/constructor'])
      expect(await statusOf(path)).toBe(404)
  })
})

describe('options', () => {
  test('its address is found by the directory', async () => {
    expect(await findDashboard(cluster.dir)).toEqual(cluster.dashboard)
  })
  test('invalid settings are rejected with their cause', async () => {
    await expect(Cluster.start({ dashboard: { password: 'short' } })).rejects.toThrow('8 characters')
    await expect(Cluster.start({ dashboard: { host: '127.0.0.1:80' } })).rejects.toThrow('without a port')
    await expect(Cluster.start({ dashboard: { origins: ['store.example'] } })).rejects.toThrow('https://NAME')
    await expect(Cluster.start({ dashboard: { port: Number(new URL(cluster.dashboard.url).port) } })).rejects.toThrow(
      'needed for the dashboard',
    )
  })
})

// Last, for these move the clock of the daemons too.
describe('sessions', () => {
  const later = (ms: number, now = Date.now()) => vi.spyOn(Date, 'now').mockReturnValue(now + ms)

  test('a call needs both cookie and token', async () => {
    expect((await post('cluster ls', { cookie: '' })).status).toBe(401)
    expect((await post('cluster ls', { [TOKEN_HEADER]: '' })).status).toBe(401)
  })
  test('the password is taken as it is pasted, and the cookie is kept from scripts, other sites and plain HTTP', async () => {
    const { headers } = await signIn(` ${password.normalize('NFD')}\n`, { origin: 'https://store.example' })
    expect(headers.get('set-cookie')).toMatch(/; HttpOnly; SameSite=Strict; Secure$/)
  })
  test('one ends when it signs out, and when it is not used', async () => {
    const other = await apiCaller(cluster.dashboard)
    await other('session', { method: 'DELETE' })
    expect((await post('cluster ls', {}, other)).status).toBe(401)
    expect((await post('cluster ls')).status).toBe(200)
    later(IDLE_MS)
    expect((await post('cluster ls')).status).toBe(401)
  })
  test('guessing is held up for a minute', async () => {
    for (let i = 0; i < WRONG_MAX; i++) expect((await signIn(`guess ${i}`)).status).toBe(401)
    expect((await signIn(password)).status).toBe(429)
    later(WRONG_WITHIN_MS)
    expect((await signIn(password)).status).toBe(200)
  })
})
