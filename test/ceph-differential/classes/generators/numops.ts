// Calls of the class `numops`.
import { OpCode } from '../../../../proto/mod.ts'
import { utf8 } from '../../../../src/base/mod.ts'
import { encode, str, struct } from '../../../../src/ceph/encoding/mod.ts'
import type { ClassGenerator } from '../types.ts'

const operand = struct({ key: str, value: str })
const NUMBERS = ['0', '1', '2', '-3', '0.5', '1e-5', '12345678901', '.25', '7.']

export const numops: ClassGenerator = {
  cls: 'numops',
  histories: 20,
  begin(random) {
    const key = (): string => random.pick(['a', 'a', 'b', 'plain'])
    const input = (): Uint8Array => encode(operand, { key: key(), value: random.pick(NUMBERS) })
    return {
      inputs: { add: input, mul: input },
      plain: () => ({ op: { code: OpCode.omapSet, pairs: [{ key: key(), value: utf8(random.pick(NUMBERS)) }] } }),
    }
  },
  differences: [],
}
