// What the trials of one sweep share.
import type { SimRandom } from '../../src/env/sim/mod.ts'
import type { Folders } from './folders.ts'
import type { StoredObject } from './objects.ts'
import type { Server } from './server.ts'

export interface Subject {
  readonly server: Server
  readonly objects: readonly StoredObject[]
  readonly folders: Folders
  /** How the filled server has ended. */
  readonly ending: 'stopped' | 'killed'
  /** The names of the objects in the intact OSD, which is what fsck counts. */
  storeObjects(): Promise<readonly string[]>
  /** The compiled unreadable.c. */
  readonly library: string
  readonly random: SimRandom
}
