// The gateway's users. The pool default.rgw.meta stores a record for each user ID, and a mapping from each access key to its user ID.

import { pb } from '../../../proto/mod.ts'
import { checkOptions, forEachLimit, fromUtf8, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { identityPolicies } from '../access/identity.ts'
import type { Requester } from '../access/policy.ts'
import { TtlCache } from '../bucket/cache.ts'
import { decodeRecord, encodeRecord, userBuckets } from '../bucket/layout.ts'
import { isCode } from '../common/errors.ts'
import { ensurePools, optionsToReplace, type Pools, type RgwRados } from '../common/rados.ts'

export interface AccessKey {
  readonly accessKey: string
  readonly secretKey: string
  /** The subuser that the key belongs to, if any. */
  readonly subuser?: string | undefined
  readonly inactive?: boolean | undefined
}
/** A name-value pair. */
export interface NameValue {
  readonly name: string
  readonly value: string
}
export interface User {
  readonly uid: string
  readonly displayName: string
  readonly email: string
  readonly suspended: boolean
  readonly maxBuckets: number
  /** Whether the user can access every bucket. */
  readonly admin: boolean
  readonly keys: readonly AccessKey[]
  readonly createdMs: number
  /** The inline policies, as JSON documents by name. */
  readonly policies: readonly NameValue[]
  /** The ARNs of the attached AWS managed policies. */
  readonly attached: readonly string[]
  /** The admin capabilities, as in radosgw-admin: `read`, `write` or `*` for each type, such as `users` or `roles`. */
  readonly caps: readonly NameValue[]
  /** The subusers and their access levels: `read`, `write`, `readwrite` or `full`. */
  readonly subusers: readonly NameValue[]
  /** The Swift keys by subuser. */
  readonly swiftKeys: readonly NameValue[]
  /** The metadata of the user's Swift account. */
  readonly swiftMetadata: readonly pb.RgwSwiftItem.$Properties[]
  /** An ID that distinguishes the user from other users with the same name. Undefined in records of earlier releases (see `uniqueIdOf`). */
  readonly uniqueId?: string | undefined
  /** The IAM path. Default: '/'. */
  readonly path?: string | undefined
  readonly tags?: readonly NameValue[] | undefined
}
export interface UserChange {
  readonly displayName?: string | undefined
  readonly email?: string | undefined
  readonly suspended?: boolean | undefined
  readonly maxBuckets?: number | undefined
  readonly admin?: boolean | undefined
}

/** The user of unsigned requests. It is recognised by object identity, so a real user can have the same name. */
export const anonymous: User = {
  uid: 'anonymous',
  displayName: '',
  email: '',
  suspended: false,
  maxBuckets: 0,
  admin: false,
  keys: [],
  createdMs: 0,
  policies: [],
  attached: [],
  caps: [],
  subusers: [],
  swiftKeys: [],
  swiftMetadata: [],
}
/** A whole user may be passed as a change. `true` marks the fields that every user has. */
const USER_FIELDS = { ...Object.fromEntries(Object.keys(anonymous).map((key) => [key, true])), uniqueId: false, path: false, tags: false }
const requesters = new WeakMap<User, Requester>([[anonymous, { uid: undefined, admin: false, policies: [] }]])
/** Returns the requester for access decisions. The user's policies are parsed once per record. */
export function requesterOf(user: User): Requester {
  const { uid, path, admin, tags } = user
  const known = requesters.get(user) ?? { uid, path, admin, tags, policies: identityPolicies(user, `user ${uid}`) }
  requesters.set(user, known)
  return known
}

/** Distinguishes a user from earlier and later users of the same name, and survives a rename. It contains a slash, which no uid does. */
export const uniqueIdOf = ({ uniqueId, uid, createdMs }: User): string => uniqueId ?? `${uid}/${createdMs}`

const DEFAULT_MAX_BUCKETS = 1000
const KEYS_MAX = 100
const EMAIL_MAX = 320

export const namedOf = (pairs: readonly pb.RgwPair.$Properties[]): NameValue[] =>
  pairs.map(({ name, value }) => ({ name: name ?? '', value: value ?? '' }))

const decodeUser = (bytes: Uint8Array): User => {
  const record = decodeRecord(pb.RgwUser, bytes, 'a user')
  const keys = (record.keys ?? []).map(({ accessKey, secretKey, subuser, inactive }) => ({
    accessKey: accessKey ?? '',
    secretKey: secretKey ?? '',
    ...(subuser ? { subuser } : {}),
    ...(inactive ? { inactive } : {}),
  }))
  const [policies, caps, subusers] = [record.policies, record.caps, record.subusers].map(namedOf) as [NameValue[], NameValue[], NameValue[]]
  const { uid, displayName, email, suspended, maxBuckets, admin, createdMs, attached } = record
  const swift = { swiftKeys: namedOf(record.swiftKeys), swiftMetadata: record.swiftMetadata }
  const iam = { uniqueId: record.uniqueId || undefined, path: record.path || undefined, tags: namedOf(record.tags) }
  return { uid, displayName, email, suspended, maxBuckets, admin, keys, createdMs, policies, attached, caps, subusers, ...swift, ...iam }
}
const encodeUser = (user: User): Uint8Array => {
  const { keys, policies, attached, caps, subusers } = user
  return encodeRecord(pb.RgwUser, {
    ...user,
    keys: [...keys],
    policies: [...policies],
    attached: [...attached],
    caps: [...caps],
    subusers: [...subusers],
    swiftKeys: [...user.swiftKeys],
    swiftMetadata: [...user.swiftMetadata],
    tags: [...(user.tags ?? [])],
  })
}

const invalid = (message: string): SepiolaError => new SepiolaError('EINVAL', message)

export const isUid = (uid: string): boolean => /^[^\p{Cc}/$]{1,128}$/u.test(uid)
/** Validates a user ID and returns it. @throws SepiolaError EINVAL. */
export function checkUid(uid: string): string {
  if (!isUid(uid)) throw invalid(`invalid user ID '${uid}': expected 1 to 128 characters without '/', '$' or control characters`)
  return uid
}
/** Validates an access key and its secret key, and returns them. @throws SepiolaError EINVAL if clients could not sign with them. */
export function checkKey({ accessKey, secretKey }: AccessKey): AccessKey {
  if (!/^[\w.+=@:-]{1,128}$/.test(accessKey))
    throw invalid('invalid access key: expected 1 to 128 letters, digits or characters from . _ + = @ : -')
  if (!/^[\x21-\x7e]{1,256}$/.test(secretKey))
    throw invalid('invalid secret key: expected 1 to 256 printable ASCII characters without spaces')
  return { accessKey, secretKey }
}

/** Manages the gateway's users in RADOS. Running gateways see a change within 5 seconds. */
export class UserStore {
  readonly #env: Pick<Env, 'clock' | 'random'>
  readonly #pools: Pick<Pools, 'users' | 'keys'>
  readonly #byKey: TtlCache<User | undefined>

  constructor(env: Pick<Env, 'clock' | 'random'>, pools: Pick<Pools, 'users' | 'keys'>) {
    this.#env = env
    this.#pools = pools
    this.#byKey = new TtlCache(env.clock)
  }

  /** Opens the user store on a RADOS connection. Creates the gateway's pools if they do not exist. */
  static async open(env: Pick<Env, 'clock' | 'random'>, rados: RgwRados): Promise<UserStore> {
    return new UserStore(env, await ensurePools(rados))
  }

  #newKey(): AccessKey {
    const letters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789'
    const accessKey = Array.from({ length: 20 }, () => letters[this.#env.random.below(letters.length)]).join('')
    return { accessKey, secretKey: Buffer.from(this.#env.random.bytes(30)).toString('base64').replaceAll('/', 'x').replaceAll('+', 'y') }
  }

  /** Creates a user. Keys that are not given are generated. @throws SepiolaError EEXIST (user ID or access key), EINVAL. */
  async create(options: {
    uid: string
    displayName: string
    email?: string | undefined
    accessKey?: string | undefined
    secretKey?: string | undefined
    admin?: boolean | undefined
    maxBuckets?: number | undefined
    /** Creates the user without an access key. */
    keyless?: boolean | undefined
    path?: string | undefined
    tags?: readonly NameValue[] | undefined
  }): Promise<User> {
    checkOptions(options, {
      uid: 'string',
      displayName: 'string',
      email: 'string',
      accessKey: 'string',
      secretKey: 'string',
      admin: 'boolean',
      maxBuckets: 'number',
      keyless: 'boolean',
      path: 'string',
      tags: 'array',
    })
    const uid = checkUid(options.uid)
    if (options.displayName === '' || options.displayName.length > 256) throw invalid('invalid display name: expected 1 to 256 characters')
    if ((options.email ?? '').length > EMAIL_MAX) throw invalid(`invalid email address: expected at most ${EMAIL_MAX} characters`)
    const made = this.#newKey()
    const given = checkKey({ accessKey: options.accessKey ?? made.accessKey, secretKey: options.secretKey ?? made.secretKey })
    const key = options.keyless ? undefined : given
    const user: User = {
      uid,
      displayName: options.displayName,
      email: options.email ?? '',
      suspended: false,
      maxBuckets: options.maxBuckets ?? DEFAULT_MAX_BUCKETS,
      admin: options.admin ?? false,
      keys: key ? [key] : [],
      createdMs: this.#env.clock.now(),
      policies: [],
      attached: [],
      caps: [],
      subusers: [],
      swiftKeys: [],
      swiftMetadata: [],
      uniqueId: `${uid}/${Buffer.from(this.#env.random.bytes(8)).toString('hex')}`,
      path: options.path,
      tags: options.tags ?? [],
    }
    if (await this.find(uid)) throw new SepiolaError('EEXIST', `user '${uid}' already exists`)
    if (key) await this.#claimKey(key.accessKey, uid)
    try {
      await this.#pools.users.operate(uid, (op) => op.create({ exclusive: true }).writeFull(encodeUser(user)))
    } catch (error) {
      if (!isCode(error, 'EEXIST')) throw error
      const other = await this.find(uid)
      if (key && !other?.keys.some((k) => k.accessKey === key.accessKey)) await this.#pools.keys.remove(key.accessKey).catch(() => {})
      throw new SepiolaError('EEXIST', `user '${uid}' already exists`)
    }
    this.#byKey.clear()
    return user
  }

  /**
   * Reserves an access key for a user. A reservation whose user does not have the key is taken over. An existing reservation for the same
   * user is accepted, because gateways that start together create the same user concurrently.
   */
  async #claimKey(accessKey: string, uid: string): Promise<void> {
    const { keys } = this.#pools
    try {
      await keys.operate(accessKey, (op) => op.create({ exclusive: true }).writeFull(Buffer.from(uid)))
    } catch (error) {
      if (!isCode(error, 'EEXIST')) throw error
      const holder = fromUtf8(await keys.read(accessKey))
      if (holder === uid) return
      const user = await this.find(holder)
      if (user?.keys.some((k) => k.accessKey === accessKey))
        throw new SepiolaError('EEXIST', `access key '${accessKey}' already belongs to user '${holder}'`)
      await keys.writeFull(accessKey, Buffer.from(uid))
    }
  }

  async find(uid: string): Promise<User | undefined> {
    try {
      return decodeUser(await this.#pools.users.read(uid))
    } catch (error) {
      if (isCode(error, 'ENOENT')) return undefined
      throw error
    }
  }

  /** Returns a user. @throws SepiolaError ENOENT. */
  async info(uid: string): Promise<User> {
    const user = await this.find(checkUid(uid))
    if (!user) throw new SepiolaError('ENOENT', `user '${uid}' does not exist`)
    return user
  }

  /** Finds the users with an email address. It reads every user, because grants by email address are too rare to need an index. */
  byEmail(email: string): Promise<User[]> {
    return this.byEmails([email])
  }
  /** The users that have any of these addresses, found in one scan. */
  async byEmails(emails: readonly string[]): Promise<User[]> {
    const wanted = new Set(emails.filter((email) => email !== '').map((email) => email.toLowerCase()))
    const found: User[] = []
    await forEachLimit(wanted.size === 0 ? [] : await this.ls(), 16, async (uid) => {
      const user = await this.find(uid)
      if (user && wanted.has(user.email.toLowerCase())) found.push(user)
    })
    return found
  }

  /** Lists all user IDs, sorted. */
  async ls(): Promise<string[]> {
    const uids: string[] = []
    for await (const { oid } of this.#pools.users.list()) if (!oid.endsWith('/buckets')) uids.push(oid)
    return uids.sort()
  }

  /** Updates a user's record, retrying after concurrent changes. @throws SepiolaError ENOENT, and any error from `change`. */
  async update(uid: string, change: (user: User) => User | Promise<User>): Promise<User> {
    for (let attempt = 0; attempt < 10; attempt++) {
      checkUid(uid)
      let stat: { version: number }
      let bytes: Uint8Array
      try {
        ;[stat, bytes] = await this.#pools.users.operateRead(uid, (op) => op.stat().read())
      } catch (error) {
        if (isCode(error, 'ENOENT')) throw new SepiolaError('ENOENT', `user '${uid}' does not exist`)
        throw error
      }
      const user = await change(decodeUser(bytes))
      const record = encodeUser(user)
      try {
        await this.#pools.users.operate(uid, (op) => op.assertVersion(stat.version).writeFull(record), optionsToReplace(record, bytes))
        this.#byKey.clear()
        return user
      } catch (error) {
        if (!isCode(error, 'ERANGE', 'EOVERFLOW')) throw error
      }
    }
    throw new SepiolaError('EAGAIN', `cannot update user '${uid}': too many concurrent changes; try again`)
  }

  /** Changes the given attributes of a user. @throws SepiolaError ENOENT, EINVAL. */
  async modify(uid: string, change: UserChange): Promise<User> {
    checkOptions(
      change,
      { displayName: 'string', email: 'string', suspended: 'boolean', maxBuckets: 'number', admin: 'boolean' },
      'option',
      USER_FIELDS,
    )
    const given = Object.fromEntries(Object.entries(change).filter(([, value]) => value !== undefined))
    if (change.displayName === '') throw invalid('invalid display name: it must not be empty')
    return this.update(uid, (user) => ({ ...user, ...given }))
  }

  /**
   * Adds an access key, or replaces the secret of an existing key. @throws SepiolaError ENOENT, EEXIST (another user has the key), EINVAL.
   */
  async addKey(uid: string, given: Partial<AccessKey> = {}): Promise<User> {
    checkOptions(given, { accessKey: 'string', secretKey: 'string', subuser: 'string', inactive: 'boolean' })
    const made = this.#newKey()
    const named = checkKey({ accessKey: given.accessKey ?? made.accessKey, secretKey: given.secretKey ?? made.secretKey })
    const key = given.subuser ? { ...named, subuser: given.subuser } : named
    const before = await this.info(uid)
    if (!before.keys.some((k) => k.accessKey === key.accessKey)) await this.#claimKey(key.accessKey, uid)
    return this.update(uid, (user) => {
      const others = user.keys.filter((k) => k.accessKey !== key.accessKey)
      if (others.length >= KEYS_MAX)
        throw invalid(`cannot add an access key to user '${uid}': the limit is ${KEYS_MAX} keys; remove a key first`)
      return { ...user, keys: [...others, key] }
    })
  }

  /** Sets a subuser's Swift key, replacing any previous one. By default the key is generated. @throws SepiolaError ENOENT, EINVAL. */
  setSwiftKey(uid: string, subuser: string, secretKey = this.#newKey().secretKey): Promise<User> {
    checkKey({ accessKey: subuser, secretKey })
    return this.update(uid, (user) => {
      const others = user.swiftKeys.filter(({ name }) => name !== subuser)
      if (others.length >= KEYS_MAX)
        throw invalid(`cannot add a Swift key to user '${uid}': the limit is ${KEYS_MAX} Swift keys; remove a key first`)
      return { ...user, swiftKeys: [...others, { name: subuser, value: secretKey }] }
    })
  }

  /** Removes an access key. @throws SepiolaError ENOENT. */
  async removeKey(uid: string, accessKey: string): Promise<User> {
    const user = await this.update(uid, (one) => {
      if (!one.keys.some((k) => k.accessKey === accessKey))
        throw new SepiolaError('ENOENT', `user '${uid}' has no access key '${accessKey}'`)
      return { ...one, keys: one.keys.filter((k) => k.accessKey !== accessKey) }
    })
    await this.#pools.keys.remove(accessKey).catch((error) => {
      if (!isCode(error, 'ENOENT')) throw error
    })
    this.#byKey.clear()
    return user
  }

  /** Removes a user and its keys. @throws SepiolaError ENOENT, or ENOTEMPTY if the user has buckets. */
  async rm(uid: string): Promise<void> {
    const user = await this.info(uid)
    if ((await this.bucketNames(uid)).length > 0)
      throw new SepiolaError('ENOTEMPTY', `cannot remove user '${uid}': it still has buckets; remove them first`)
    await this.#pools.users.remove(uid)
    const gone = [...user.keys.map(({ accessKey }) => this.#pools.keys.remove(accessKey)), this.#pools.users.remove(userBuckets(uid))]
    for (const result of await Promise.allSettled(gone)) {
      if (result.status === 'rejected' && !isCode(result.reason, 'ENOENT')) throw result.reason
    }
    this.#byKey.clear()
  }

  /**
   * Changes a user's ID. `moveBuckets` is called while both users exist, and must transfer the buckets to the new ID. After a crash,
   * repeating the call completes the rename.
   * @throws SepiolaError ENOENT, EEXIST, EINVAL.
   */
  async rename(uid: string, newUid: string, moveBuckets: () => Promise<void>): Promise<User> {
    const user = await this.info(uid)
    const renamed = { ...user, uid: checkUid(newUid), uniqueId: uniqueIdOf(user) }
    if (newUid === uid) return user
    try {
      await this.#pools.users.operate(newUid, (op) => op.create({ exclusive: true }).writeFull(encodeUser(renamed)))
    } catch (error) {
      if (!isCode(error, 'EEXIST')) throw error
      const other = await this.find(newUid)
      // Keys are unique, so a user with the same keys is the result of an interrupted rename.
      if (!other || other.createdMs !== user.createdMs || JSON.stringify(other.keys) !== JSON.stringify(user.keys))
        throw new SepiolaError('EEXIST', `user '${newUid}' already exists`)
    }
    await Promise.all(user.keys.map(({ accessKey }) => this.#pools.keys.writeFull(accessKey, Buffer.from(newUid))))
    this.#byKey.clear()
    await moveBuckets()
    for (const oid of [userBuckets(uid), uid]) {
      await this.#pools.users.remove(oid).catch((error) => {
        if (!isCode(error, 'ENOENT')) throw error
      })
    }
    return renamed
  }

  async bucketNames(uid: string): Promise<string[]> {
    const names: string[] = []
    try {
      for await (const [name] of this.#pools.users.omapEntries(userBuckets(uid))) names.push(name)
    } catch (error) {
      if (!isCode(error, 'ENOENT')) throw error
    }
    return names
  }

  /** Returns the ID of the user that has an access key. @throws SepiolaError ENOENT. */
  async holder(accessKey: string): Promise<string> {
    const user = await this.byAccessKey(accessKey)
    if (!user) throw new SepiolaError('ENOENT', `access key '${accessKey}' does not exist`)
    return user.uid
  }

  /** Like `find`, but the result is cached for 5 seconds. */
  byUid(uid: string): Promise<User | undefined> {
    // No access key has a slash.
    return this.#byKey.get(`uid/${uid}`, () => this.find(uid))
  }

  /** Returns the user that has an access key, or undefined. The result is cached for 5 seconds. */
  byAccessKey(accessKey: string): Promise<User | undefined> {
    return this.#byKey.get(accessKey, async () => {
      let uid: string
      try {
        uid = fromUtf8(await this.#pools.keys.read(accessKey))
      } catch (error) {
        if (isCode(error, 'ENOENT', 'EINVAL')) return undefined
        throw error
      }
      const user = await this.find(uid)
      return user?.keys.some((k) => k.accessKey === accessKey) ? user : undefined
    })
  }
}

const shownPermissions: Readonly<Record<string, string>> = {
  read: 'read',
  write: 'write',
  readwrite: 'read-write',
  full: 'full-control',
}

type UserLists = 'policies' | 'attached' | 'caps' | 'subusers' | 'swiftKeys' | 'swiftMetadata'
/** Formats a user as radosgw-admin prints it. Omitted lists are treated as empty. */
export const userJson = (user: Omit<User, UserLists> & Partial<Pick<User, UserLists>>): object => ({
  user_id: user.uid,
  display_name: user.displayName,
  email: user.email,
  suspended: user.suspended ? 1 : 0,
  max_buckets: user.maxBuckets,
  subusers: (user.subusers ?? []).map(({ name, value }) => ({
    id: `${user.uid}:${name}`,
    permissions: shownPermissions[value] ?? '<none>',
  })),
  keys: user.keys.map(({ accessKey, secretKey, subuser, inactive }) => ({
    user: subuser ? `${user.uid}:${subuser}` : user.uid,
    access_key: accessKey,
    secret_key: secretKey,
    ...(inactive ? { active: false } : {}),
  })),
  swift_keys: (user.swiftKeys ?? []).map(({ name, value }) => ({ user: `${user.uid}:${name}`, secret_key: value })),
  caps: (user.caps ?? []).map(({ name, value }) => ({ type: name, perm: value })),
  op_mask: 'read, write, delete',
  ...(user.admin ? { admin: 'true' } : {}),
  default_placement: '',
  default_storage_class: '',
  placement_tags: [],
  bucket_quota: { enabled: false, check_on_raw: false, max_size: -1, max_size_kb: 0, max_objects: -1 },
  user_quota: { enabled: false, check_on_raw: false, max_size: -1, max_size_kb: 0, max_objects: -1 },
  temp_url_keys: (user.swiftMetadata ?? [])
    .filter(({ setter }) => setter)
    .map(({ name, value }) => ({ key: name?.endsWith('-2') ? 1 : 0, val: value })),
  type: 'rgw',
  mfa_ids: [],
})
