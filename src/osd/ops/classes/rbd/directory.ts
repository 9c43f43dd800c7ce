// Directories from names to ids and back: `rbd_directory` of images, `rbd_group_directory` of groups.
import { DirectoryState, map, str, struct, u8, type Value, withDefault } from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { nothing, reads, writes } from '../encodings.ts'
import { Field, listRange, Table } from '../fields.ts'
import type { ClassObject, ObjectClass } from '../types.ts'
import { checkId } from './ids.ts'
import { creating } from './prepared.ts'

const idsByName = new Table('name_', str)
const namesById = new Table('id_', str)
/** The directory of a namespace created by an earlier Sepiola release lacks this key. */
const state = new Field('state', withDefault(u8, DirectoryState.ready))
const entry = struct({ name: str, id: str })
/** The number of entries listed when a native client requests 0. */
const LISTED = 1000

type Entry = Value<typeof entry>

async function checkNew(object: ClassObject, { name, id }: Entry): Promise<void> {
  if (name === '') fail('EINVAL')
  checkId(object, id)
  if (await idsByName.at(name).has(object)) fail('EEXIST')
}
async function store(object: ClassObject, { name, id }: Entry): Promise<void> {
  await idsByName.at(name).set(object, id)
  await namesById.at(id).set(object, name)
}

/** Fails with EEXIST if the name is in use, and with EBADF if the id is. */
async function add(object: ClassObject, added: Entry): Promise<void> {
  await checkNew(object, added)
  if (await namesById.at(added.id).has(object)) fail('EBADF')
  await store(object, added)
}

/** Fails with ESTALE if the name and the id do not match. */
async function remove(object: ClassObject, { name, id }: Entry): Promise<void> {
  const knownId = await idsByName.at(name).get(object)
  const knownName = await namesById.at(id).find(object)
  if (knownName === undefined && object.caller.speaksCeph) fail('ENOENT')
  if (knownId !== id || knownName !== name) fail('ESTALE')
  await idsByName.at(name).remove(object)
  await namesById.at(id).remove(object)
}

const rename = writes(struct({ from: str, to: str, id: str }), async (object, { from, to, id }) => {
  await remove(object, { name: from, id })
  if (to === from) fail('EEXIST')
  await checkNew(object, { name: to, id })
  await store(object, { name: to, id })
})

const listEntries = reads(listRange, map(str, str), (object, { after, max }) =>
  idsByName.list(object, { after, max: max === 0 && !object.caller.speaksCeph ? LISTED : max }),
)

export const directoryMethods: ObjectClass = {
  dir_get_id: reads(str, str, (object, name) => idsByName.at(name).get(object)),
  dir_get_name: reads(str, str, (object, id) => namesById.at(id).get(object)),
  dir_list: listEntries,
  dir_add_image: creating(writes(entry, add)),
  dir_remove_image: writes(entry, remove),
  dir_rename_image: rename,

  group_dir_list: listEntries,
  group_dir_add: creating(writes(entry, add)),
  group_dir_remove: writes(entry, remove),
  group_dir_rename: rename,

  dir_state_assert: reads(u8, nothing, async (object, wanted) => {
    if ((await (object.exists ? state.orDefault(object) : state.get(object))) !== wanted) fail('ENOENT')
  }),

  // A namespace is closed before it is removed, so that no image can be created in it meanwhile.
  dir_state_set: writes(u8, async (object, next) => {
    if (next > DirectoryState.closed) fail('EINVAL')
    if (next === DirectoryState.closed && !object.exists) fail('ENOENT')
    if (next === DirectoryState.closed && (await idsByName.names(object, { after: '', max: 1 })).length > 0) fail('EBUSY')
    await state.set(object, next)
  }),
}
