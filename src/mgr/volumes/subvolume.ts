// A subvolume's state, as its `.meta` file records it, and the operations that each state allows. Use it only under the volume's lock.
import { errno, SepiolaError, unless } from '../../base/mod.ts'
import type { Stats } from '../../cephfs/mod.ts'
import { codeOf } from '../results.ts'
import { isUuid } from '../uuid.ts'
import { MetaFile } from './meta-file.ts'
import { basePath, CLONE_INDEX, groupPath, lastName, NO_GROUP, type SubvolumeName } from './paths.ts'
import type { Volume } from './volume.ts'

export const GLOBAL = 'GLOBAL'
export const USER_METADATA = 'USER_METADATA'
export const SOURCE = 'source'
export const CLONE_FAILURE = 'CLONE_FAILURE'
export const VERSION = '2'

const STATES = ['complete', 'pending', 'in-progress', 'failed', 'canceled', 'snapshot-retained'] as const
export type State = (typeof STATES)[number]

/** The operations, by Ceph's names, that are allowed on a subvolume that has only its snapshots left. */
const WHILE_RETAINED = 'rm rm-force info snap-rm snap-ls snap-getpath snap-info snap-protect snap-unprotect clone-source'.split(' ')
/** The operations that are allowed on a clone that is not complete. */
const WHILE_INCOMPLETE = ['rm-force', 'clone-create', 'clone-status', 'clone-cancel', 'clone-source']
const OF_CLONES = ['clone-status', 'clone-cancel']

/** Returns the directory of a group, or undefined for the default group before its first use. @throws SepiolaError ENOENT. */
export async function openGroup(volume: Volume, group: string): Promise<Stats | undefined> {
  const stats = await volume.directory(groupPath(group))
  if (!stats && group !== NO_GROUP) throw new SepiolaError('ENOENT', `subvolume group '${group}' does not exist`)
  return stats
}

/** Reads the `.meta` file in a subvolume's directory or in a snapshot of it. @throws SepiolaError EINVAL. */
export async function readMeta(volume: Volume, directory: string): Promise<MetaFile> {
  const damaged = (why: string): SepiolaError =>
    new SepiolaError('EINVAL', `error accessing subvolume metadata in ${directory}/.meta: ${why}`)
  const text = await volume.readSmallFile(`${directory}/.meta`)
  if (text === undefined) throw damaged('the file does not exist, so the directory is not a subvolume')
  let meta: MetaFile
  try {
    meta = MetaFile.parse(text)
  } catch (error) {
    throw damaged((error as Error).message)
  }
  const state = STATES.find((known) => known === meta.get(GLOBAL, 'state'))
  if (meta.get(GLOBAL, 'version') !== VERSION) throw damaged(`only version ${VERSION} is supported`)
  if (!state) throw damaged('the state is unknown')
  if (state !== 'snapshot-retained' && !isUuid(incarnationOf(meta))) throw damaged('the path does not end with a UUID')
  return meta
}

/** Returns the name of the directory with the files. The rest of the recorded path is not trusted. */
export const incarnationOf = (meta: MetaFile): string => lastName(meta.get(GLOBAL, 'path') ?? '')

export class Subvolume implements SubvolumeName {
  readonly volume: Volume
  readonly group: string
  readonly name: string
  readonly meta: MetaFile

  constructor(volume: Volume, { group, name }: SubvolumeName, meta: MetaFile) {
    this.volume = volume
    this.group = group
    this.name = name
    this.meta = meta
  }

  /** Returns undefined if the subvolume or its group does not exist. */
  static async find(volume: Volume, name: SubvolumeName): Promise<Subvolume | undefined> {
    const exists = (await volume.directory(groupPath(name.group))) && (await volume.directory(basePath(name)))
    if (!exists) return undefined
    const found = new Subvolume(volume, name, await readMeta(volume, basePath(name)))
    if (found.isCloning && !(await unless(volume.fs.lstat(`${CLONE_INDEX}/${incarnationOf(found.meta)}`), 'ENOENT')))
      found.noteCancellation()
    return found
  }

