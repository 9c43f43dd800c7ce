// The queue of RBD tasks. A task is recorded before it is acknowledged, and is retried until it succeeds, its image is gone, or it is
// cancelled.
import { isoStamp, SepiolaError } from '../../base/mod.ts'
import { Lock, type Worker } from '../../env/mod.ts'
import { imageSpecName, parseImageSpec } from '../../rbd/mod.ts'
import type { Call, Context } from '../context.ts'
import { hasCode, json } from '../results.ts'
import { randomUuid } from '../uuid.ts'
import { retryingWorker } from '../worker.ts'
import { checkScope } from './scope.ts'
import { type ActionName, type TaskAction, taskActions } from './task-actions.ts'

const RECORDS = 'rbd_support/task/'
const TASKS_MAX = 4096
const TASKS_AT_A_TIME = 4
/** The number of completed tasks that are remembered, so that a client that repeats its request gets the same answer. */
const COMPLETED_MAX = 50
/** The delay doubles after each failed attempt. */
const RETRY_MS = { first: 1000, longest: 30_000 }

/** The stored part of a task. Except for `pool_id`, this is also Ceph's JSON. */
interface TaskRecord {
  readonly sequence: number
  readonly id: string
  readonly message: string
  readonly refs: {
    readonly action: ActionName
    readonly pool_name: string
    readonly pool_namespace: string
    readonly image_name?: string
    readonly image_id: string
  }
  readonly pool_id: number
}

interface Task {
  readonly record: TaskRecord
  readonly cancelled: AbortController
  /** The fraction that is done. It is set only while the task runs. */
  progress?: number | undefined
  retry?: { readonly attempts: number; readonly message: string; readonly atMs: number }
}

function isTaskRecord(value: unknown): value is TaskRecord {
  const { sequence, id, refs, pool_id } = (value ?? {}) as Partial<TaskRecord>
  const texts = [id, refs?.pool_name, refs?.pool_namespace, refs?.image_id]
  return (
    [sequence, pool_id].every(Number.isSafeInteger) &&
    texts.every((one) => typeof one === 'string') &&
    Object.hasOwn(taskActions, String(refs?.action))
  )
}

export class Tasks {
  readonly #context: Context
  /** By id, in the order of their sequence numbers. */
  readonly #tasks = new Map<string, Task>()
  /** The tasks that wait for their turn, oldest first. */
  readonly #due = new Set<Task>()
  readonly #running = new Set<Task>()
  #completed: Task[] = []
  readonly #adding = new Lock()
  readonly #worker: Worker
  #sequence = 0

  constructor(context: Context) {
    this.#context = context
    this.#worker = retryingWorker(context, 'a round of RBD tasks', () => this.#round())
  }

  get isBusy(): boolean {
    return this.#tasks.size > 0
  }

