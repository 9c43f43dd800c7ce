// Calls of the class `journal`, on a journal's header or on one of its data objects.
import { OpCode } from '../../../../proto/mod.ts'
import type { ClassGenerator } from '../types.ts'
import { draw, inputsOf, none, optional, row, type Shape, section, someOf, str, u8, u64 } from './shapes.ts'
import { unstoredOmap } from './unstored-omap.ts'

const cls = 'journal'
const NEW_CLASS = -1
const reader = str('', '', 'a', 'a', 'b')
const data = str('', 'x', 'yz')
const small = u64(0, 1, 2, 3, 4, 5, 6)
const position = section(1, u64(0, 1), small, u64(0, 1, 2))
const softMax = u64(0, 3, 9, 100)

const INPUTS = {
  create: row(u8(12), u8(2, 2, 3), u64(-1, 3)),
  'get_order get_splay_width get_pool_id get_minimum_set get_active_set get_next_tag_tid': none,
  'set_minimum_set set_active_set get_tag': small,
  'client_register client_update_data': row(reader, data),
  'client_unregister get_client': reader,
  client_update_state: row(reader, u8(0, 0, 1, 2)),
  client_commit: row(reader, section(1, someOf(position, position, position))),
  client_list: row(reader, u64(0, 1, 2, 100)),
  tag_create: row(u64(0, 1, 4, 4, 4, 5, 5, 6, 7), u64(NEW_CLASS, 0, 0, 1, 9, -2), data),
  tag_list: row(u64(0, 0, 2), u64(0, 1, 2, 100, 100), reader, optional(u64(0, 1))),
  guard_append: softMax,
  append: row(softMax, data),
}

const METHODS = {
  sets: 'create get_order get_splay_width get_pool_id get_minimum_set get_active_set set_minimum_set set_active_set set_active_set',
  readers: 'create client_register client_unregister client_update_data client_update_state client_commit get_client client_list',
  tags: `create client_register client_unregister client_update_state client_commit client_commit client_commit tag_create tag_create tag_list
    tag_list get_tag get_next_tag_tid`,
  'new header': 'create client_register client_list',
  data: 'guard_append append',
}

export const journal: ClassGenerator = {
  cls,
  histories: 80,
  begin(random) {
    const subject = random.pick(['sets', 'readers', 'tags', 'tags', 'new header', 'data'] as const)
    const names = METHODS[subject].split(/\s+/)
    const call = (method: string, input: Shape) => ({ cls, method, input: draw(input, random) })
    const tags = [0, 1, 2, 3].map((id) => call('tag_create', row(u64(id), id === 0 ? u64(NEW_CLASS) : u64(NEW_CLASS, 0, 0), data)))
    const drawer = { inputs: inputsOf(INPUTS, random), next: () => random.pick(names) }
    if (subject === 'data' || subject === 'new header') return { ...drawer, plain: () => ({ op: { code: OpCode.remove } }) }
    return {
      ...drawer,
      setup: [call('create', INPUTS.create), ...tags, call('client_register', INPUTS['client_register client_update_data'])],
    }
  },
  differences: [unstoredOmap],
}
