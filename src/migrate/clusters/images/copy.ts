// ImageCopy: an image that the migration has created at the target, with its ledger entry and its name. Between runs, the entry holds a
// fingerprint of the image. If the fingerprint no longer matches, a client has changed the image, and the migration leaves it alone.

import { forEachLimit, mapAheadAndDrain } from '../../../base/mod.ts'
import { absent, type IoCtx } from '../../../librados/mod.ts'
import { Image, RBD, type TrashEntry } from '../../../rbd/mod.ts'
import {
  finishRename,
  type Header,
  lookUpId,
  lookUpName,
  lookUpTrashed,
  readHeader,
  releaseName,
  removeFromDirectory,
  removeImageWithId,
  setTrashed,
} from '../../../rbd/stored.ts'
import { Refusal } from '../../report.ts'
import { isTemporaryName, type Job, temporaryName } from '../job.ts'
import { digestOf, type Table } from '../ledger.ts'
import { CHANGED_AT_TARGET, NAME_TAKEN } from '../report.ts'
import { ImageState, isAbsent } from './state.ts'

const STAMP_SHARDS = 8

export interface ImageEntry {
  /** The image's name at the source when it was last seen. */
  readonly name: string
  readonly depth: number
  readonly poolId: number
  readonly id: string
  /** Names the table of stamps, because several copies can have the same ID. Default: the ID. */
  readonly stamps?: string
  /** The IDs of the snapshots at the target, by their IDs at the source. */
  readonly snaps: Readonly<Record<number, number>>
  /** A rename that may be incomplete. */
  readonly rename?: readonly [from: string, to: string] | undefined
  /** Undefined while a run is changing the image. */
  readonly fingerprint?: string | undefined
}

export const temporaryNameOf = ({ from }: Job, key: string): string => temporaryName([from.rados.fsid, key])

export class ImageCopy {
  readonly io: IoCtx
  /** The stamp of the source object that each object of the head equals. An object without an entry has to be compared. */
  readonly stamps: Table<string>
  readonly #job: Job
  readonly #table: Table<ImageEntry>
  readonly #key: string
  #entry: ImageEntry
  #begun: Promise<void> | undefined

  constructor(job: Job, table: Table<ImageEntry>, key: string, io: IoCtx, entry: ImageEntry) {
    this.#job = job
    this.#table = table
    this.#key = key
    this.#entry = entry
    this.io = io
    this.stamps = job.ledger.table(
      `image.${entry.stamps ?? entry.id}`,
      STAMP_SHARDS,
      (n) => ((Number(n) >> 12) % STAMP_SHARDS) / STAMP_SHARDS,
    )
  }

  get entry(): ImageEntry {
    return this.#entry
  }
  get #temporary(): string {
    return temporaryNameOf(this.#job, this.#key)
  }
  header(): Promise<Header> {
    return readHeader(this.io, this.#entry.id)
  }
  open(): Promise<Image> {
    return Image.open(this.io, this.#entry.name, { id: this.#entry.id })
  }
  async save(change: Partial<ImageEntry>): Promise<void> {
    this.#entry = { ...this.#entry, ...change }
    await this.#table.set(this.#key, this.#entry)
  }

  async #fingerprint(): Promise<string> {
    const header = await this.header()
    const state = await ImageState.open(this.io, header)
    let digest = digestOf([await lookUpName(this.io, header.id), header.size, [...header.metadata]])
    const stamps = mapAheadAndDrain(state.candidates(state, true), this.#job.concurrency, async (n) => [n, await state.stamp(n)] as const)
    for await (const [n, stamp] of stamps) if (!isAbsent(stamp)) digest = digestOf([digest, n, stamp])
    return digest
  }

  /** Call it before every change. @throws Refusal if a client has changed the image. */
  begin(): Promise<void> {
    return (this.#begun ??= (async () => {
      const { fingerprint } = this.#entry
      if (fingerprint === undefined) return
      if (fingerprint !== (await this.#fingerprint())) throw new Refusal(CHANGED_AT_TARGET)
      await this.save({ fingerprint: undefined })
    })())
  }
  /** Records the image's state, if it has been changed. */
  async end(): Promise<void> {
    if (this.#entry.fingerprint !== undefined) return
    await this.save({ fingerprint: await this.#fingerprint(), rename: undefined })
    this.#begun = undefined
  }

  /** @param ownIds the IDs of all copies. @throws Refusal if a client has added a snapshot or a clone, which would prevent the removal. */
  async checkRemovable(ownIds: ReadonlySet<string>): Promise<void> {
    const { snaps } = await this.header()
    if (snaps.length === 0) return
    const own = Object.values(this.#entry.snaps)
    if (snaps.some(({ id, name, namespace }) => namespace !== 'trash' && !own.includes(id) && !isTemporaryName(name)))
      throw new Refusal(CHANGED_AT_TARGET)
    await using image = await Image.open(this.io, this.#entry.name, { id: this.#entry.id, readOnly: true })
    for (const child of await image.children())
      if (!ownIds.has(child.id) && child.image !== undefined && !isTemporaryName(child.image)) throw new Refusal(CHANGED_AT_TARGET)
  }

  /** Completes an interrupted rename. @returns the image's name and its entry in the trash. */
  async #place(): Promise<{ name: string | undefined; trash: TrashEntry | undefined }> {
    const { id, rename } = this.#entry
    if (rename) await finishRename(this.io, ...rename)
    return { name: await lookUpName(this.io, id), trash: await absent(lookUpTrashed(this.io, id)) }
  }

  /** Gives the image a name, by default its temporary name. */
  async rename(to = this.#temporary): Promise<void> {
    const { io } = this
    const { name, trash } = await this.#place()
    if (name === to && !trash) return
    await this.begin()
    const from = trash ? await RBD.trash.restore(io, this.#entry.id, name ?? this.#temporary) : name
    if (from === undefined || from === to) return
    if ((await lookUpId(io, to)) !== undefined) throw new Refusal(NAME_TAKEN)
    await this.save({ rename: [from, to] })
    await RBD.rename(io, from, to)
  }

  /** Puts the image into the trash, with the name and the dates of the source's entry. */
  async moveToTrash(wanted: TrashEntry): Promise<void> {
    const { io } = this
    const { id } = this.#entry
    const { name, trash } = await this.#place()
    if (name === undefined && trash?.name === wanted.name && trash.deleted.getTime() === wanted.deleted.getTime()) return
    await this.begin()
    if (name !== undefined && name !== this.#temporary) await this.rename()
    await setTrashed(io, { ...wanted, id, state: 'normal' })
    await releaseName(io, this.#temporary)
    await removeFromDirectory(io, this.#temporary, id)
  }

  /** Removes the image, which must have no snapshots, and its records in the ledger. */
  async remove(): Promise<void> {
    await this.begin()
    await this.forgetStamps(0)
    await removeImageWithId(this.io, this.#temporary, this.#entry.id, { signal: this.#job.signal })
    await this.#table.set(this.#key, undefined)
  }

  async forgetStamps(firstObjectNo: number): Promise<void> {
    await forEachLimit(this.stamps.entries(), 1024, async ([n]) => Number(n) < firstObjectNo || this.stamps.set(n, undefined))
  }
}
