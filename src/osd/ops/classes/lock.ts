// The object class `lock`: named advisory locks, exclusive or shared (after Ceph's cls_lock). A locker is a client instance and a cookie. A
// lock with a duration expires by the OSD's clock and is invisible afterwards. Ceph clients identify every locker by its global id. They
// can also take an ephemeral lock, which is exclusive and deletes its object when it is released.
import { ObjectLock, ObjectLockFlag, pb } from '../../../../proto/mod.ts'
import { compareUtf8, EMPTY_BYTES, isNameLonger } from '../../../base/mod.ts'
import { AddrKind, encode, lockMethods } from '../../../ceph/encoding/mod.ts'
import { parseInstance } from '../../../maps/mod.ts'
import { addrOf, type Caller } from '../caller.ts'
import { CEPH_ATTR_NAME_BYTES_MAX } from '../names.ts'
import { fail } from '../result.ts'
import { cephInput, cephInstanceOf, eitherInput, eitherOutput } from './encodings.ts'
import { type ClassObject, decodeInput, decodeState, type ObjectClass } from './types.ts'

const PREFIX = 'lock.'
const TEXT_MAX = 1024
const LOCKERS_MAX = 256
const EPHEMERAL = 3

type State = { type: number; tag: string; lockers: pb.LockLocker.$Properties[] }

async function load(object: ClassObject, name: string): Promise<State> {
  if (name === '' && !object.caller.speaksCeph) fail('EINVAL')
  const bytes = await object.xattr(PREFIX + name)
  if (!bytes) return { type: ObjectLock.none, tag: '', lockers: [] }
  const { type, tag, lockers } = decodeState(pb.LockState, `lock ${name}`, bytes)
  return { type, tag, lockers: lockers.filter(({ expiresMs }) => !expiresMs || expiresMs > object.nowMs) }
}
const store = (object: ClassObject, name: string, state: State): Promise<void> => object.setXattr(PREFIX + name, pb.LockState.encode(state))

/** An ephemeral lock takes its object with it. */
async function removeIfExpired(object: ClassObject, { type, lockers }: State): Promise<void> {
  if (type === EPHEMERAL && lockers.length === 0 && object.exists) await object.remove()
}

const nonceOf = (addr: string | null | undefined): number => parseInstance(addr ?? '')?.nonce ?? 0
const isHeldBy = (locker: pb.LockLocker.$Properties, { client, instance }: Caller, cookie: string): boolean =>
  locker.client === client && locker.cookie === cookie && nonceOf(locker.addr) === instance.nonce

const isLockType = (type: number, { speaksCeph }: Caller): boolean =>
  type === ObjectLock.exclusive || type === ObjectLock.shared || (type === EPHEMERAL && speaksCeph === true)
/** Ceph reports the addresses of lockers as messenger v1 addresses. */
const instanceOf = (locker: pb.LockLocker.$Properties) => cephInstanceOf(locker.client ?? '', locker.addr ?? '', AddrKind.v1)

async function lock(object: ClassObject, input: Uint8Array): Promise<void> {
  const { name, type, cookie, tag, description, durationMs, flags } = eitherInput(object, pb.LockLockOp, lockMethods.lock, input)
  if (name === '' || !isLockType(type, object.caller)) fail('EINVAL')
  if ((flags & ObjectLockFlag.mayRenew) !== 0 && (flags & ObjectLockFlag.mustRenew) !== 0) fail('EINVAL')
  if ([cookie, tag, description].some((text) => text.length > TEXT_MAX)) fail('E2BIG')
  const state = await load(object, name)
  await removeIfExpired(object, state)
  if (state.lockers.length > 0 && state.tag !== tag) fail('EBUSY')
  const mine = state.lockers.findIndex((locker) => isHeldBy(locker, object.caller, cookie))
  if (mine >= 0 && (flags & (ObjectLockFlag.mayRenew | ObjectLockFlag.mustRenew)) === 0) fail('EEXIST')
  if (mine < 0 && (flags & ObjectLockFlag.mustRenew) !== 0) fail('ENOENT')
  if (mine >= 0) state.lockers.splice(mine, 1)
  if (state.lockers.length > 0 && (type !== ObjectLock.shared || state.type !== type)) fail('EBUSY')
  if (state.lockers.length >= LOCKERS_MAX) fail('E2BIG')
  if (object.caller.speaksCeph && isNameLonger(PREFIX + name, CEPH_ATTR_NAME_BYTES_MAX)) fail('ENAMETOOLONG')
  const expiresMs = durationMs === 0 ? 0 : object.nowMs + durationMs
  state.lockers.push({ client: object.caller.client, addr: addrOf(object.caller), cookie, description, expiresMs })
  await store(object, name, { type, tag, lockers: state.lockers })
}

