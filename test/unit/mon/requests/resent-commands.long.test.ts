// A command that is sent again, or is caught by a change of leader, takes effect once and returns its first result.
import { describe, expect, test } from 'vitest'
import { pb } from '../../../../proto/mod.ts'
import { type EntityName, errno, fromUtf8, Options, silentLogger, utf8 } from '../../../../src/base/mod.ts'
import { type CommandId, CommandResultService, resultLimits } from '../../../../src/mon/core/cluster/command-results.ts'
import type { CommandResult, StoreReader } from '../../../../src/mon/core/common/service.ts'
import { createMessenger } from '../../../../src/msg/mod.ts'
import { allCommands } from '../all-commands.ts'
import { hosts, names, type SimMonitors, started } from '../sim-monitors.ts'

const ADMIN = 'client.admin' as EntityName
type Run = (args: { prefix: string } & Record<string, unknown>) => Promise<{ rc: number; outs: string; out: Uint8Array }>

/** Runs commands whose second run gives another result than the first. Each pool has one user, so every result is predictable. */
async function useOwnPools(cluster: SimMonitors, name: string, run: Run, state: { isOn: boolean; rounds: number }): Promise<void> {
  const json = async (args: Parameters<Run>[0]): Promise<unknown> => {
    const { rc, outs, out } = await run({ ...args, format: 'json' })
    if (rc !== 0) throw new Error(`${args.prefix}: ${outs}`)
    return out.length > 0 ? JSON.parse(fromUtf8(out)) : undefined
  }
  const [ids, named] = [`${name}-ids`, `${name}-named`]
  for (const pool of [ids, named]) await json({ prefix: 'osd pool create', pool, pg_num: 1 })
  for (let n = 1; state.isOn; n++, state.rounds++) {
    expect(await json({ prefix: 'osd pool selfmanaged-snap create', pool: ids })).toEqual({ snapid: n })
    expect(await json({ prefix: 'osd pool mksnap', pool: named, snap: 's' })).toEqual({ snapid: n, created: true })
    expect(await json({ prefix: 'osd pool rmsnap', pool: named, snap: 's' })).toEqual({ removed: true })
    await cluster.world.sleep(cluster.world.random.below(400))
  }
}

test('in simulation, with power cuts, partitions and pauses, clients and local callers see each command once', {
  timeout: 600_000,
}, async () => {
  const state = { isOn: true, rounds: 0 }
  const seeds = 20
  for (let seed = 1; seed <= seeds; seed++) {
    const cluster = await started(seed)
    const { world } = cluster
    const clients = ['one', 'two'].map((name) => ({ name, client: cluster.client(name, hosts) }))
    await world.run(Promise.all(clients.map(({ client }) => client.start())), 60_000)
    state.isOn = true
    const errors: unknown[] = []
    const use = (name: string, run: Run) => useOwnPools(cluster, name, run, state).catch((error) => void errors.push(error))
    const users = clients.map(({ name, client }) => use(name, (args) => client.command(args, undefined, { timeoutMs: 0 })))
    // As the gRPC service does. A caller ends with its monitor, so nothing waits for these.
    for (const [name, monitor] of cluster.monitors) void use(name, (args) => monitor.command(args))
    for (let step = 0; step < 20; step++) {
      await world.run(world.random.below(1000))
      cluster.injectFault()
    }
    cluster.heal()
    state.isOn = false
    await world.run(Promise.all(users), 120_000)
    expect([...errors, ...cluster.fatal], `seed ${seed}`).toEqual([])
  }
  expect(state.rounds).toBeGreaterThan(10 * seeds)
})

