// Three monitors in a simulated world, and the faults that tests inject into them.
import { type EntityName, Options, silentLogger, warningsLogger } from '../../../src/base/mod.ts'
import { SimWorld } from '../../../src/env/sim/mod.ts'
import { type Monitor, mkfsMonitor, startMonitor } from '../../../src/mon/mod.ts'
import type { BackupProgram } from '../../../src/mon/types.ts'
import { generateKey, type KeyringEntry, MonClient } from '../../../src/msg/mod.ts'

export const names = ['a', 'b', 'c']
export const hosts = names.map((_, i) => ({ host: `10.0.0.${i + 1}`, port: 6789 }))

export class SimMonitors {
  readonly world: SimWorld
  readonly keyring = new Map<EntityName, KeyringEntry>()
  readonly monitors = new Map<string, Monitor>()
  readonly fatal: string[] = []
  readonly warnings: string[] = []
  /** Called at each start of a monitor. */
  backups: ((name: string) => BackupProgram) | undefined

  readonly #options: Record<string, number>

  constructor(seed: number, options: Record<string, number> = {}) {
    this.#options = options
    this.world = new SimWorld({ seed })
  }

  async mkfs(): Promise<void> {
    const env = this.world.process('mkfs')
    for (const name of ['mon.', 'client.admin'])
      this.keyring.set(name as EntityName, { key: generateKey(env.random), caps: { mon: 'allow *' } })
    this.world.kill('mkfs')
    const monmap = { fsid: 'f', mons: names.map((name, i) => ({ name, addr: hosts[i] as { host: string; port: number } })) }
    for (const name of names) {
      const own = this.world.process(`mon.${name}`)
      await this.world.run(mkfsMonitor({ env: own, dataDir: '/mon', name, monmap, keyring: this.keyring }))
      this.world.kill(`mon.${name}`)
    }
  }

  /** @param freeBytes what its file system reports as free. */
  start(name: string, freeBytes?: () => number): Promise<void> {
    const rank = names.indexOf(name)
    const env = this.world.process(`mon.${name}`, { clockSkewMs: rank * 5000, clockDriftPpm: (rank - 1) * 200 })
    if (freeBytes) env.disk.space = async () => ({ totalBytes: 2 ** 40, freeBytes: freeBytes() })
    const onFatal = (error: Error): void => void this.fatal.push(`${name}: ${error.stack}`)
    return startMonitor({
      env,
      name,
      dataDir: '/mon',
      options: new Options(this.#options),
      log: warningsLogger((_level, _fields, message) => void this.warnings.push(`${name}: ${message}`)),
      onFatal,
      backups: this.backups?.(name),
    }).then(
      (monitor) => void this.monitors.set(name, monitor),
      (error) => void (error.code !== 'EBUSY' && onFatal(error)),
    )
  }

  client(process: string, to: readonly { host: string; port: number }[]): MonClient {
    const env = this.world.process(process)
    const secret = this.keyring.get('client.admin' as EntityName)?.key as Uint8Array
    return new MonClient({ env, monHosts: to, name: 'client.admin' as EntityName, secret, options: new Options(), log: silentLogger })
  }

  /** Kills, starts, isolates, pauses or resumes a monitor, or does nothing. */
  injectFault(): void {
    const { world } = this
    const { random } = world
    const name = names[random.below(3)] as string
    const process = `mon.${name}`
    switch (random.below(6)) {
      case 0:
      case 1:
        if (world.alive(process)) world.kill(process, { powerLoss: random.chance(0.7) })
        else void this.start(name)
        break
      case 2:
        world.partition([[process], names.filter((n) => n !== name).map((n) => `mon.${n}`)])
        break
      case 3:
        world.heal()
        break
      case 4:
        if (!world.alive(process)) break
        if (world.paused(process)) world.resume(process)
        else world.pause(process)
        break
    }
  }

  heal(): void {
    const { world } = this
    world.heal()
    for (const name of names) {
      if (!world.alive(`mon.${name}`)) void this.start(name)
      else if (world.paused(`mon.${name}`)) world.resume(`mon.${name}`)
    }
  }
}

/** Creates the monitors' stores and starts all three. */
export async function started(seed: number, options?: Record<string, number>): Promise<SimMonitors> {
  const cluster = new SimMonitors(seed, options)
  await cluster.mkfs()
  await cluster.world.run(Promise.all(names.map((name) => cluster.start(name))))
  return cluster
}