  /** @param operation Ceph's name of the operation. @throws SepiolaError ENOENT, EAGAIN or EOPNOTSUPP if it is not allowed. */
  static async open(volume: Volume, name: SubvolumeName, operation: string): Promise<Subvolume> {
    await openGroup(volume, name.group)
    const subvolume = await Subvolume.find(volume, name)
    if (!subvolume) throw new SepiolaError('ENOENT', `subvolume '${name.name}' does not exist`)
    await subvolume.check(operation)
    return subvolume
  }

  async check(operation: string): Promise<void> {
    const { name, type, state } = this
    if (type !== 'clone' && OF_CLONES.includes(operation))
      throw new SepiolaError('EOPNOTSUPP', `operation '${operation}' is not allowed on subvolume '${name}' of type ${type}`)
    if (this.isRetained) {
      if (WHILE_RETAINED.includes(operation)) return
      throw new SepiolaError('ENOENT', `subvolume '${name}' is removed and has only snapshots retained`)
    }
    if (state !== 'complete' && !WHILE_INCOMPLETE.includes(operation))
      throw new SepiolaError('EAGAIN', `subvolume '${name}' is not ready for operation ${operation}`)
    // A subvolume that has lost its files can still be removed.
    if (!operation.startsWith('rm') && !(await this.volume.directory(this.path)))
      throw new SepiolaError('ENOENT', `mount path missing for subvolume '${name}'`)
  }

  get base(): string {
    return basePath(this)
  }
  /** The directory with the files. */
  get path(): string {
    return `${this.base}/${incarnationOf(this.meta)}`
  }
  /** The directory in which the files of a retained subvolume wait to be purged. */
  get trash(): string {
    return `${this.base}/.trash`
  }
  get type(): string {
    return this.meta.get(GLOBAL, 'type') ?? 'subvolume'
  }
  get state(): State {
    return this.meta.get(GLOBAL, 'state') as State
  }
  get isRetained(): boolean {
    return this.state === 'snapshot-retained'
  }
  get isCloning(): boolean {
    return this.state === 'pending' || this.state === 'in-progress'
  }
  /** The snapshot from which a clone is made. */
  get source(): (SubvolumeName & { readonly snapshot: string }) | undefined {
    const [group = NO_GROUP, name, snapshot] = ['group', 'subvolume', 'snapshot'].map((key) => this.meta.get(SOURCE, key))
    return name === undefined || snapshot === undefined ? undefined : { group, name, snapshot }
  }

  isCloneOf(origin: SubvolumeName, snapshot: string): boolean {
    const { source } = this
    return !this.isRetained && source?.snapshot === snapshot && basePath(source) === basePath(origin)
  }

  /** Changes the state in memory only. @param error the reason why a clone has ended. */
  noteState(state: State, error?: unknown): void {
    this.meta.set(GLOBAL, 'state', state)
    if (error === undefined) return
    this.meta.set(CLONE_FAILURE, 'errno', String(errno[codeOf(error) ?? 'EIO']))
    this.meta.set(CLONE_FAILURE, 'error_msg', (error as Error).message.replace(/\s+/g, ' ').trim())
  }
  noteCancellation(): void {
    this.noteState('canceled', new SepiolaError('EINTR', 'user interrupted clone operation'))
  }

  snapshots(): Promise<string[]> {
    return ownSnapshots(this.volume, this.base)
  }
  async hasPendingPurges(): Promise<boolean> {
    return (await this.volume.names(this.trash)).length > 0
  }
  save(): Promise<void> {
    return this.volume.writeSmallFile(`${this.base}/.meta`, this.meta.toString())
  }
}

/** Omits the snapshots of the directories above, whose names begin with an underscore. */
export const ownSnapshots = async (volume: Volume, directory: string): Promise<string[]> =>
  (await volume.names(`${directory}/.snap`)).filter((name) => !name.startsWith('_'))
