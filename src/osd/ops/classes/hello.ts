// The object class `hello`: Ceph's sample class (cls_hello), which librados tutorials call. Inputs and outputs are plain text.
import { decodeName, errno, nameBytes } from '../../../base/mod.ts'
import { rest } from '../../../ceph/encoding/mod.ts'
import { addrOf } from '../caller.ts'
import { fail } from '../result.ts'
import { nothing, reads, writes } from './encodings.ts'
import type { ClassObject, ObjectClass } from './types.ts'
import { type ClassMethod, MethodResult } from './types.ts'

const NAME_BYTES_MAX = 100
const GREETING_BYTES_MAX = 1100

function greeting(name: Uint8Array): Uint8Array {
  if (name.length > NAME_BYTES_MAX) fail('EINVAL')
  return nameBytes(`Hello, ${decodeName(name) || 'world'}!`)
}
const recorded = (object: ClassObject): Promise<Uint8Array> => object.read(0, GREETING_BYTES_MAX)
const sign = (object: ClassObject, attribute: string): Promise<void> =>
  object.setXattr(attribute, nameBytes(`${object.caller.client} ${addrOf(object.caller)}`))

/** Defines a write with output, which demonstrates when that output reaches the client. */
const answering = (answer: (input: Uint8Array) => [rval: number, text: string]): ClassMethod => ({
  write: true,
  async run(object, input) {
    await object.setXattr('foo', nameBytes('bar'))
    const [rval, text] = answer(input)
    return new MethodResult(rval, nameBytes(text))
  },
})
const answeringBriefly = answering((input) => (input.length > 0 ? [-errno.EINVAL, 'too much input data!'] : [42, 'you might see this']))

export const helloClass: ObjectClass = {
  say_hello: reads(rest, rest, async (_object, name) => greeting(name)),
  replay: reads(nothing, rest, recorded),

  record_hello: writes(rest, async (object, name) => {
    const text = greeting(name)
    await object.create(true)
    await object.writeFull(text)
    await sign(object, 'said_by')
  }),

  turn_it_to_11: writes(rest, async (object, input) => {
    if (input.length > 0) fail('EINVAL')
    await object.create(false)
    await object.writeFull(nameBytes(decodeName(await recorded(object)).replace(/[a-z]+/g, (word) => word.toUpperCase())))
    await sign(object, 'amplified_by')
  }),

  write_return_data: answeringBriefly,
  writes_dont_return_data: answeringBriefly,
  write_too_much_return_data: answering(() => [42, 'more than the log keeps. '.repeat(20)]),

  // These two methods deliberately violate their declarations.
  bad_reader: { write: true, read: false, run: async (object) => new MethodResult(0, await recorded(object)) },
  bad_writer: reads(rest, nothing, (object, data) => object.writeFull(data)),
}
