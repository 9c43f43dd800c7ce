// The keys of a journal's header.
import { bytes, list, s64, section, str, u8, u64, type Value } from '../../../../ceph/encoding/mod.ts'
import { Field, Table } from '../fields.ts'
import type { ClassObject } from '../types.ts'

/** A reader's position in each object of a set, newest entry first. */
export const commitPosition = section(1, 1, { objects: list(section(1, 1, { object: u64, tag: u64, entry: u64 })) })

/** A reader, which Ceph calls a client: the image itself (with an empty id) or a mirroring daemon. */
export const journalReader = section(1, 1, { id: str, data: bytes, committed: commitPosition, state: u8 })
export type JournalReader = Value<typeof journalReader>
const DISCONNECTED = 1

/** A tag marks the start of a run of entries, such as those of one owner of the image. */
export const journalTag = section(1, 1, { id: u64, tagClass: s64, data: bytes })
export type JournalTag = Value<typeof journalTag>

export const journal = {
  order: new Field('order', u8),
  splayWidth: new Field('splay_width', u8),
  poolId: new Field('pool_id', s64),
  minimumSet: new Field('minimum_set', u64),
  activeSet: new Field('active_set', u64),
  nextTag: new Field('next_tag_tid', u64),
  nextTagClass: new Field('next_tag_class', u64),
  readers: new Table('client_', journalReader, { listsUnnamed: true }),
  tags: new Table('tag_', journalTag),
}

/** Returns the connected readers. Nothing is retained for a reader that was disconnected for lagging. */
export const connectedReaders = async (object: ClassObject): Promise<JournalReader[]> =>
  (await journal.readers.values(object)).filter(({ state }) => state !== DISCONNECTED)