async function release(object: ClassObject, name: string, which: (locker: pb.LockLocker.$Properties) => boolean): Promise<void> {
  const state = await load(object, name)
  if (object.caller.speaksCeph) await removeIfExpired(object, state)
  const at = state.lockers.findIndex(which)
  if (at < 0) fail('ENOENT')
  state.lockers.splice(at, 1)
  await (state.type === EPHEMERAL ? object.remove() : store(object, name, state))
}
async function unlock(object: ClassObject, input: Uint8Array): Promise<void> {
  const { name, cookie } = eitherInput(object, pb.LockUnlockOp, lockMethods.unlock, input)
  await release(object, name, (locker) => isHeldBy(locker, object.caller, cookie))
}
async function breakByGlobalId(object: ClassObject, input: Uint8Array): Promise<void> {
  const op = cephInput(lockMethods.breakLock, input)
  await release(object, op.name, (locker) => {
    const { kind, number } = instanceOf(locker).entity
    return kind === op.entity.kind && number === op.entity.number && locker.cookie === op.cookie
  })
}
async function breakLock(object: ClassObject, input: Uint8Array): Promise<void> {
  if (object.caller.speaksCeph) return breakByGlobalId(object, input)
  const { name, client, addr, cookie } = decodeInput(pb.LockBreakOp, input)
  const instance = parseInstance(addr) ?? fail('EINVAL')
  await release(object, name, (locker) => isHeldBy(locker, { client, instance }, cookie))
}

async function getInfo(object: ClassObject, input: Uint8Array): Promise<Uint8Array> {
  const { name } = eitherInput(object, pb.LockGetInfoOp, lockMethods.getInfo, input)
  if (!object.isReadable) fail('ENOENT')
  const state = await load(object, name)
  if (!object.caller.speaksCeph) return pb.LockState.encode(state.type === EPHEMERAL ? { ...state, type: ObjectLock.exclusive } : state)
  const lockers = state.lockers.map((locker) => {
    const { cookie, expiresMs, description } = locker
    const both = { ...instanceOf(locker), cookie: cookie ?? '', expiresMs: expiresMs ?? 0, description: description ?? '' }
    return [both, both] as const
  })
  lockers.sort(([a], [b]) => a.entity.number - b.entity.number || compareUtf8(a.cookie, b.cookie))
  return encode(lockMethods.info, { ...state, lockers })
}
async function listLocks(object: ClassObject): Promise<Uint8Array> {
  const names = [...(await object.xattrs()).keys()].filter((key) => key.startsWith(PREFIX)).map((key) => key.slice(PREFIX.length))
  return eitherOutput(object, pb.LockNames, lockMethods.names, { names })
}

/** Checks that the caller holds the lock with this type and tag. Returns the lock's state and the caller's index among the lockers. */
async function held(
  object: ClassObject,
  wanted: { name: string; type: number; tag: string; cookie: string },
  writes = false,
): Promise<[State, number]> {
  // Native clients get EBUSY for every failure.
  if (object.caller.speaksCeph && (wanted.name === '' || !isLockType(wanted.type, object.caller))) fail('EINVAL')
  if (object.caller.speaksCeph && !object.isReadable) fail('ENOENT')
  const state = await load(object, wanted.name)
  if (writes && object.caller.speaksCeph) await removeIfExpired(object, state)
  const mine = state.lockers.findIndex((locker) => isHeldBy(locker, object.caller, wanted.cookie))
  if (mine < 0 || state.type !== wanted.type || state.tag !== wanted.tag) fail('EBUSY')
  return [state, mine]
}
async function assertLocked(object: ClassObject, input: Uint8Array): Promise<Uint8Array> {
  await held(object, eitherInput(object, pb.LockAssertOp, lockMethods.assertLocked, input))
  return EMPTY_BYTES
}
async function setCookie(object: ClassObject, input: Uint8Array): Promise<void> {
  const op = eitherInput(object, pb.LockSetCookieOp, lockMethods.setCookie, input)
  if (op.newCookie.length > TEXT_MAX) fail('E2BIG')
  const [state, mine] = await held(object, op, true)
  if (state.lockers.some((locker) => isHeldBy(locker, object.caller, op.newCookie))) fail('EBUSY')
  state.lockers[mine] = { ...state.lockers[mine], cookie: op.newCookie }
  await store(object, op.name, state)
}

export const lockClass: ObjectClass = {
  lock: { write: true, run: lock },
  unlock: { write: true, run: unlock },
  break_lock: { write: true, run: breakLock },
  set_cookie: { write: true, run: setCookie },
  get_info: { write: false, run: getInfo },
  list_locks: { write: false, run: listLocks },
  assert_locked: { write: false, run: assertLocked },
}
