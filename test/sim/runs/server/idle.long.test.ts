// A server without requests, on virtual time: it leaves its disk alone between scrubs, and few of its timers fire.
import { expect, test } from 'vitest'
import type { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import type { Env } from '../../../../src/env/mod.ts'
import { runOnServer, SERVER, type SimServer } from './server.ts'

const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
/** Short, so that the rotations after the start end soon. */
const TICKET_MS = MINUTE_MS
const OPTIONS = { auth_service_ticket_ttl_ms: TICKET_MS }
/** These calls ask for what the kernel has in memory. They reveal a full disk or a removed file before a client meets it. */
const LOOKS = ['space', 'stat', 'size', 'isDetached', 'approximateSize']

/** Counts the timers that fire, and the calls of the disk, the KV stores and everything that they open. */
class Meter {
  timers = 0
  calls: string[] = []

  readonly wrap = (env: Env): Env => {
    const counted = (callback: () => void) => (): void => {
      this.timers++
      callback()
    }
    const timers: Env['timers'] = {
      after: (ms, callback) => env.timers.after(ms, counted(callback)),
      every: (ms, callback) => env.timers.every(ms, counted(callback)),
      soon: env.timers.soon,
    }
    return { ...env, timers, disk: this.#watch(env.disk), kv: this.#watch(env.kv) }
  }

  #watch<T extends object>(target: T): T {
    return new Proxy(target, {
      get: (_, name) => {
        const member: unknown = Reflect.get(target, name)
        if (typeof member !== 'function') return member
        return (...args: unknown[]) => {
          if (!LOOKS.includes(String(name))) this.calls.push(String(name))
          const result = member.apply(target, args)
          return name === 'open' ? result.then((opened: object) => this.#watch(opened)) : result
        }
      },
    })
  }
}

interface Idle {
  readonly server: SimServer
  readonly cluster: SimCluster
  /** Lets time pass. @returns what the server has done meanwhile. */
  during(ms: number): Promise<Pick<Meter, 'timers' | 'calls'>>
}

/** Runs a check on a server that has been used, and has then had time to finish its work. */
async function onIdleServer(check: (idle: Idle) => Promise<void>): Promise<void> {
  const report = await runOnServer({ options: OPTIONS }, async (server, cluster) => {
    const meter = new Meter()
    server.wrapEnv = meter.wrap
    const during: Idle['during'] = async (ms) => {
      Object.assign(meter, { timers: 0, calls: [] })
      await cluster.world.sleep(ms)
      return { timers: meter.timers, calls: [...new Set(meter.calls)] }
    }
    await server.create()
    // The day begins, so that no later hour of the test is on the next.
    const nowMs = (await server.inside('the time', async (_, { clock }) => clock.now())) as number
    cluster.world.jumpClock(SERVER, -(nowMs % (24 * HOUR_MS)))
    for (const path of ['/bucket', '/bucket/large', '/bucket/large', '/bucket/small']) {
      const { status } = await server.request('PUT', path, new Uint8Array(path.endsWith('large') ? 5 << 20 : 0))
      expect(status).toBe(200)
    }
    await cluster.world.sleep(2 * MINUTE_MS)
    // The garbage of the overwritten object becomes due.
    cluster.world.jumpClock(SERVER, HOUR_MS)
    await cluster.world.sleep(5 * MINUTE_MS)
    await check({ server, cluster, during })
  })
  expect(report).toBe('')
}

test('an idle server reads and writes nothing between two scrubs, and few of its timers fire', () =>
  onIdleServer(async ({ server, cluster, during }) => {
    const expectRest = async (hours: number): Promise<void> => {
      for (let hour = 0; hour < hours; hour += 4) {
        cluster.world.jumpClock(SERVER, 4 * HOUR_MS)
        const { timers, calls } = await during(2 * MINUTE_MS)
        expect(calls, `after ${hour} hours`).toEqual([])
        expect(timers / 2, 'timers in a minute').toBeLessThan(650)
      }
    }
    await expectRest(20)
    // All PGs and the monitor scrub within minutes of each other.
    cluster.world.jumpClock(SERVER, 28 * HOUR_MS)
    expect((await during(3 * MINUTE_MS)).calls).not.toEqual([])
    await expectRest(16)
    expect((await server.request('GET', '/bucket/large')).body.length).toBe(5 << 20)
    expect((await server.health()).status).toBe('HEALTH_OK')
  }))

test('the service secrets rotate again once another process has connected, until it can know none of them', () =>
  onIdleServer(async ({ server, during }) => {
    const before = server.secretIds()
    await during(3 * TICKET_MS)
    expect(server.secretIds()).toEqual(before)
    const rados = await server.connectFromOutside()
    await during(6 * TICKET_MS)
    const known = server.secretIds()
    await during(TICKET_MS + 2000)
    expect(server.secretIds()).not.toEqual(known)
    const last = server.secretIds()
    await rados.close()
    await during(5 * TICKET_MS)
    expect(server.secretIds().filter((id) => last.includes(id))).toEqual([])
    expect((await during(3 * TICKET_MS)).calls).toEqual([])
  }))
