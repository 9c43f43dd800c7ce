// The calls that MinIO's admin libraries make in the tests of its SDKs: every method on users, groups, policies, service accounts, quotas and
// info. The bucket `data` exists and is empty.

export interface SdkCall {
  readonly method: string
  /** Keyword arguments in Python, and the arguments after the context in Go. */
  readonly args: object
  /** The caller's access key. Default: the root user. */
  readonly as?: string
  readonly error?: string
  /** What the result must contain. */
  readonly has?: unknown
  /** Why MinIO's outcome is not compared. */
  readonly differs?: string
}
const call = (method: string, args: object, more: Omit<SdkCall, 'method' | 'args'> = {}): SdkCall => ({ method, args, ...more })

export const SECRET = 'the-secret-key'
const expiration = `${new Date(Date.now() + 30 * 86_400_000).toISOString().slice(0, 10)}T00:00:00Z`
const policyOf = (...Action: string[]) => ({
  Version: '2012-10-17',
  Statement: [{ Effect: 'Allow', Action, Resource: ['arn:aws:s3:::data', 'arn:aws:s3:::data/*'] }],
})
const [reading, writing] = [policyOf('s3:GetObject', 's3:ListBucket'), policyOf('s3:PutObject')]
const may = (read: boolean, write: boolean) => ({ has: { Buckets: [{ name: 'data', access: { read, write } }] } })
const noSuch = (kind: string) => ({ error: `XMinioAdminNoSuch${kind}` })
const disabled = { error: 'UserSuspended', differs: 'the error for a disabled user' }
const ofDisabledGroup = { differs: 'MinIO omits the policy of a disabled group' }
const ofServer = { differs: 'the figures describe the server' }

