// The commands `radosgw-admin user ...` that create, change and remove users.

import { checkUser, type User, userJson, userStats } from '../../rgw/mod.ts'
import type { UserSettings } from '../../rgw/service/admin/mod.ts'
import { asOperator } from '../../rgw/service/identities/administration.ts'
import { required } from '../common/declaration.ts'
import { adminCommand, withObjectProgress } from './command.ts'
import {
  ACCESS_KEY,
  ACCOUNT_ID,
  ACCOUNT_NAME,
  CAPS,
  FIX,
  MAX_BUCKETS,
  PATH,
  PATH_PREFIX,
  SECRET_KEY,
  SYNC_STATS,
  TENANT,
  UID,
  withNote,
} from './flags.ts'
import type { ParsedFlags } from './parser.ts'
import { selectedUsers } from './selection.ts'

const shown = async (user: Promise<User>): Promise<object> => userJson(await user)

const switchOf = (given: ParsedFlags, flag: string): boolean | undefined => given.has(flag) || (given.has(`no-${flag}`) ? false : undefined)
const settingsOf = (given: ParsedFlags): UserSettings => ({
  displayName: given.get('display-name'),
  email: given.get('email'),
  maxBuckets: given.number('max-buckets'),
  admin: switchOf(given, 'admin'),
  opMask: given.get('op-mask'),
  path: given.get('path'),
  accountId: given.get('account-id'),
  accountRoot: switchOf(given, 'account-root'),
})

const DISPLAY_NAME = { value: 'NAME', help: "the user's display name" }
const EMAIL = { value: 'E', help: "the user's email address" }
const ADMIN = { help: 'give the user full access to every bucket' }
const OP_MASK = { value: 'MASK', help: 'the operations that the user can perform: a list of read, write and delete, or * (default)' }
const ACCOUNT_ROOT = { help: 'make the user a root user of its account, which needs no policy' }

export const USER_COMMANDS = [
  adminCommand({
    name: 'user create',
    summary: 'Creates a user with an S3 key pair.',
    flags: {
      uid: required(UID),
      'display-name': required(DISPLAY_NAME),
      email: EMAIL,
      'access-key': ACCESS_KEY,
      'secret-key': SECRET_KEY,
      'generate-key': { value: 'BOOL', isBoolean: true, help: 'false creates the user without a key (default: true)' },
      'max-buckets': MAX_BUCKETS,
      admin: ADMIN,
      caps: CAPS,
      'op-mask': OP_MASK,
      'account-id': ACCOUNT_ID,
      'account-root': withNote(ACCOUNT_ROOT, 'with --account-id'),
      path: PATH,
    },
    run: (store, given) => {
      const [accessKey, secretKey] = [given.get('access-key'), given.get('secret-key')]
      const keyless = given.bool('generate-key') === false && accessKey === undefined && secretKey === undefined
      const names = { uid: given.must('uid'), displayName: given.must('display-name') }
      return shown(asOperator(store).createUser({ ...settingsOf(given), ...names, accessKey, secretKey, keyless, caps: given.get('caps') }))
    },
  }),
  adminCommand({
    name: 'user info',
    summary: 'Shows a user and its keys.',
    forms: [{ uid: required(UID) }, { 'access-key': required({ value: 'A', help: 'find the user by one of its access key IDs' }) }],
    run: async (store, given) => userJson(await store.users.info(given.get('uid') ?? (await store.users.holder(given.must('access-key'))))),
  }),
  adminCommand({
    name: 'user ls',
    aliases: ['user list'],
    summary: 'Lists the users.',
    flags: {
      'account-id': ACCOUNT_ID,
      'account-name': withNote(ACCOUNT_NAME, 'instead of --account-id'),
      tenant: TENANT,
      'path-prefix': PATH_PREFIX,
    },
    run: selectedUsers,
  }),
  adminCommand({
    name: 'user modify',
    summary: 'Changes the given settings of a user.',
    flags: {
      uid: required(UID),
      'display-name': DISPLAY_NAME,
      email: EMAIL,
      'max-buckets': MAX_BUCKETS,
      admin: ADMIN,
      'no-admin': { help: "revoke the user's admin access" },
      'access-key': ACCESS_KEY,
      'secret-key': withNote(SECRET_KEY, 'with --access-key'),
      'op-mask': OP_MASK,
      'account-id': { value: 'ID', help: 'move the user and its buckets into this account; this cannot be undone' },
      'account-root': ACCOUNT_ROOT,
      'no-account-root': { help: 'make a root user an ordinary user of its account' },
      path: PATH,
    },
    run: async (store, given, io) => {
      const uid = given.must('uid')
      const user = await withObjectProgress(given, io, 'moving', (work) => asOperator(store).modifyUser(uid, settingsOf(given), work))
      const [accessKey, secretKey] = [given.get('access-key'), given.get('secret-key')]
      return userJson(
        accessKey === undefined && secretKey === undefined ? user : await asOperator(store).addKey(uid, { accessKey, secretKey }),
      )
    },
  }),
  adminCommand({
    name: 'user rename',
    summary: "Changes a user's ID. The user keeps its keys, buckets and objects.",
    flags: { uid: required(UID), 'new-uid': required({ value: 'UID', help: 'the new user ID' }) },
    run: (store, given, io) =>
      withObjectProgress(given, io, 'renaming', (work) =>
        shown(asOperator(store).renameUser(given.must('uid'), given.must('new-uid'), work)),
      ),
  }),
  adminCommand({
    name: 'user suspend',
    summary: 'Suspends a user. Its requests are rejected, and its buckets are closed, until it is enabled again.',
    flags: { uid: required(UID) },
    run: (store, given) => shown(asOperator(store).modifyUser(given.must('uid'), { suspended: true })),
  }),
  adminCommand({
    name: 'user enable',
    summary: 'Enables a suspended user.',
    flags: { uid: required(UID) },
    run: (store, given) => shown(asOperator(store).modifyUser(given.must('uid'), { suspended: false })),
  }),
  adminCommand({
    name: 'user check',
    summary: "Checks a user's list of buckets against the buckets themselves.",
    flags: { uid: required(UID), fix: FIX },
    run: async (store, given, io) => {
      const wrong = await checkUser(store, given.must('uid'), given.has('fix'))
      for (const { bucket, what } of wrong)
        io.err(`bucket '${bucket}' ${what}${given.has('fix') ? ': fixed' : '; use --fix to repair the list'}`)
    },
  }),
  adminCommand({
    name: 'user stats',
    summary: "Shows a user's storage usage.",
    flags: { uid: required(UID), 'sync-stats': SYNC_STATS },
    run: (store, given) => userStats(store, given.must('uid')),
  }),
  adminCommand({
    name: 'user rm',
    summary: 'Removes a user. The user must own no buckets unless you pass --purge-data.',
    flags: { uid: required(UID), 'purge-data': { help: "also delete the user's buckets and objects" } },
    run: (store, given, io) =>
      withObjectProgress(given, io, 'removing', (work) =>
        asOperator(store).removeUser(given.must('uid'), { isWanted: given.has('purge-data'), name: '--purge-data' }, work),
      ),
  }),
]
