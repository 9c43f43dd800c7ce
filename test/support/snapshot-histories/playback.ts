// Performs one history with real clients in its own directory, and compares what they read with the model.
import type { FileActor, FileCalls, TreeEntry } from '../file-calls.ts'
import { OBJECT_SIZE } from './generate.ts'
import { type Expected, type Step, TreeModel } from './model.ts'

/** The laboratory runs this file in a browser, which lacks Node's deep comparison. */
const textOf = (value: unknown): string => JSON.stringify(typeof value === 'object' ? Object.entries(value ?? {}).sort() : value)

function differences(expected: Expected, found: Record<string, TreeEntry>): string[] {
  return [...new Set([...Object.keys(expected), ...Object.keys(found)])].flatMap((path) => {
    const [wanted, entry] = [expected[path], found[path]]
    if (!wanted || !entry) return [`${path} ${entry ? 'should not exist' : 'is missing'}`]
    return (Object.keys(wanted) as (keyof TreeEntry)[])
      .filter((field) => textOf(entry[field]) !== textOf(wanted[field]))
      .map((field) => `${path || '/'} has ${field} ${JSON.stringify(entry[field])} instead of ${JSON.stringify(wanted[field])}`)
  })
}

export class Playback {
  readonly #top: string
  readonly #actors: readonly FileActor[]
  readonly #model = new TreeModel()
  readonly #fds = new Map<number, number>()

  constructor(top: string, actors: readonly FileActor[]) {
    this.#top = top
    this.#actors = actors
  }

  async begin(): Promise<void> {
    const { calls } = this.#actors[0]!
    await calls.mkdir(this.#top)
    await calls.setxattr(this.#top, 'ceph.dir.layout', `stripe_unit=${OBJECT_SIZE} stripe_count=1 object_size=${OBJECT_SIZE}`)
  }

  /** Skips the steps that the model refuses. */
  async play(steps: readonly Step[]): Promise<void> {
    for (const step of steps) {
      const { action } = step
      const removed = action[0] === 'remove snapshot' && this.#model.snapshots.includes(action[1]) && this.#model.snapshot(action[1]).path
      if (!this.#model.apply(step)) continue
      const actor = this.#actors[step.actor]!
      await (removed ? actor.calls.rmdir(this.#top + removed) : this.#perform(actor, step)).catch((error: Error) => {
        throw new Error(`${JSON.stringify(action)}: ${error.message}`)
      })
    }
  }

  /** Each snapshot is read by one of the acting clients, which still have their files open. */
  async checkByActors(): Promise<void> {
    for (const [index, name] of this.#model.snapshots.entries()) await this.#checkSnapshot(this.#actors[index % this.#actors.length]!, name)
  }
  async checkBy(reader: FileActor): Promise<void> {
    for (const name of this.#model.snapshots) await this.#checkSnapshot(reader, name)
    await this.#compare(reader, '', this.#model.tree)
  }
  /** After a failed step, the model can have a handle that was never opened. */
  closeFiles(): Promise<void> {
    const opened = this.#model.handles.filter(([handle]) => this.#fds.has(handle))
    return this.play(opened.map(([handle, actor]) => ({ actor, action: ['close', handle] })))
  }
  /** Removes the snapshots and the tree, so that the cost of a history does not grow with the number of histories before it. */
  async removeAll(): Promise<void> {
    const actions = [
      ...this.#model.snapshots.map((name) => ['remove snapshot', name] as const),
      ...this.#model.paths('file', 'symlink').map((path) => ['unlink', path] as const),
      ...this.#model
        .paths('directory')
        .map((path) => ['rmdir', path] as const)
        .reverse(),
    ]
    await this.play(actions.map((action) => ({ actor: 0, action })))
    await this.#actors[0]!.calls.rmdir(this.#top)
  }

  async #perform(actor: FileActor, { action }: Step): Promise<unknown> {
    const { calls } = actor
    const path = `${this.#top}${action[1]}`
    switch (action[0]) {
      case 'mkdir':
      case 'rmdir':
      case 'unlink':
        return calls[action[0]](path)
      case 'create':
        return this.#withFile(calls, action[1], async () => {})
      case 'symlink':
        return calls.symlink(action[2], path)
      case 'link':
      case 'rename':
        return calls[action[0]](path, this.#top + action[2])
      case 'open':
        return this.#fds.set(action[2], await calls.open(path, true))
      case 'close':
      case 'sync':
        return calls[action[0]](this.#fds.get(action[1])!)
      case 'write':
        return this.#withFile(calls, action[1], (fd) => calls.write(fd, action[2], action[3], action[4]))
      case 'truncate':
        return this.#withFile(calls, action[1], (fd) => calls.truncate(fd, action[2]))
      case 'chmod':
        return calls.chmod(path, action[2])
      case 'chown':
      case 'utimes':
        return calls[action[0]](path, action[2], action[3])
      case 'setxattr':
        return calls.setxattr(path, action[2], action[3])
      case 'removexattr':
        return calls.removexattr(path, action[2])
      case 'snapshot':
        return calls.mkdir(`${path}/.snap/${action[2]}`)
      case 'read snapshot':
        return this.#checkSnapshot(actor, action[1])
    }
  }
  async #withFile(calls: FileCalls, file: string | number, use: (fd: number) => Promise<unknown>): Promise<unknown> {
    if (typeof file === 'number') return use(this.#fds.get(file)!)
    const fd = await calls.open(this.#top + file, true)
    await use(fd)
    return calls.close(fd)
  }

  /** The first reader adds the times that the model omits, so that they may not change either. */
  async #checkSnapshot(reader: FileActor, name: string): Promise<void> {
    const { path, expected } = this.#model.snapshot(name)
    const found = await this.#compare(reader, path, expected)
    for (const [inside, { atime, mtime, ctime }] of Object.entries(found)) Object.assign(expected[inside]!, { atime, mtime, ctime })
  }
  async #compare({ name, calls }: FileActor, path: string, expected: Expected): Promise<Record<string, TreeEntry>> {
    const subject = `${name} reads ${path || 'the tree'}`
    const found = await calls.describe(this.#top + path).catch((error: Error) => Promise.reject(new Error(`${subject}: ${error.message}`)))
    const wrong = differences(expected, found)
    if (wrong.length > 0) throw new Error(`${subject}: ${wrong.join('; ')}`)
    return found
  }
}
