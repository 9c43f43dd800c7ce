// The readers of a journal and their commit positions.
import { compareBytes } from '../../../../base/mod.ts'
import { bytes, encode, list, str, struct, u8 } from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { reads, writes } from '../encodings.ts'
import { listRange } from '../fields.ts'
import type { ClassObject, ObjectClass } from '../types.ts'
import { commitPosition, connectedReaders, type JournalReader, journal, journalReader } from './records.ts'
import { dropPassedTags } from './tags.ts'

const idAndData = struct({ id: str, data: bytes })
const BEGINNING = { tag: -1, entry: -1 }

function byProgress(one: JournalReader, other: JournalReader): number {
  const [a, b] = [one.committed.objects[0] ?? BEGINNING, other.committed.objects[0] ?? BEGINNING]
  return a.tag - b.tag || a.entry - b.entry
}

async function update(object: ClassObject, change: Partial<JournalReader> & { id: string }): Promise<void> {
  const field = journal.readers.at(change.id)
  await field.set(object, { ...(await field.get(object)), ...change })
}

export const readerMethods: ObjectClass = {
  get_client: reads(str, journalReader, (object, id) => journal.readers.at(id).get(object)),
  // It reads the object even if no entry is requested.
  client_list: reads(listRange, list(journalReader), async (object, { after, max }) =>
    (await journal.readers.values(object, { after, max: max || 1 })).slice(0, max),
  ),

  // A new reader starts at the position of the slowest reader, because older entries may have been trimmed.
  client_register: writes(idAndData, async (object, { id, data }) => {
    if (!(await journal.order.has(object))) fail('ENOENT')
    if (await journal.readers.at(id).has(object)) fail('EEXIST')
    const [slowest] = (await connectedReaders(object)).sort(byProgress)
    await journal.readers.at(id).set(object, { id, data, committed: slowest?.committed })
  }),

  client_unregister: writes(str, async (object, id) => {
    if (!(await journal.readers.at(id).has(object))) fail('ENOENT')
    await journal.readers.at(id).remove(object)
    await dropPassedTags(object, id)
  }),

  client_update_data: writes(idAndData, update),
  client_update_state: writes(struct({ id: str, state: u8 }), update),
  client_commit: writes(struct({ id: str, committed: commitPosition }), async (object, { id, committed }) => {
    if (committed.objects.length > (await journal.splayWidth.get(object))) fail('EINVAL')
    const reader = await journal.readers.at(id).get(object)
    if (compareBytes(encode(commitPosition, reader.committed), encode(commitPosition, committed)) === 0) return
    await journal.readers.at(id).set(object, { ...reader, committed })
  }),
}
