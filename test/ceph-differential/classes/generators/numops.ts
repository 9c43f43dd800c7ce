// Calls of the class `numops`. The texts favour what C and JavaScript read or round differently.
import { OpCode } from '../../../../proto/mod.ts'
import { errno, utf8 } from '../../../../src/base/mod.ts'
import { encode, str, struct } from '../../../../src/ceph/encoding/mod.ts'
import { type ClassGenerator, hasText } from '../types.ts'

const operand = struct({ key: str, value: str })
const NUMBERS = ['0', '-0', '1', '2', '-3', '0.5', '1e-5', '1E3', '12345678905', '12345678915', '99999999995', '.25', '7.', '+4', '0.0001']
const ODD_TEXTS = ['', ' ', ' 1', '1 ', '1x', '1e', '.', '0x10', '-0x1.8p1', '0x', '0b1', '0o7', '1_0', '1\0x', '\u00a01', 'abc']
const NOT_FINITE = ['inf', 'nan', '1e999', '1e308']

export const numops: ClassGenerator = {
  cls: 'numops',
  histories: 45,
  begin(random) {
    const key = (): string => random.pick(['a', 'a', 'b', 'é', 'plain'])
    const text = (): string => random.pick(random.chance(0.003) ? NOT_FINITE : random.chance(0.15) ? ODD_TEXTS : NUMBERS)
    const input = (): Uint8Array => encode(operand, { key: key(), value: text() })
    return {
      inputs: { add: input, mul: input },
      plain: () => ({ op: { code: OpCode.omapSet, pairs: [{ key: key(), value: utf8(random.pick([...NUMBERS, ...ODD_TEXTS])) }] } }),
    }
  },
  differences: [
    {
      methods: ['add', 'mul'],
      difference:
        'An operand that is infinite or not a number fails with EINVAL, and such a result with EOVERFLOW. Ceph stores `inf` or `nan`',
      reason: 'No later call could recover the counter',
      explains: ({ step, sepiolaRval }) => sepiolaRval === -errno.EOVERFLOW || hasText(step, ...NOT_FINITE),
    },
  ],
}
