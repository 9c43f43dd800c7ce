// Calls of the class `hello`.
import { OpCode } from '../../../../proto/mod.ts'
import { nameBytes } from '../../../../src/base/mod.ts'
import { type ClassGenerator, calls, isCall } from '../types.ts'

const TEXTS = ['', '', '', 'you', 'é\udcff', 'n'.repeat(100), 'n'.repeat(101)]
const METHODS = [
  ...['say_hello', 'record_hello', 'replay', 'turn_it_to_11', 'bad_reader', 'bad_writer'],
  ...['write_return_data', 'writes_dont_return_data', 'write_too_much_return_data'],
]

export const hello: ClassGenerator = {
  cls: 'hello',
  histories: 60,
  begin(random) {
    const input = (): Uint8Array => nameBytes(random.pick(TEXTS))
    const plainSteps = [{ op: { code: OpCode.remove } }, { op: { code: OpCode.writeFull }, data: nameBytes('long '.repeat(300)) }]
    return { inputs: Object.fromEntries(METHODS.map((method) => [method, input])), plain: () => random.pick(plainSteps) }
  },
  output: (method, bytes) => (method === 'write_too_much_return_data' ? bytes.length > 64 : bytes),
  // These attributes hold the caller's address.
  stored: (place, key, bytes) => (place === 'xattr' && key.endsWith('_by') ? 'present' : bytes),
  usesData: ['record_hello', 'replay', 'turn_it_to_11', 'bad_reader', 'bad_writer'],
  alwaysFail: ['bad_reader', 'bad_writer'],
  differences: [
    {
      methods: ['write_return_data', 'writes_dont_return_data', 'write_too_much_return_data'],
      difference: "A plain step after the method returns 0. On Ceph, some steps repeat the method's positive result",
      reason: "The repetition is an accident of Ceph's implementation, and both values mean success",
      explains: ({ step, cephRval, sepiolaRval, ceph, sepiola }) =>
        !isCall(step) && cephRval === 42 && sepiolaRval === 0 && ceph.state === sepiola.state,
    },
    {
      methods: ['write_too_much_return_data'],
      difference: 'The output is another text',
      reason: 'Only its length matters, which is more than a write may return',
    },
    {
      methods: ['bad_writer'],
      difference: 'With FAILOK, the method fails and changes nothing. Ceph keeps its change',
      reason: "In a read, the change aborts Ceph's OSD",
      excludes: ({ steps }) => steps.some((step) => calls(step, 'bad_writer') && step.failOk),
    },
  ],
}
