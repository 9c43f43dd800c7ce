// Two containers that share a data directory: the second knows that the cluster runs, and never disturbs it. Each has its own pid and network namespace.
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { exited, program, type RunResult, run, sepiola, sepiolaOk, spawn } from '../support/program.ts'
import { Cluster } from '../support/shipped.ts'

const PIDS = ['--map-root-user', '--pid', '--fork', '--kill-child', '--mount-proc']
const canUnshare = (await run('unshare', [...PIDS, '--net', 'ip', 'link', 'set', 'lo', 'up'])).code === 0
const parent = mkdtempSync(join(tmpdir(), 'sepiola-containers-'))
afterAll(() => rmSync(parent, { recursive: true, force: true }))

const SMALL = '--mons 1 --osds 1 --mds 0 --rgw 0 --port-base 0 --no-dashboard'.split(' ')
const OWN_NETWORK = ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', '-']
const inContainer = (dir: string, line: string, network = OWN_NETWORK): Promise<RunResult> =>
  run('unshare', [...PIDS, ...network, process.execPath, program, ...line.split(' '), '--dir', dir])
const listOf = async (ran: Promise<RunResult>): Promise<unknown> => JSON.parse((await ran).stdout)
const LS = 'cluster ls --format json'
const ELSEWHERE = ['mon.a', 'osd.0'].map((id) => ({ id, pid: null, state: 'running', elsewhere: true }))

describe.runIf(canUnshare)('a cluster that runs outside the container', () => {
  // Longer than the path of a socket may be.
  const dir = join(parent, 'long name '.repeat(20), 'cluster')
  const state = join(parent, 'state')
  const here = () => listOf(sepiola([...LS.split(' '), '--dir', dir]))
  let before: unknown
  beforeAll(async () => {
    await sepiolaOk(['up', '--dir', dir, '--detach', ...SMALL])
    await sepiolaOk(['cluster', 'snapshot', state, '--dir', dir])
    before = await here()
  })
  afterAll(() => sepiola(['down', '--dir', dir]))

  const CHANGES = [
    'up --detach',
    'down',
    'cluster kill osd.0',
    'cluster start osd.0',
    `cluster snapshot ${state}`,
    `cluster restore ${state}`,
  ]

  test('is listed as running, and serves a container that shares its network', async () => {
    expect(await listOf(inContainer(dir, LS))).toEqual(ELSEWHERE)
    expect((await inContainer(dir, 'status', [])).stdout).toContain('HEALTH_OK')
    expect((await inContainer(dir, 'status')).stderr).toMatch(/cannot reach the monitors .* is running in another container/)
    await sepiolaOk(['cluster', 'pause', 'osd.0', '--dir', dir])
    expect(await listOf(inContainer(dir, LS))).toMatchObject([{ state: 'running' }, { state: 'paused' }])
    await sepiolaOk(['cluster', 'resume', 'osd.0', '--dir', dir])
  })

  test('is not started, stopped, signalled or opened from there', async () => {
    for (const line of [...CHANGES, 'cluster partition mon.a osd.0']) {
      expect(await inContainer(dir, line), line).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('is running in another container'),
      })
    }
    for (const daemon of ['mon.a', 'osd.0']) {
      const { stderr } = await run('unshare', [...PIDS, process.execPath, program, 'objectstore', 'fsck', '--repair', join(dir, daemon)])
      expect(stderr).toMatch(/in use by a process in another container|already open in this or another process/)
    }
    expect(await here()).toEqual(before)
  })

  test('a copy of its directory is not in use, and stopping the copy leaves the original running', async () => {
    const copy = join(parent, 'copy')
    cpSync(dir, copy, { recursive: true })
    expect((await sepiola(['down', '--dir', copy])).stderr).toContain('no daemons were running')
    expect(await here()).toEqual(before)
  })

  test('is recognised by the locks of its stores if an older release started it', async () => {
    for (const name of readdirSync(join(dir, 'run')).filter((one) => one.endsWith('.json'))) {
      const { pid, startTime, ready } = JSON.parse(readFileSync(join(dir, 'run', name), 'utf8'))
      writeFileSync(join(dir, 'run', name), JSON.stringify({ pid, startTime, ready }))
      rmSync(join(dir, 'run', `${name}.lock`), { force: true })
    }
    for (const line of ['status', 'cluster ls', ...CHANGES.slice(0, 2), CHANGES[4] as string]) {
      expect((await inContainer(dir, line)).stderr, line).toMatch(/is in use by a process .* has the store of mon\.a, osd\.0 open/)
    }
    expect(await here()).toEqual(before)
  })
})

test.runIf(canUnshare)('daemons inside a program are seen from a container', async () => {
  await using cluster = await Cluster.start({ dir: join(parent, 'inline'), osds: 1, rgw: 0 })
  expect(await listOf(inContainer(cluster.dir, LS))).toEqual(ELSEWHERE)
})

test.runIf(canUnshare)('when a container is killed, its directory is free for the next', async () => {
  const dir = join(parent, 'killed')
  const first = spawn('unshare', [...PIDS, process.execPath, program, 'up', '--dir', dir, ...SMALL], {
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  const here = () => listOf(sepiola([...LS.split(' '), '--dir', dir]))
  try {
    let said = ''
    first.stderr.on('data', (text) => (said += text))
    await expect.poll(() => said).toContain('running;')
    expect(await here()).toEqual(ELSEWHERE)
  } finally {
    first.kill('SIGKILL')
    await exited(first)
  }
  await expect.poll(here).toMatchObject([{ state: 'dead' }, { state: 'dead' }])
  expect(await inContainer(dir, 'up --detach --no-dashboard', [])).toMatchObject({ code: 0 })
})
