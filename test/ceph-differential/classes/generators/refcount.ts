// Calls of the class `refcount`.
import { bool, encode, list, section, str } from '../../../../src/ceph/encoding/mod.ts'
import type { ClassGenerator } from '../types.ts'
import { boundedText, LONG_TEXT, ownFormat, withoutXattrValues } from './common.ts'

const reference = section(1, 1, { tag: str, implicit: bool })
const references = section(1, 1, { tags: list(str) })
const query = section(1, 1, { implicit: bool })

export const refcount: ClassGenerator = {
  cls: 'refcount',
  histories: 45,
  begin(random) {
    const tag = (): string => (random.chance(0.003) ? LONG_TEXT : random.pick(['a', 'a', 'b', 'é', '', 'a\0', '\udcff']))
    const one = (): Uint8Array => encode(reference, { tag: tag(), implicit: random.chance(0.5) })
    return {
      inputs: {
        get: one,
        put: one,
        set: () => encode(references, { tags: Array.from({ length: random.below(5) }, tag) }),
        read: () => encode(query, { implicit: random.chance(0.5) }),
      },
      next: () => random.pick(['get', 'get', 'get', 'put', 'put', 'put', 'set', 'read']),
      probes: [{ cls: 'refcount', method: 'read', input: encode(query, { implicit: true }) }],
      removes: ['put', 'set'],
    }
  },
  stored: withoutXattrValues('refcount'),
  differences: [ownFormat('the attribute `refcount`'), boundedText(['get', 'set'], 'A tag of more than 256 characters')],
}
