// The object class `version`: a counter and a tag that writers compare and increment (after Ceph's cls_version). The first increment
// generates a random tag, so the versions of a re-created object never match those of its predecessor.
import { pb } from '../../../../proto/mod.ts'
import { EMPTY_BYTES } from '../../../base/mod.ts'
import { converted, list, section, str, u32, u64 } from '../../../ceph/encoding/mod.ts'
import { fail } from '../result.ts'
import { eitherInput, eitherOutput } from './encodings.ts'
import { type ClassObject, decodeState, type ObjectClass } from './types.ts'

const ATTR = 'ceph.objclass.version'
const TAG_BYTES = 18 // 24 characters
const TAG_CHARACTERS_MAX = 256
const LAST_CONDITION = 7
type Version = pb.VersionState.$Properties

const cephVersion = section(1, 1, { ver: u64, tag: str })
const cephState = converted(
  section(1, 1, { version: cephVersion }),
  ({ version }) => version,
  (version) => ({ version }),
)
const cephCond = converted(
  section(1, 1, { version: cephVersion, cond: u32 }),
  ({ version, cond }) => ({ ...version, cond }),
  ({ cond, ...version }) => ({ version, cond }),
)
const cephConds = section(1, 1, { unused: cephVersion, conds: list(cephCond) })

async function load(object: ClassObject): Promise<{ ver: number; tag: string }> {
  const bytes = await object.xattr(ATTR)
  if (!bytes) return { ver: 0, tag: '' }
  const { ver, tag } = decodeState(pb.VersionState, 'a version', bytes)
  return { ver, tag }
}
const store = (object: ClassObject, version: Version): Promise<void> => object.setXattr(ATTR, pb.VersionState.encode(version))

/** Ceph's VersionCond: 0 none 1 eq 2 gt 3 ge 4 lt 5 le 6 tag eq 7 tag ne. */
function holds(stored: { ver: number; tag: string }, { ver, tag, cond }: pb.VersionCond.$Properties): boolean {
  const order = stored.ver - (ver ?? 0)
  switch (cond ?? 0) {
    case 0:
      return true
    case 1:
      return order === 0 && stored.tag === (tag ?? '')
    case 2:
      return order > 0
    case 3:
      return order >= 0
    case 4:
      return order < 0
    case 5:
      return order <= 0
    case 6:
      return stored.tag === (tag ?? '')
    case 7:
      return stored.tag !== (tag ?? '')
    default:
      return fail('EINVAL')
  }
}
function check(stored: { ver: number; tag: string }, conds: readonly pb.VersionCond.$Properties[]): void {
  if (!conds.every((cond) => holds(stored, cond))) fail('ECANCELED')
}
/** Ceph ignores a condition that it does not know. */
function conditionsOf(object: ClassObject, input: Uint8Array): readonly pb.VersionCond.$Properties[] {
  const conds: readonly pb.VersionCond.$Properties[] = eitherInput(object, pb.VersionConds, cephConds, input).conds
  return object.caller.speaksCeph ? conds.filter(({ cond }) => (cond ?? 0) <= LAST_CONDITION) : conds
}

async function set(object: ClassObject, input: Uint8Array): Promise<void> {
  const { ver, tag } = eitherInput(object, pb.VersionState, cephState, input)
  if (ver > Number.MAX_SAFE_INTEGER) fail('EOVERFLOW')
  if (tag.length > TAG_CHARACTERS_MAX) fail('E2BIG')
  await store(object, { ver, tag })
}
const drawTag = (object: ClassObject): string => Buffer.from(object.randomBytes(TAG_BYTES)).toString('base64url')
/** Ceph initialises the version to 1 before it compares and increments. */
async function initialise(object: ClassObject): Promise<{ ver: number; tag: string }> {
  const first = { ver: 1, tag: drawTag(object) }
  await store(object, first)
  return first
}
async function inc(object: ClassObject, input: Uint8Array): Promise<void> {
  const conds = conditionsOf(object, input)
  const { speaksCeph } = object.caller
  const { ver, tag } = await (speaksCeph && !(await object.xattr(ATTR)) ? initialise(object) : load(object))
  check({ ver, tag }, conds)
  if (ver >= Number.MAX_SAFE_INTEGER) fail('EOVERFLOW')
  await store(object, { ver: ver + 1, tag: speaksCeph ? tag : tag || drawTag(object) })
}
async function read(object: ClassObject): Promise<Uint8Array> {
  if (!object.exists && !object.caller.speaksCeph) fail('ENOENT')
  return eitherOutput(object, pb.VersionState, cephState, await load(object))
}
async function checkConditions(object: ClassObject, input: Uint8Array): Promise<Uint8Array> {
  const conds = conditionsOf(object, input)
  const stored = await load(object)
  check(stored, conds)
  return object.caller.speaksCeph ? EMPTY_BYTES : pb.VersionState.encode(stored)
}

export const versionClass: ObjectClass = {
  set: { write: true, run: set },
  inc: { write: true, run: inc },
  inc_conds: { write: true, run: inc },
  read: { write: false, run: read },
  check_conds: { write: false, run: checkConditions },
}
