// A starting cluster without daemons, on a clock of its own. Only its data directory is real.
import { mkdtempSync, rmSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import timers from 'node:timers/promises'
import { onTestFinished, vi } from 'vitest'
import type { ClusterOptions } from '../../../../cluster/config/options.ts'
import { type PreparedCluster, prepare } from '../../../../cluster/provision/prepare.ts'
import type { ClusterStatus } from '../../../../cluster/startup/status.ts'
import type { StartingCluster } from '../../../../cluster/startup/types.ts'
import { pb } from '../../../../proto/mod.ts'
import type { AdminCommand } from '../../../../src/base/commands/ask.ts'
import { type ErrorCode, SepiolaError, utf8 } from '../../../../src/base/mod.ts'
import type { DaemonState } from '../../../../src/datadir/daemon-state.ts'
import { type ClusterLayout, daemonsOf, readLayout } from '../../../../src/datadir/layout.ts'
import { recordOtherMachines } from '../../../../src/datadir/other-machines.ts'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import { MonClient } from '../../../../src/msg/mod.ts'

/** What goes wrong. By default, every daemon starts and the cluster is healthy. */
export interface Troubles {
  /** The daemons and commands that always fail, with their error codes. */
  readonly failing?: Readonly<Record<string, ErrorCode>>
  /** The daemons and commands that time out twice, and then succeed. */
  readonly slow?: readonly string[]
  /** The daemons whose start never ends. */
  readonly hanging?: readonly string[]
  /** The daemons that exit after they have started. */
  readonly dying?: readonly string[]
  /** The OSDs that run, but that the monitors do not mark up. */
  readonly down?: readonly string[]
  readonly pgs?: string
  /** The summaries of the raised health checks, by their codes. */
  readonly checks?: Readonly<Record<string, string>>
  /** No monitor accepts a connection from a machine among others. */
  readonly isUnreachable?: boolean
  readonly isRecovering?: boolean
}

/** Ends each `sleep` as soon as nothing else is left to do, and moves `performance.now` to its end. */
export function skipSleeps(): void {
  let nowMs = 0
  const sleepers: { readonly untilMs: number; wake(): void }[] = []
  const now = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  const sleep = vi
    .spyOn(timers, 'setTimeout')
    .mockImplementation((ms = 0, value) => new Promise((wake) => sleepers.push({ untilMs: nowMs + ms, wake: () => wake(value) })))
  syncBuiltinESMExports()
  const step = (): void => {
    const next = sleepers.sort((a, b) => a.untilMs - b.untilMs).shift()
    nowMs = next?.untilMs ?? nowMs
    next?.wake()
    stepping = setImmediate(step)
  }
  let stepping = setImmediate(step)
  onTestFinished(() => {
    clearImmediate(stepping)
    now.mockRestore()
    sleep.mockRestore()
    syncBuiltinESMExports()
  })
}

export class FakeCluster implements StartingCluster {
  readonly dir = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  readonly isInline = true
  /** The daemons that were started and the commands that were sent, in order. */
  readonly steps: string[] = []
  readonly #troubles: Troubles
  readonly #running = new Set<string>()
  #layout: ClusterLayout | undefined

  constructor(troubles: Troubles) {
    this.#troubles = troubles
    onTestFinished(() => rmSync(this.dir, { recursive: true, force: true }))
  }

  get layout(): ClusterLayout {
    this.#layout ??= readLayout(this.dir)
    return this.#layout
  }

  create(options: ClusterOptions): Promise<PreparedCluster> {
    return prepare(createNodeEnv(), this.dir, { ...options, dir: this.dir, store: 'block', portBase: 0, s3Port: 0 })
  }

  /** A machine among others probes the monitors' ports, and opens a session of its own. */
  async addOtherMachines(): Promise<void> {
    recordOtherMachines(this.dir, this.layout.monHosts)
    for (const { host, port } of this.#troubles.isUnreachable ? [] : this.layout.mons) {
      const server = createServer((socket) => socket.destroy())
      await new Promise<void>((resolve) => server.listen(port, host, resolve))
      onTestFinished(() => void server.close())
    }
    const spies = [
      vi.spyOn(MonClient.prototype, 'start').mockResolvedValue(),
      vi.spyOn(MonClient.prototype, 'command').mockImplementation(async (args) => ({ rc: 0, outs: '', out: await this.command(args) })),
    ]
    onTestFinished(() => spies.forEach((spy) => void spy.mockRestore()))
  }

  async #attempt(step: string): Promise<void> {
    const { failing = {}, slow = [], hanging = [] } = this.#troubles
    this.steps.push(step)
    if (hanging.includes(step)) await new Promise(() => {})
    const isSlow = slow.includes(step) && this.steps.filter((one) => one === step).length <= 2
    const code = isSlow ? 'ETIMEDOUT' : failing[step]
    if (code === 'ETIMEDOUT') await timers.setTimeout(10_000)
    if (code) throw new SepiolaError(code, 'it failed')
  }

  async start(name: string): Promise<void> {
    await this.#attempt(name)
    if (!this.#troubles.dying?.includes(name)) this.#running.add(name)
  }

  states(): DaemonState[] {
    return daemonsOf(this.layout).map(({ name }) =>
      this.#running.has(name) ? { name, pid: 1, state: 'running' } : { name, pid: undefined, state: 'stopped' },
    )
  }

  async status(): Promise<ClusterStatus> {
    const { pgs = 'active+clean', checks = {}, down = [] } = this.#troubles
    const { mons, osds } = this.layout
    const raised = Object.entries(checks).map(([code, message]) => [code, { summary: { message } }] as const)
    const up = osds.filter(({ id }) => this.#running.has(`osd.${id}`) && !down.includes(`osd.${id}`))
    return {
      health: { status: raised.length > 0 ? 'HEALTH_WARN' : 'HEALTH_OK', checks: Object.fromEntries(raised) },
      osdmap: { num_osds: osds.length, num_up_osds: up.length, num_in_osds: osds.length, epoch: 1 },
      pgmap: { num_pgs: 1, pgs_by_state: [{ state_name: pgs, count: 1 }] },
      quorum_names: mons.map(({ id }) => id).filter((id) => this.#running.has(`mon.${id}`)),
      fsmap: { by_rank: [{ name: 'a', status: 'up:active' }], 'up:standby': 0 },
    }
  }

  readonly command: AdminCommand = async (args) => {
    const prefix = String(args['prefix'])
    await this.#attempt(prefix)
    const { mons, osds } = this.layout
    // Without a quorum, the monitors do not answer.
    if (mons.filter(({ id }) => this.#troubles.failing?.[`mon.${id}`]).length * 2 >= mons.length) await new Promise(() => {})
    if (prefix === 'mon getmap') return pb.MonMap.encode({ mons: mons.map(({ id, host, port }) => ({ name: id, addr: { host, port } })) })
    const status = await this.status()
    const replies: Readonly<Record<string, unknown>> = {
      status,
      'auth ls': { auth_dump: osds.map(({ id }) => ({ entity: `osd.${id}` })) },
      'fs dump': { next_fscid: 1 },
      'machine ls': [{ name: 'this', daemons: [], down: this.#troubles.down ?? [] }],
      'mon dump': { is_recovering: this.#troubles.isRecovering },
      'osd dump': { pools: [{ pool: 1 }], osds: [] },
      'osd stat': status.osdmap,
      'pg dump': { pg_map: { pg_stats: status.pgmap.pgs_by_state.map(({ state_name }) => ({ state: state_name, acting: [0] })) } },
    }
    return utf8(JSON.stringify(replies[prefix]) ?? '')
  }
}