const [ann, app] = [{ access_key: 'ann' }, { access_key: 'app' }]
export const pythonCalls: readonly SdkCall[] = [
  call('info', {}, { has: { mode: 'online', buckets: { count: 1 } }, ...ofServer }),
  call('get_data_usage_info', {}, { has: { bucketsCount: 1 }, ...ofServer }),
  call('account_info', {}, may(true, true)),
  call('account_info', { prefix_usage: true }, { error: 'XMinioAdminInvalidArgument', differs: 'the usage of prefixes' }),
  call('user_add', { ...ann, secret_key: SECRET }),
  call('user_add', { access_key: 'bob', secret_key: 'short' }, { error: 'XMinioAdminInvalidSecretKey' }),
  call('account_info', {}, { as: 'ann', has: { AccountName: 'ann', Buckets: null } }),
  call('user_list', {}, { as: 'ann', error: 'AccessDenied' }),
  call('user_disable', ann),
  call('user_info', ann, { has: { status: 'disabled' } }),
  call('account_info', {}, { as: 'ann', ...disabled }),
  call('user_enable', ann),
  call('user_info', { access_key: 'nobody' }, noSuch('User')),

  call('policy_add', { policy_name: 'reading', policy: reading }),
  call('policy_add', { policy_name: 'writing', policy: writing }),
  call('policy_info', { policy_name: 'writing' }, { has: writing }),
  call('policy_info', { policy_name: 'none' }, noSuch('Policy')),
  call('policy_list', {}, { has: { writing } }),
  call('policy_set', { policy_name: 'writing', user: 'ann' }),
  call('account_info', {}, { as: 'ann', ...may(false, true) }),
  call('policy_unset', { policy_name: 'writing', user: 'ann' }, { has: { policiesDetached: ['writing'] } }),
  call('attach_policy', { policies: ['reading'], user: 'ann' }, { has: { policiesAttached: ['reading'] } }),
  call('attach_policy', { policies: ['reading'], user: 'ann' }, { error: 'XMinioAdminPolicyChangeAlreadyApplied' }),
  call('policy_remove', { policy_name: 'reading' }, { error: 'XMinioIAMPolicyInUse' }),

  call('group_add', { group_name: 'staff', members: ['ann'] }),
  call('group_add', { group_name: 'staff', members: ['nobody'] }, noSuch('User')),
  call('policy_set', { policy_name: 'writing', group: 'staff' }),
  call('account_info', {}, { as: 'ann', ...may(true, true) }),
  call('user_list', {}, { has: { ann: { policyName: 'reading', memberOf: ['staff'] } } }),
  call('get_policy_entities', { users: ['ann'], groups: ['staff'], policies: ['reading'] }, { has: { userMappings: [{ user: 'ann' }] } }),
  call('get_policy_entities', { users: [], groups: [], policies: [] }),
  call('group_disable', { group_name: 'staff' }),
  call('group_info', { group_name: 'staff' }, { has: { status: 'disabled', members: ['ann'], policy: 'writing' }, ...ofDisabledGroup }),
  call('group_enable', { group_name: 'staff' }),
  call('group_list', {}, { has: ['staff'] }),
  call('detach_policy', { policies: ['writing'], group: 'staff' }),
  call('group_remove', { group_name: 'staff' }, { error: 'XMinioAdminGroupNotEmpty' }),
  call('group_remove', { group_name: 'staff', members: ['ann'] }),
  call('group_remove', { group_name: 'staff' }),
  call('group_info', { group_name: 'staff' }, noSuch('Group')),

  call(
    'add_service_account',
    { ...app, secret_key: SECRET, name: 'app', description: 'An app', policy: reading, expiration },
    { as: 'ann' },
  ),
  call('get_service_account', app, {
    has: { parentUser: 'ann', accountStatus: 'on', impliedPolicy: false, name: 'app', expiration },
    differs: 'the answer also names the key',
  }),
  call('account_info', {}, { as: 'app', ...may(true, false) }),
  call('update_service_account', { ...app, name: 'other', description: 'Changed', policy: writing, status: 'off' }),
  call('list_service_account', { user: 'ann' }, { has: { accounts: [{ accessKey: 'app', accountStatus: 'off', name: 'other' }] } }),
  call('account_info', {}, { as: 'app', error: 'InvalidAccessKeyId' }),
  call('delete_service_account', app),
  call('get_service_account', app, { error: 'XMinioInvalidIAMCredentials' }),
  call('add_service_account', {}, { differs: 'the keys are generated' }),
  call('add_service_account', { access_key: 'idle', secret_key: SECRET, status: 'disabled' }),
  call('get_service_account', { access_key: 'idle' }, { has: { accountStatus: 'off' }, differs: 'the status of a new key' }),

  call('bucket_quota_set', { bucket: 'data', size: 1 << 20 }),
  call('bucket_quota_get', { bucket: 'data' }, { has: { quota: 1 << 20, quotatype: 'hard' } }),
  call('bucket_quota_clear', { bucket: 'data' }),
  call('bucket_quota_get', { bucket: 'data' }, { has: { quota: 0 } }),
  call('bucket_quota_get', { bucket: 'none' }, { error: 'NoSuchBucket' }),
  call('user_remove', ann),
  call('policy_remove', { policy_name: 'reading' }),
  call('user_list', {}),
]

