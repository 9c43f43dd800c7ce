// Calls of the class `version`.
import { errno } from '../../../../src/base/mod.ts'
import { bits64, decode, encode, list, section, str, u32 } from '../../../../src/ceph/encoding/mod.ts'
import { type CallInput, type ClassGenerator, hasText, type World } from '../types.ts'
import { boundedText, LONG_TEXT, ownFormat, withoutXattrValues } from './common.ts'

const tagged = section(1, 1, { ver: bits64, tag: str })
const state = section(1, 1, { version: tagged })
const conditions = section(1, 1, { version: tagged, conditions: list(section(1, 1, { version: tagged, kind: u32 })) })
const RANDOM_TAG_LENGTH = 24

export const version: ClassGenerator = {
  cls: 'version',
  histories: 45,
  begin(random) {
    const ver = (): bigint => BigInt(random.below(5))
    const tag = (): string => random.pick(['t', 't', 'é', ''])
    function conditional(): CallInput {
      const drawn = Array.from({ length: random.below(3) }, () => ({
        ver: ver(),
        tag: tag(),
        kind: random.below(9),
        seen: random.below(4),
      }))
      const resolve = (world: World) =>
        drawn.map(({ ver, tag, kind, seen }) => ({ kind, version: { ver, tag: String(world.recall('tag', seen) ?? tag) } }))
      return (world) => encode(conditions, { conditions: resolve(world) })
    }
    const set = (): Uint8Array =>
      encode(state, { version: { ver: random.chance(0.02) ? 2n ** 63n : ver(), tag: random.chance(0.02) ? LONG_TEXT : tag() } })
    return {
      inputs: { set, inc: conditional, inc_conds: conditional, check_conds: conditional, read: () => new Uint8Array() },
      probes: [{ cls: 'version', method: 'read', input: new Uint8Array() }],
    }
  },
  output(_method, bytes, world) {
    const { ver, tag } = decode(state, bytes).version
    return { ver, tag: tag.length === RANDOM_TAG_LENGTH ? world.ordinal('tag', tag) : tag }
  },
  stored: withoutXattrValues('ceph.objclass.version'),
  differences: [
    ownFormat('the attribute `ceph.objclass.version`'),
    boundedText(['set'], 'A tag of more than 256 characters'),
    {
      methods: ['set', 'inc', 'inc_conds'],
      difference: 'A version of 2^53 or more fails with EOVERFLOW',
      reason: 'Native clients read the version as a JavaScript number, and would take different versions for equal',
      explains: ({ step, sepiolaRval }) => sepiolaRval === -errno.EOVERFLOW && hasText(step, '\0\0\0\0\0\0\0\udc80'),
    },
  ],
}
