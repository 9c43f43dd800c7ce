// Power-loss testing at every write point. It runs a workload repeatedly on one simulated machine, and cuts the power during its first,
// second, ... operation that changes the medium. It then restarts the process on the surviving data for the caller to check.
//
//   await atEveryWritePoint({
//     seed: 1,
//     async prepare(env) { await mkfsBlockStore(env, '/osd') },        // power stays on, and everything is durable afterwards
//     async workload(env, note) { ...; note({ key, value }) },          // note each write as soon as it is acknowledged
//     async check(env, noted, point) { ...open again, compare... },     // runs after the restart
//   })
import { checkOptions } from '../../base/mod.ts'
import type { Env } from '../types.ts'
import type { SimStorage } from './storage.ts'
import { type KillOptions, SimWorld, type SimWorldOptions } from './world.ts'

const MACHINE = 'machine'

export interface PowerLossOptions<Note> extends KillOptions {
  seed: number
  prepare?: (env: Env) => Promise<void>
  workload: (env: Env, note: (what: Note) => void) => Promise<void>
  /** Receives the notes made before the power loss. `point` is 0 if the power was cut after the workload finished. */
  check: (env: Env, noted: readonly Note[], point: number) => Promise<void>
  /** Tests every nth write point. Default: 1. */
  step?: number
  world?: Omit<SimWorldOptions, 'seed'>
}

/** Runs the test and returns the number of write points. The error of a failed check names its write point. */
export async function atEveryWritePoint<Note>(options: PowerLossOptions<Note>): Promise<number> {
  checkOptions(options, {
    seed: 'number',
    prepare: 'function',
    workload: 'function',
    check: 'function',
    step: 'number',
    world: 'object',
    powerLoss: 'boolean',
    tear: 'boolean',
  })
  const { seed, prepare, workload, check, step = 1, powerLoss, tear } = options
  let prepared: SimStorage | undefined
  if (prepare) {
    const world = new SimWorld({ ...options.world, seed })
    await world.run(prepare(world.process(MACHINE)))
    world.machine(MACHINE).storage.settle()
    prepared = world.machine(MACHINE).storage
    for (const store of prepared.stores.values()) store.open = false
  }
  const attempt = async (point: number): Promise<number> => {
    const world = new SimWorld({ ...options.world, seed: seed + point })
    if (prepared) world.setStorage(MACHINE, prepared.copy())
    const machine = world.machine(MACHINE)
    const noted: Note[] = []
    const env = world.process(MACHINE)
    if (point > 0) machine.crashAt(point, { powerLoss, tear })
    let over = false
    let failure: unknown
    workload(env, (what) => world.alive(MACHINE) && noted.push(what)).then(
      () => {
        over = true
      },
      (error) => {
        over = true
        failure = error
      },
    )
    await world.run(() => over || !world.alive(MACHINE))
    if (failure !== undefined && world.alive(MACHINE)) throw failure
    const points = machine.writePoints
    machine.crashAtPoint = undefined
    world.kill(MACHINE, { powerLoss, tear })
    try {
      await world.run(check(world.process(MACHINE), noted, point))
    } catch (cause) {
      const where = `power lost at write point ${point} (${machine.lastWritePoint}), seed ${seed}`
      throw new Error(`${where}: ${(cause as Error).message}`, { cause })
    }
    return points
  }
  const points = await attempt(0)
  for (let point = 1; point <= points; point += step) await attempt(point)
  return points
}