const unstored = { error: 'NotImplemented', differs: 'temporary credentials are not stored' }
export const goCalls: readonly SdkCall[] = [
  call('ServerInfo', [], { has: { mode: 'online', buckets: { count: 1 } }, ...ofServer }),
  call('DataUsageInfo', [], { has: { bucketsCount: 1 }, ...ofServer }),
  call('StorageInfo', [], { error: 'NotImplemented', ...ofServer }),
  call('AccountInfo', [{}], may(true, true)),
  call('AddUser', ['ann', SECRET]),
  call('SetUser', ['bob', SECRET, 'disabled']),
  call('AccountInfo', [{}], { as: 'bob', ...disabled }),
  call('SetUserStatus', ['bob', 'enabled']),
  call('SetUserReq', ['bob', { secretKey: SECRET, status: 'enabled' }]),
  call('SetUserReq', ['bob', { secretKey: SECRET, status: 'enabled', policy: 'readonly' }], {
    error: 'XMinioAdminInvalidArgument',
    differs: 'a field without an effect',
  }),
  call('GetUserInfo', ['bob'], { has: { status: 'enabled' } }),
  call('GetUserInfo', ['ann'], { as: 'bob', error: 'AccessDenied' }),
  call('RemoveUser', ['bob']),
  call('RemoveUser', ['bob'], noSuch('User')),

  call('AddCannedPolicy', ['reading', reading]),
  call('AddCannedPolicy', ['writing', writing]),
  call('InfoCannedPolicy', ['writing'], { has: writing }),
  call('InfoCannedPolicyV2', ['writing'], { has: { PolicyName: 'writing', Policy: writing } }),
  call('ListCannedPolicies', [], { has: { writing } }),
  call('SetPolicy', ['reading,writing', 'ann', false]),
  call('DetachPolicy', [{ policies: ['writing'], user: 'ann' }], { has: { policiesDetached: ['writing'] } }),
  call('AccountInfo', [{}], { as: 'ann', ...may(true, false) }),
  call('GetUserInfo', ['ann'], { as: 'ann', has: { policyName: 'reading' } }),

  call('UpdateGroupMembers', [{ group: 'staff', members: ['ann'] }]),
  call('AttachPolicy', [{ policies: ['writing'], group: 'staff' }], { has: { policiesAttached: ['writing'] } }),
  call('GetPolicyEntities', [{ Users: ['ann'], Groups: ['staff'], Policy: ['writing'] }], { has: { groupMappings: [{ group: 'staff' }] } }),
  call('ListUsers', [], { has: { ann: { memberOf: ['staff'] } } }),
  call('GetGroupDescription', ['staff'], { has: { status: 'enabled', members: ['ann'], policy: 'writing' } }),
  call('SetGroupStatus', ['staff', 'disabled']),
  call('GetGroupDescription', ['staff'], { has: { status: 'disabled' }, ...ofDisabledGroup }),
  call('ListGroups', [], { has: ['staff'] }),
  call('UpdateGroupMembers', [{ group: 'staff', members: ['ann'], isRemove: true }]),
  call('UpdateGroupMembers', [{ group: 'staff', isRemove: true }]),
  call('RemoveCannedPolicy', ['writing']),

  call('AddServiceAccount', [{ targetUser: 'ann', accessKey: 'app', secretKey: SECRET, name: 'app', policy: reading, expiration }]),
  call('AddServiceAccount', [{ accessKey: 'plain', secretKey: SECRET, comment: 'An old field' }], { as: 'ann' }),
  call('InfoServiceAccount', ['plain'], { as: 'ann', has: { impliedPolicy: true, description: 'An old field' } }),
  call('UpdateServiceAccount', ['app', { newSecretKey: `${SECRET}-2`, newDescription: 'Changed', newPolicy: writing, newStatus: 'off' }]),
  call('InfoServiceAccount', ['app'], { has: { accountStatus: 'off', description: 'Changed', expiration } }),
  call('InfoAccessKey', ['app'], { has: { userType: 'Service Account' }, differs: "MinIO's release predates the call" }),
  call('DeleteServiceAccount', ['plain'], { as: 'ann' }),
  call('ListServiceAccounts', ['ann'], { has: { accounts: [{ accessKey: 'app' }] } }),
  call('ListAccessKeysBulk', [['ann'], { ListType: 'svcacc-only' }], {
    has: { ann: { serviceAccounts: [{ accessKey: 'app', name: 'app' }] } },
    differs: 'the name and status of each key',
  }),
  call('TemporaryAccountInfo', ['none'], unstored),
  call('RevokeTokens', [{ user: 'ann', fullRevoke: true }], unstored),

  call('SetBucketQuota', ['data', { size: 1 << 20, quotatype: 'hard' }]),
  call('GetBucketQuota', ['data'], { has: { size: 1 << 20, quotatype: 'hard' } }),
  call('AccountInfo', [{}], { has: { Buckets: [{ details: { quota: { size: 1 << 20 } } }] } }),
  call('SetBucketQuota', ['data', {}]),
  call('GetBucketQuota', ['data'], { has: { size: 0 } }),
]
