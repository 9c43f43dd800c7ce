// The tags of a journal. A tag applies until the next tag of its class, and is kept while any reader is still within its entries.
import { bytes, list, optional, s64, str, struct, u64 } from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { nothing, reads, writes } from '../encodings.ts'
import { hex16 } from '../fields.ts'
import type { ClassObject, ObjectClass } from '../types.ts'
import { connectedReaders, type JournalReader, type JournalTag, journal, journalTag } from './records.ts'

const NEW_CLASS = -1

/** Returns the tags that all these readers have passed. `tags` must be oldest first. */
function passedBy(readers: readonly JournalReader[], tags: readonly JournalTag[]): Set<JournalTag> {
  if (readers.length === 0 || readers.some(({ committed }) => committed.objects.length === 0)) return new Set()
  const oldest = readers
    .flatMap(({ committed }) => committed.objects)
    .reduce((min, { tag }) => Math.min(min, tag), Number.POSITIVE_INFINITY)
  // If that tag has been dropped, the next one takes its place.
  const reached = tags.slice(0, tags.findIndex(({ id }) => id >= oldest) + 1 || tags.length)
  const holding = new Map(reached.map((tag) => [tag.tagClass, tag]))
  return new Set(reached.filter((tag) => holding.get(tag.tagClass) !== tag))
}

export async function dropPassedTags(object: ClassObject, leavingReader?: string): Promise<void> {
  const readers = (await connectedReaders(object)).filter(({ id }) => id !== leavingReader)
  const passed = passedBy(readers, await journal.tags.values(object))
  for (const { id } of passed) await journal.tags.at(hex16(id)).discard(object)
}

export const tagMethods: ObjectClass = {
  get_next_tag_tid: reads(nothing, u64, (object) => journal.nextTag.get(object)),
  get_tag: reads(u64, journalTag, (object, id) => journal.tags.at(hex16(id)).get(object)),

  tag_create: writes(struct({ id: u64, tagClass: s64, data: bytes }), async (object, { id, tagClass, data }) => {
    const field = journal.tags.at(hex16(id))
    if (await field.has(object)) fail('EEXIST')
    if (id !== (await journal.nextTag.get(object))) fail('ESTALE')
    const classes = await journal.nextTagClass.get(object)
    if (tagClass < NEW_CLASS || tagClass >= classes) fail('EINVAL')
    await dropPassedTags(object)
    await field.set(object, { id, tagClass: tagClass === NEW_CLASS ? classes : tagClass, data })
    await journal.nextTag.set(object, id + 1)
    if (tagClass === NEW_CLASS) await journal.nextTagClass.set(object, classes + 1)
  }),

  // Lists the tags that a reader still needs. If `after` is 0, the list starts with the first tag.
  tag_list: reads(
    struct({ after: u64, max: u64, reader: str, tagClass: optional(s64) }),
    list(journalTag),
    async (object, { after, max, reader, tagClass }) => {
      const tags = await journal.tags.values(object)
      const passed = passedBy([await journal.readers.at(reader).get(object)], tags)
      const later = tags.filter(({ id }) => after === 0 || id > after)
      const isWanted = (tag: JournalTag): boolean => !passed.has(tag) && (tagClass === undefined || tag.tagClass === tagClass)
      // Ceph checks the maximum only after it has considered a tag.
      return max === 0 ? later.slice(0, 1).filter(isWanted) : later.filter(isWanted).slice(0, max)
    },
  ),
}