  async resume(): Promise<void> {
    const records = [...(await this.#context.monitor.records(RECORDS)).values()].filter(isTaskRecord)
    for (const record of records.sort((a, b) => a.sequence - b.sequence)) this.#enqueue(record)
    this.#worker.wake()
  }
  stop(): void {
    void this.#worker.stop()
  }

  #enqueue(record: TaskRecord): Task {
    const task = { record, cancelled: new AbortController() }
    this.#tasks.set(record.id, task)
    this.#sequence = record.sequence
    return task
  }

  async add(action: ActionName, call: Call): Promise<string> {
    const { argument, inspect, describe } = taskActions[action] as TaskAction
    const { env, connection, monitor } = this.#context
    const parsed = parseImageSpec(call.args.text(argument))
    const { pool, namespace, image } = parsed
    const spec = imageSpecName(parsed)
    if (parsed.snapshot !== undefined) throw new SepiolaError('EINVAL', `Invalid image spec: ${spec} names a snapshot`)
    checkScope(call, pool, namespace)
    const { poolId, found } = await connection.use(async (rados) => {
      await rados.waitForLatestOsdMap()
      const io = await rados.openPool(pool, { namespace })
      return { poolId: io.poolId, found: await inspect(io, image, spec) }
    })
    const isSame = ({ record: { pool_id, refs } }: Task): boolean =>
      refs.action === action &&
      pool_id === poolId &&
      refs.pool_namespace === namespace &&
      (found ? refs.image_id === found.id : (refs.image_name ?? refs.image_id) === image)
    return this.#adding.run(async () => {
      const isDone = !found || found.refusal !== undefined
      const known = this.#tasks.values().find(isSame) ?? (isDone ? this.#completed.findLast(isSame) : undefined)
      if (known) return JSON.stringify(this.#shown(known))
      if (!found) throw new SepiolaError('ENOENT', `Image ${spec} does not exist`)
      if (found.refusal) throw found.refusal
      if (this.#tasks.size >= TASKS_MAX)
        throw new SepiolaError('EAGAIN', `there are already ${TASKS_MAX} unfinished tasks; 'rbd task list' shows what they wait for`)
      const name = argument === 'image_spec' && { image_name: image }
      const refs = { action, pool_name: pool, pool_namespace: namespace, ...name, image_id: found.id }
      const record = { sequence: this.#sequence + 1, id: randomUuid(env), message: describe(spec), refs, pool_id: poolId }
      await monitor.setRecord(RECORDS + record.id, record)
      const shown = this.#shown(this.#enqueue(record))
      this.#worker.wake()
      return JSON.stringify(shown)
    })
  }

  list(call: Call): string {
    if (call.args.optional('task_id')) return json(this.#shown(this.#named(call)))
    return json([...this.#tasks.values()].filter((task) => isVisible(task, call)).map((task) => this.#shown(task)))
  }

  async cancel(call: Call): Promise<undefined> {
    if (call.isRepeated && !this.#tasks.has(call.args.text('task_id'))) return
    const task = this.#named(call)
    await this.#forget(task)
    task.cancelled.abort()
  }

  #named(call: Call): Task {
    const id = call.args.text('task_id')
    const task = this.#tasks.get(id)
    if (!task || !isVisible(task, call)) throw new SepiolaError('ENOENT', `No such task ${id}`)
    return task
  }

  #shown({ record: { pool_id: _, ...record }, progress, retry }: Task): object {
    const { clock } = this.#context.env
    const retryTime = retry && isoStamp(clock.now() + retry.atMs - clock.monotonic()).replace('Z', '000')
    return {
      ...record,
      ...(retry && { retry_message: retry.message, retry_attempts: retry.attempts, retry_time: retryTime }),
      ...(progress !== undefined && { in_progress: true, progress }),
    }
  }

  async #forget({ record }: Task): Promise<void> {
    await this.#context.monitor.removeRecord(RECORDS + record.id)
    this.#tasks.delete(record.id)
  }

  async #round(): Promise<number | undefined> {
    const { clock } = this.#context.env
    const waitMs = ({ retry }: Task): number => Math.max(0, (retry?.atMs ?? 0) - clock.monotonic())
    const waiting = [...this.#tasks.values()].filter((task) => !this.#running.has(task))
    for (const task of waiting) if (waitMs(task) === 0) this.#due.add(task)
    for (let free = Math.min(TASKS_AT_A_TIME - this.#running.size, this.#due.size); free > 0; free--) void this.#runDueTasks()
    const later = waiting.filter((task) => !this.#due.has(task) && !this.#running.has(task))
    return later.length === 0 ? undefined : Math.min(...later.map(waitMs))
  }

  /** Several of these loops share the queue, so a slow task delays no others. */
  async #runDueTasks(): Promise<void> {
    for (const task of this.#due) {
      if (this.#context.stopped.aborted) return
      this.#due.delete(task)
      this.#running.add(task)
      await this.#attempt(task).catch((error: Error) => this.#postpone(task, error))
      this.#running.delete(task)
    }
    this.#worker.wake()
  }

  #postpone(task: Task, { message }: Error): void {
    const attempts = (task.retry?.attempts ?? 0) + 1
    const delayMs = Math.min(RETRY_MS.first * 2 ** (attempts - 1), RETRY_MS.longest)
    task.retry = { attempts, message, atMs: this.#context.env.clock.monotonic() + delayMs }
  }

  async #attempt(task: Task): Promise<void> {
    const { log, connection } = this.#context
    const { refs, pool_id, message } = task.record
    const { signal } = task.cancelled
    if (signal.aborted) return
    task.progress = 0
    const onProgress = (done: number, total: number): void => {
      task.progress = done / total
    }
    try {
      await connection.use(async (rados) => {
        const io = await rados.openPool(pool_id, { namespace: refs.pool_namespace })
        await taskActions[refs.action].run(io, refs.image_id, { signal, onProgress })
      })
      this.#completed = [...this.#completed, task].slice(-COMPLETED_MAX)
    } catch (error) {
      if (!hasCode(error, 'ENOENT')) throw error
      log.info({ task: message, reason: (error as Error).message }, 'dropping a task whose image or pool is gone')
    } finally {
      task.progress = undefined
    }
    await this.#forget(task)
  }
}

const isVisible = ({ record: { refs } }: Task, call: Call): boolean => call.mayUse(refs.pool_name, refs.pool_namespace)
