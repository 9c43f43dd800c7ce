// Several calls in one operation. For a native client, they have the effect of the same calls in separate operations.
import { describe, expect, test } from 'vitest'
import { OpCode, pb } from '../../../../../proto/mod.ts'
import { EMPTY_BYTES, errno, utf8 } from '../../../../../src/base/mod.ts'
import { SimRandom } from '../../../../../src/env/sim/random.ts'
import { addrOf } from '../../../../../src/osd/ops/caller.ts'
import { allMethods, findMethod, isCephClass } from '../../../../../src/osd/ops/classes/registry.ts'
import { GENERATORS } from '../../../../ceph-differential/classes/generators/mod.ts'
import { CEPH, ClassBench, OWN } from './bench.ts'

type Inputs = Record<string, () => Uint8Array>

function nativeInputs(random: SimRandom): Record<string, Inputs> {
  const name = (): string => random.pick(['a', 'a', 'b'])
  const small = (): number => random.below(4)
  const none = (): Uint8Array => EMPTY_BYTES
  const held = () => ({ name: 'a', type: 2, cookie: name() })
  const chunk = (): Uint8Array => pb.CasOp.encode({ source: name(), data: utf8(name()) })
  const reference = (): Uint8Array => pb.RefcountOp.encode({ tag: name(), implicitRef: random.chance(0.5) })
  const operand = (): Uint8Array => pb.NumopsOp.encode({ key: name(), value: String(small()) })
  const conditions = (): Uint8Array => pb.VersionConds.encode({ conds: [{ ver: small(), cond: random.below(6) }] })
  const listing = (): Uint8Array => pb.RgwListOp.encode({ max: small() })
  return {
    cas: { chunk_create_or_get_ref: chunk, chunk_get_ref: chunk, chunk_put_ref: chunk, chunk_read_refs: none },
    rgw: {
      bucket_init_index: none,
      bucket_prepare_op: () => pb.RgwPrepareOp.encode({ key: name(), tag: name() }),
      bucket_complete_op: () => pb.RgwCompleteOp.encode({ key: name(), tag: name(), kind: random.below(3), version: random.below(20) }),
      bucket_list: listing,
      bucket_list_markers: listing,
      bucket_list_uploads: listing,
    },
    lock: {
      lock: () => pb.LockLockOp.encode({ ...held(), flags: random.below(2) }),
      unlock: () => pb.LockUnlockOp.encode(held()),
      break_lock: () => pb.LockBreakOp.encode({ ...held(), client: OWN.client, addr: addrOf(OWN) }),
      set_cookie: () => pb.LockSetCookieOp.encode({ ...held(), newCookie: name() }),
      get_info: () => pb.LockGetInfoOp.encode(held()),
      list_locks: none,
      assert_locked: () => pb.LockAssertOp.encode(held()),
    },
    log: {
      add: () => pb.LogAddOp.encode({ entries: [{ name: name(), timeMs: small() }], monotonicInc: random.chance(0.5) }),
      trim: () => pb.LogTrimOp.encode({ toMs: small() }),
      list: none,
      info: none,
    },
    numops: { add: operand, mul: operand },
    refcount: { get: reference, put: reference, read: reference, set: () => pb.RefcountRefs.encode({ refs: [name()] }) },
    version: {
      set: () => pb.VersionState.encode({ ver: small(), tag: name() }),
      inc: none,
      inc_conds: conditions,
      check_conds: conditions,
      read: none,
    },
  }
}
const NATIVE = nativeInputs(new SimRandom(0))
const NATIVE_ONLY = ['cas', 'rgw']
const namesOf = (cls: string, inputs: object): string[] => Object.keys(inputs).map((method) => `${cls}.${method}`)

test('every method has a generator, for the comparison with Ceph unless only native clients can call it', () => {
  const compared = GENERATORS.flatMap((one) => [16, 20].flatMap((release) => namesOf(one.cls, one.begin(new SimRandom(1), release).inputs)))
  const drawn = new Set([...compared, ...NATIVE_ONLY.flatMap((cls) => namesOf(cls, NATIVE[cls] ?? {}))])
  // Other tests in this process register classes of their own.
  const builtIn = allMethods().filter((method) => isCephClass(method.split('.')[0] as string))
  expect(builtIn.length).toBeGreaterThan(100)
  expect(builtIn.filter((method) => !drawn.has(method))).toEqual([])
})

test.each(NATIVE_ONLY.flatMap((cls) => namesOf(cls, NATIVE[cls] ?? {})))("%s is refused for Ceph's clients", async (both) => {
  const [name, method] = both.split('.') as [string, string]
  expect(await (await ClassBench.open()).step(CEPH, { code: OpCode.exec, name, method })).toBe(-errno.EOPNOTSUPP)
})

describe.each(Object.keys(NATIVE))('native calls of %s in one operation', (cls) => {
  test('have the effect of the same calls in separate operations, or none if one of them fails', async () => {
    const random = new SimRandom(1, cls)
    const inputs = Object.entries(nativeInputs(random)[cls] ?? {})
    const succeeded = new Set<string>()
    let [together, apart] = [await ClassBench.open(), await ClassBench.open()]
    for (let round = 0; round < 200; round++) {
      if (round % 20 === 0) [together, apart] = [await ClassBench.open(), await ClassBench.open()]
      const drawn = Array.from({ length: 2 + random.below(3) }, () => random.pick(inputs))
      const steps = drawn.map(([method, input]) => [{ code: OpCode.exec, name: cls, method }, input()] as const)
      const answers: (Uint8Array | number)[] = []
      for (const [op, input] of steps) {
        answers.push(await apart.step(OWN, op, input))
        if (typeof answers.at(-1) === 'number') break
      }
      const before = await together.contents()
      const failure = answers.find((answer) => typeof answer === 'number')
      if (failure !== undefined) {
        expect(await together.steps(OWN, steps)).toBe(failure)
        expect(await together.contents()).toEqual(before)
      }
      // The calls before the failure bring both objects to the same state.
      const good = steps.slice(0, answers.length - (failure === undefined ? 0 : 1))
      const writes = good.some(([{ method }]) => findMethod(cls, method)?.write)
      expect(await together.steps(OWN, good)).toEqual(good.map((_, i) => (writes ? Buffer.alloc(0) : answers[i])))
      expect(await together.contents()).toEqual(await apart.contents())
      if (good.length > 1) for (const [{ method }] of good) succeeded.add(`${cls}.${method}`)
    }
    expect(succeeded).toEqual(new Set(allMethods().filter((method) => method.startsWith(`${cls}.`))))
  })
})