test.each([
  ["Sepiola's", () => ({ session: 'run', oldestTid: 1 })],
  // As src/mon/ceph/link.ts names them.
  ["Ceph's", (n: number) => ({ cephRequest: `4711/mon.${n}` })],
])('every command of %s clients returns its first result under another leader, after a power cut', async (_whose, idOf) => {
  const cluster = await started(1)
  const { world } = cluster
  const secret = cluster.keyring.get(ADMIN)?.key as Uint8Array
  let onReply: (reply: object) => void = () => {}
  const messenger = createMessenger({
    env: world.process('client'),
    self: ADMIN,
    auth: { client: { credentialFor: async () => ({ kind: 'key', name: ADMIN, secret }) } },
    options: new Options(),
    log: silentLogger,
    dispatcher: {
      onMessage: (_session, { type, body, data }) => {
        if (type === 'MonCommandReply') onReply({ rc: body.rc, outs: body.outs, out: fromUtf8(data) })
      },
      onReset: () => {},
    },
  })
  const client = cluster.client('admin', hosts)
  await world.run(client.start())
  const audited = async () => fromUtf8((await world.run(client.command({ prefix: 'log last', num: 10_000, channel: 'audit' }))).out)
  // With these arguments some commands succeed and others fail. Both results must be repeated.
  const commands = allCommands
    .filter(({ permission }) => permission === 'rw')
    .map(({ prefix, args }) => ({
      ...Object.fromEntries(
        args.filter((arg) => !arg.endsWith('?')).map((arg) => [arg.replace('*', ''), arg === 'entity' ? 'client.x' : 'x']),
      ),
      prefix,
    }))
  const sendAll = async (rank: number): Promise<object[]> => {
    const session = messenger.connect({ addr: hosts[rank] as (typeof hosts)[number], peerType: 'mon', policy: 'lossy' })
    const replies: object[] = []
    for (const [n, args] of commands.entries()) {
      session.send('MonCommand', { tid: n + 1, cmd: JSON.stringify(args), ...idOf(n) })
      replies.push({ ...args, ...(await world.run(new Promise<object>((resolve) => (onReply = resolve)), 60_000)) })
    }
    return replies
  }
  const first = await sendAll(0)
  const log = await audited()
  expect(commands.length).toBeGreaterThan(100)
  expect(log.split('\n').length).toBeGreaterThan(20)
  for (const name of names) world.kill(`mon.${name}`, { powerLoss: true })
  await world.run(Promise.all(['b', 'c'].map((name) => cluster.start(name))))
  await world.run(client.command({ prefix: 'status' }), 60_000)
  expect(await sendAll(2)).toEqual(first)
  expect(await audited()).toBe(log)
})

describe('the kept results', () => {
  class Stored implements StoreReader {
    readonly values = new Map<string, Uint8Array>()
    service = new CommandResultService()
    runs = 0
    get = (_prefix: string, key: string) => this.values.get(key)
    keys = () => [...this.values.keys()].sort()
    run(client: string, tid: number, oldestTid: number, result?: Partial<CommandResult>): CommandResult {
      const id: CommandId = { request: `${client} ${tid}`, client, tid, oldestTid }
      return this.service.once(id, () => ({ rc: 0, outs: `run ${++this.runs}`, out: '', ...result }))
    }
    commit(): void {
      for (const write of this.service.takePending())
        write.op === 'put' ? this.values.set(write.key, write.value) : this.values.delete(write.key)
      this.service.refresh(this)
    }
    restart(): void {
      this.service = new CommandResultService()
      this.service.refresh(this)
    }
  }

  test("of a waiting client outlast any number of another client's commands", () => {
    const stored = new Stored()
    stored.run('waiting', 1, 1)
    for (let tid = 1; tid <= resultLimits.count + 1; tid++) {
      stored.run('busy', tid, tid)
      stored.commit()
    }
    expect(stored.values.size).toBeLessThan(5)
    stored.restart()
    expect(stored.run('waiting', 1, 1).outs).toBe('run 1')
    // A delayed copy of a command whose result has been dropped does not run.
    expect(stored.run('busy', 5, 5).rc).toBe(-errno.ECANCELED)
  })

  test('include failures, but not the request to try again', () => {
    const stored = new Stored()
    stored.run('a', 1, 1, { rc: -errno.ENOENT })
    stored.run('a', 2, 1, { rc: -errno.EAGAIN, outs: '' })
    stored.commit()
    expect([stored.run('a', 1, 1).rc, stored.run('a', 2, 1).rc]).toEqual([-errno.ENOENT, 0])
  })

  test.each([
    ['number', resultLimits.count + 100, 0],
    ['size', 40, resultLimits.bytesPerAnswer - 100],
  ])('are bounded in %s, and the oldest go first', (_what, clients, bytes) => {
    const stored = new Stored()
    for (let n = 0; n < clients; n++) {
      stored.run(`client ${n}`, 1, 1, { out: new Uint8Array(bytes) })
      stored.commit()
    }
    stored.commit()
    stored.values.delete('last')
    expect(stored.values.size).toBeLessThanOrEqual(resultLimits.count)
    expect([...stored.values.values()].reduce((sum, { length }) => sum + length, 0)).toBeLessThanOrEqual(resultLimits.bytes)
    expect(stored.run(`client ${clients - 1}`, 1, 1).outs).toBe(`run ${clients}`)
    expect(stored.run('client 0', 1, 1).outs).toBe(`run ${clients + 1}`)
  })

  test('keep the outcome of a command whose output is too large', () => {
    const stored = new Stored()
    stored.run('a', 1, 1, { out: new Uint8Array(resultLimits.bytesPerAnswer + 1) })
    stored.commit()
    expect(stored.run('a', 1, 1)).toMatchObject({ rc: 0, outs: expect.stringContaining('has already run') })
  })

  test('of earlier releases are still returned', () => {
    const stored = new Stored()
    stored.values.set('0000000000054321', pb.StoredAnswer.encode({ request: 'old 7', outs: 'first', out: utf8('1') }))
    stored.values.set('last', utf8('54321'))
    stored.restart()
    expect(stored.run('old', 7, 0)).toMatchObject({ rc: 0, outs: 'first' })
  })
})
