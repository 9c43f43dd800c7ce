// The module rbd_support: tasks and trash purge schedules.
import type { rbdRows } from '../commands.ts'
import type { Call, Context, Module } from '../context.ts'
import type { Output } from '../results.ts'
import { PurgeSchedules } from './purge-schedules.ts'
import { Tasks } from './tasks.ts'

export class RbdModule implements Module {
  readonly #tasks: Tasks
  readonly #schedules: PurgeSchedules

  private constructor(tasks: Tasks, schedules: PurgeSchedules) {
    this.#tasks = tasks
    this.#schedules = schedules
  }

  static async start(context: Context): Promise<RbdModule> {
    const module = new RbdModule(new Tasks(context), new PurgeSchedules(context))
    await module.#tasks.resume()
    await module.#schedules.resume()
    return module
  }

  get isBusy(): boolean {
    return this.#tasks.isBusy
  }
  stop(): void {
    this.#tasks.stop()
    this.#schedules.stop()
  }

  async run(call: Call): Promise<Output> {
    const commands: Record<keyof typeof rbdRows, () => Output | Promise<Output>> = {
      'rbd task add remove': () => this.#tasks.add('remove', call),
      'rbd task add trash remove': () => this.#tasks.add('trash remove', call),
      'rbd task add flatten': () => this.#tasks.add('flatten', call),
      'rbd task list': () => this.#tasks.list(call),
      'rbd task cancel': () => this.#tasks.cancel(call),
      'rbd trash purge schedule add': () => this.#schedules.add(call),
      'rbd trash purge schedule remove': () => this.#schedules.remove(call),
      'rbd trash purge schedule list': () => this.#schedules.list(call),
      'rbd trash purge schedule status': () => this.#schedules.status(call),
    }
    return commands[call.prefix as keyof typeof rbdRows]()
  }
}
