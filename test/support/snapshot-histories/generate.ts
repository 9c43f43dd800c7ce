// Generates the history of a seed. It has few names and few files, so that most steps meet a link, an open file or a snapshot.
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { type Action, type Step, TreeModel } from './model.ts'

export const ACTORS = 3
/** The size of the objects of a history's files. It is the minimum, so that small files have several objects. */
export const OBJECT_SIZE = 65_536
const STEPS = 32
const NAMES = ['a', 'b', 'f', 'g']
const XATTRS = ['user.x', 'user.y']

class Generator {
  readonly steps: Step[] = []
  readonly #model = new TreeModel()
  readonly #random: SimRandom
  #actor = 0

  constructor(seed: number) {
    this.#random = new SimRandom(seed, 'snapshot history')
    for (const path of ['/a', '/b', '/a/a']) this.#emit('mkdir', path)
    this.#create()
    this.#emit('link', this.#file(), this.#anyName())
    const kinds = this.#kinds.flatMap(([weight, act]) => Array.from({ length: weight }, () => act))
    while (this.steps.length < STEPS) {
      // A client that acts several times in a row keeps its caps, and buffers its changes.
      if (this.#random.chance(0.5)) this.#actor = this.#random.below(ACTORS)
      this.#random.pick(kinds)()
    }
  }

  /** Each kind of step with its weight. */
  readonly #kinds: readonly (readonly [weight: number, act: () => unknown])[] = [
    [3, () => this.#create()],
    [2, () => this.#emit('mkdir', this.#anyName())],
    [1, () => this.#emit('symlink', this.#anyName(), `target ${this.steps.length}`)],
    [8, () => this.#emit('link', this.#file(), this.#anyName())],
    [5, () => this.#emit('rename', this.#path('file', 'symlink'), this.#anyName())],
    [2, () => this.#emit('rename', this.#path('file', 'symlink'), this.#path('file', 'symlink'))],
    [5, () => this.#emit('rename', this.#path('directory'), this.#anyName())],
    [3, () => this.#emit('unlink', this.#path('file', 'symlink'))],
    [1, () => this.#model.namesOf(this.#file()).map((path) => this.#emit('unlink', path))],
    [2, () => this.#emit('rmdir', this.#path('directory'))],
    [4, () => this.#emit('open', this.#file(), this.steps.length)],
    [1, () => this.#withHandle((handle) => this.#emit('close', handle))],
    [1, () => this.#withHandle((handle) => this.#emit('sync', handle))],
    [6, () => this.#withHandle((handle) => this.#write(handle))],
    [2, () => this.#withHandle((handle) => this.#emit('truncate', handle, this.#offset()))],
    [6, () => this.#write(this.#file())],
    [3, () => this.#emit('truncate', this.#file(), this.#offset())],
    [2, () => this.#emit('chmod', this.#changeable(), 0o700 | (this.#random.below(0o100) & 0o66))],
    [2, () => this.#emit('chown', this.#changeable(), this.#random.below(1000), this.#random.below(1000))],
    // Access times only decrease. libcephfs 20 buffers an increase under the cap Fw, and Ceph's MDS accepts it only under Fx.
    [2, () => this.#emit('utimes', this.#changeable(), 1e9 - this.steps.length, 1e9 + this.#random.below(1e8))],
    [3, () => this.#emit('setxattr', this.#changeable(), this.#random.pick(XATTRS), `v${this.steps.length}`)],
    [3, () => this.#emit('removexattr', this.#changeable(), this.#random.pick(XATTRS))],
    [7, () => this.#emit('snapshot', this.#path('directory'), `s${this.steps.length}`)],
    [2, () => this.#emit('remove snapshot', this.#random.pick(this.#model.snapshots))],
    [1, () => this.#emit('read snapshot', this.#random.pick(this.#model.snapshots))],
  ]

  #emit(...action: Action): boolean {
    const step = { actor: this.#actor, action }
    return this.#model.apply(step) && this.steps.push(step) > 0
  }
  /** Returns a path that does not exist if the tree has no such entry. */
  #path(...types: Parameters<TreeModel['paths']>): string {
    return this.#random.pick(this.#model.paths(...types)) ?? '/missing'
  }
  #file(): string {
    return this.#path('file')
  }
  #changeable(): string {
    return this.#path(this.#random.chance(0.7) ? 'file' : 'directory')
  }
  #anyName(): string {
    return `${this.#path('directory')}/${this.#random.pick(NAMES)}`
  }
  #offset(): number {
    return this.#random.pick([0, 0, 0, 0, 0, OBJECT_SIZE - 1000, 2 * OBJECT_SIZE]) + this.#random.pick([0, this.#random.below(3000)])
  }
  #create(): void {
    const path = this.#anyName()
    if (this.#emit('create', path)) this.#write(path)
  }
  #write(file: string | number): void {
    this.#emit('write', file, this.#offset(), 1 + this.#random.below(3000), 1 + this.steps.length)
  }
  #withHandle(act: (handle: number) => unknown): void {
    const open = this.#random.pick(this.#model.handles)
    if (!open) return
    this.#actor = open[1]
    act(open[0])
  }
}

export const generateHistory = (seed: number): Step[] => new Generator(seed).steps
