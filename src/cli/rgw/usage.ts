// Usage of the `radosgw-admin` commands and their arguments. flags.ts derives the parser from these texts: a part in brackets is optional,
// and a flag that is followed by a word in capitals takes a value.
import { fromUsages, type Tool } from '../common/tool.ts'
import { instead } from './unsupported.ts'

const ofUser = '--uid UID'
const ofSubuser = '--subuser SUBUSER [--uid UID] [--access ACCESS] [--key-type TYPE] [--access-key A] [--secret-key S]'
const inAccount = '[--account-id ID]'
const ofProvider = `--provider-url URL ${inAccount}`
const ofRole = `--role-name ROLE ${inAccount}`
const ofBucket = '--bucket BUCKET'
const ofObject = '--bucket BUCKET --object KEY'
/** Returns one form of a command for each way to name its subject. */
const forms = (subjects: readonly string[], rest = ''): string => subjects.map((subject) => `${subject} ${rest}`.trim()).join('\n')
const owners = [ofUser, '--account-id ID']
const accounts = ['--account-id ID', '--account-name NAME [--tenant TENANT]', '--email E']
const accountLimits = '[--max-users N] [--max-roles N] [--max-groups N] [--max-access-keys N] [--max-buckets N]'
const quotaHolders = [...owners.map((owner) => `${owner} --quota-scope SCOPE`), `${ofBucket} [--quota-scope SCOPE] [--uid UID]`]
const ofRateLimit = `${ofBucket} [--ratelimit-scope SCOPE]`
const usagePart = '[--uid UID | --account-id ID] [--bucket BUCKET] [--start-date DATE] [--end-date DATE]'
const targetSettings = '[--secret-key-file FILE | --secret-key S] [--ca-file FILE] [--region REGION] [--type TYPE]'

/** The arguments of each command, with one line per form, and its description. */
const commands = {
  'user create': [
    `${ofUser} --display-name NAME [--email E] [--access-key A] [--secret-key S] [--generate-key BOOL] [--max-buckets N] [--admin] [--caps CAPS] [--op-mask MASK] [--account-id ID [--account-root]] [--path PATH]`,
    'Creates a user with an S3 key pair.',
  ],
  'user info': [`${ofUser}\n--access-key A`, 'Shows a user and its keys.'],
  'user ls': ['[--account-id ID | --account-name NAME] [--tenant TENANT] [--path-prefix PATH]', 'Lists the users.'],
  'user modify': [
    `${ofUser} [--display-name NAME] [--email E] [--max-buckets N] [--admin | --no-admin] [--access-key A [--secret-key S]] [--op-mask MASK] [--account-id ID] [--account-root | --no-account-root] [--path PATH]`,
    'Changes the given settings of a user.',
  ],
  'user rename': [`${ofUser} --new-uid UID`, "Changes a user's ID. The user keeps its keys, buckets and objects."],
  'user suspend': [ofUser, 'Suspends a user. Its requests are rejected, and its buckets are closed, until it is enabled again.'],
  'user enable': [ofUser, 'Enables a suspended user.'],
  'user check': [`${ofUser} [--fix]`, "Checks a user's list of buckets against the buckets themselves."],
  'user stats': [`${ofUser} [--sync-stats]`, "Shows a user's storage usage."],
  'user rm': [`${ofUser} [--purge-data]`, 'Removes a user. The user must own no buckets unless you pass --purge-data.'],
  'key create': [
    `${ofUser} [--access-key A] [--secret-key S]\n--subuser SUBUSER [--uid UID] [--key-type TYPE] [--access-key A] [--secret-key S]`,
    'Adds an S3 key pair to a user, or creates a key for a subuser.',
  ],
  'key rm': [`--access-key A [--uid UID]\n--subuser SUBUSER [--uid UID]`, "Removes an S3 key pair, or a subuser's Swift key."],

  'account create': [
    `[--account-name NAME] [--account-id ID] [--email E] [--tenant TENANT] ${accountLimits}`,
    'Creates an account, which owns the buckets of its users and roles.',
  ],
  'account get': [forms(accounts), 'Shows an account.'],
  'account list': ['', 'Lists the account IDs.'],
  'account modify': [
    forms(['--account-id ID [--account-name NAME]', '--account-name NAME [--tenant TENANT]'], `[--email E] ${accountLimits}`),
    'Changes the given settings of an account.',
  ],
  'account stats': [forms(accounts, '[--sync-stats]'), "Shows an account's storage usage."],
  'account rm': [forms(accounts), 'Removes an account that has no users, buckets or other resources.'],

  'quota set': [
    forms(quotaHolders, '[--max-size SIZE] [--max-objects N]'),
    'Sets the limits of a quota. They apply while the quota is enabled.',
  ],
  'quota enable': [forms(quotaHolders, '[--max-size SIZE] [--max-objects N]'), 'Enables the quota of a user, an account or a bucket.'],
  'quota disable': [forms(quotaHolders), 'Disables a quota, and keeps its limits.'],
  'ratelimit get': [ofRateLimit, "Shows a bucket's rate limit."],
  'ratelimit set': [
    `${ofRateLimit} [--max-read-ops N] [--max-write-ops N] [--max-list-ops N] [--max-delete-ops N] [--max-read-bytes SIZE] [--max-write-bytes SIZE]`,
    'Sets the requests and bytes that each gateway allows a bucket per minute. They apply while the rate limit is enabled.',
  ],
  'ratelimit enable': [ofRateLimit, "Enables a bucket's rate limit."],
  'ratelimit disable': [ofRateLimit, "Disables a bucket's rate limit, and keeps its values."],
  'usage show': [
    `${usagePart} [--categories LIST] [--show-log-entries BOOL] [--show-log-sum BOOL]`,
    'Shows the number of requests and of transferred bytes for each owner, bucket and hour.',
  ],
  'usage trim': [`${usagePart} [--yes-i-really-mean-it]`, 'Removes entries from the usage log.'],
  'usage clear': ['--yes-i-really-mean-it', 'Removes all entries from the usage log.'],

  'subuser create': [ofSubuser, "Creates a subuser with its own key and limited access to the user's data."],
  'subuser modify': [ofSubuser, "Changes a subuser's access level or key."],
  'subuser rm': [`--subuser SUBUSER [--uid UID]`, 'Removes a subuser and its keys.'],
  'caps add': [`${ofUser} --caps CAPS`, 'Grants a user capabilities for the admin API.'],
  'caps rm': [`${ofUser} --caps CAPS`, "Revokes a user's capabilities for the admin API."],
  'user policy attach': [`${ofUser} --policy-arn ARN`, 'Attaches a managed policy to a user.'],
  'user policy detach': [`${ofUser} --policy-arn ARN`, 'Detaches a managed policy from a user.'],
  'user policy list attached': [ofUser, 'Lists the managed policies that are attached to a user.'],
  'user group forget': [ofUser, 'Removes a user from the groups that a damaged disk has lost. Until then, its requests are refused.'],

  'oidc-provider create': [`${ofProvider} [--client-id ID]`, 'Registers an OpenID Connect identity provider.'],
  'oidc-provider get': [ofProvider, 'Shows an OpenID Connect provider.'],
  'oidc-provider list': [inAccount, 'Lists the OpenID Connect providers.'],
  'oidc-provider rm': [ofProvider, 'Removes an OpenID Connect provider.'],

  'role create': [
    `${ofRole} --assume-role-policy-doc JSON [--path PATH] [--max-session-duration SECONDS]`,
    'Creates a role that users can assume.',
  ],
  'role get': [ofRole, 'Shows a role.'],
  'role list': [`[--path-prefix PATH] ${inAccount}`, 'Lists the roles.'],
  'role update': [`${ofRole} --max-session-duration SECONDS`, "Changes a role's maximum session duration."],
  'role rm': [ofRole, 'Removes a role that has no policies.'],
  'role policy attach': [`${ofRole} --policy-arn ARN`, 'Attaches a managed policy to a role.'],
  'role policy detach': [`${ofRole} --policy-arn ARN`, 'Detaches a managed policy from a role.'],
  'role policy list attached': [ofRole, 'Lists the managed policies that are attached to a role.'],
  'role-trust-policy modify': [
    `${ofRole} --assume-role-policy-doc JSON`,
    "Replaces a role's trust policy, which defines who can assume the role.",
  ],
  'role-policy put': [`${ofRole} --policy-name NAME --policy-doc JSON`, 'Adds or replaces an inline permission policy of a role.'],
  'role-policy list': [ofRole, 'Lists the inline policies of a role.'],
  'role-policy get': [`${ofRole} --policy-name NAME`, 'Shows an inline policy of a role.'],
  'role-policy rm': [`${ofRole} --policy-name NAME`, 'Removes an inline policy from a role.'],

  'bucket create': [`${ofBucket} [--uid UID | --account-id ID]`, 'Creates a bucket.'],
  'bucket list': [
    `[--uid UID | --account-id ID]\n${ofBucket} [--max-entries N] [--marker KEY]`,
    'Lists the buckets, or the objects in one bucket.',
  ],
  'bucket stats': ['[--bucket BUCKET | --uid UID | --account-id ID]', 'Shows the owner, size and object count of buckets.'],
  'bucket limit check': ['[--uid UID] [--warnings-only]', 'Shows how full the bucket index shards are.'],
  'bucket check': [
    `${ofBucket} [--check-objects] [--fix]\n--check-objects --fix`,
    "Checks a bucket's index against its objects, and names lost and damaged objects. Without --bucket, repairs all buckets and restores lost ones.",
  ],
  'bucket link': [
    forms(owners, `${ofBucket} [--bucket-new-name NAME]`),
    'Links a bucket to another user or account, and optionally renames it.',
  ],
  'bucket unlink': [forms(owners, ofBucket), "Removes a bucket from its owner's bucket list. Use 'bucket link' to undo this."],
  'bucket chown': [forms(owners, `${ofBucket} [--marker KEY]`), 'Changes the owner of a bucket and of all its objects.'],
  'bucket move': [
    `${ofBucket} --data-pool POOL [--max-concurrent-ios N]`,
    "Moves a bucket's data to another pool, such as an erasure-coded one, while the bucket is in use. Run it again to resume.",
  ],
  'bucket radoslist': ['[--bucket BUCKET]', 'Lists the RADOS objects that store the data of buckets.'],
  'bucket policy test': [
    `${ofBucket} --action ACTION [--object KEY] [--uid UID] [--role-name ROLE] [--condition CONDITION] [--infile FILE]`,
    'Evaluates a request against the policies, and explains why it is allowed or denied.',
  ],
  'bucket rm': [
    `${ofBucket} [--purge-objects] [--bypass-gc]`,
    'Removes a bucket. The bucket must be empty unless you pass --purge-objects.',
  ],

  'object stat': [`${ofObject} [--object-version ID]`, 'Shows the size, owner, attributes and layout of an object.'],
  'object manifest': [`${ofObject} [--object-version ID]`, 'Lists the RADOS objects that store an S3 object, in order.'],
  'object put': [`${ofObject} --infile FILE`, 'Uploads a file as an object.'],
  'object rm': [`${ofObject} [--object-version ID]`, 'Removes an object.'],
  'object reindex': [ofObject, "Updates an object's index entry from the object itself."],
  policy: [`${ofBucket} [--object KEY]`, 'Shows the access policy of a bucket or an object.'],

  'lc list': ['', 'Lists the buckets that have lifecycle rules.'],
  'lc get': [ofBucket, "Shows a bucket's lifecycle rules."],
  'lc process': ['[--bucket BUCKET] [--at DATE]', 'Applies the lifecycle rules now, expiring and transitioning the objects that are due.'],

  'topic list': [inAccount, 'Lists the notification topics.'],
  'topic get': [`--topic TOPIC ${inAccount}`, 'Shows a notification topic.'],
  'topic rm': [`--topic TOPIC ${inAccount}`, 'Removes a topic and its undelivered events.'],
  'notification list': [ofBucket, 'Lists the event notifications that are configured on a bucket.'],

  'replication target add': [
    forms(owners, `--target NAME --endpoint URL --access-key A ${targetSettings}`),
    "Registers a remote S3 server to which one owner's buckets can replicate.",
  ],
  'replication target modify': [
    `--target NAME [--endpoint URL] [--access-key A] ${targetSettings}`,
    'Changes the given settings of a target.',
  ],
  'replication target list': ['', 'Lists the replication targets, without their secret keys.'],
  'replication target rm': ['--target NAME', 'Removes a target that no bucket replicates to.'],
  'replication status': [
    '[--bucket BUCKET] [--max-entries N]',
    'Shows the backlog, the lag and the failures of each replication destination.',
  ],
  'replication failures': [`${ofBucket} [--max-entries N]`, 'Lists the changes that failed to replicate, with the reasons.'],
  'replication retry': [ofBucket, 'Queues the failed changes of a bucket again.'],
  'replication resync': [ofBucket, "Repairs the differences at a bucket's destinations, and lists the rest as failures."],

  'gc list': ['[--include-all]', 'Lists the garbage collection entries that are due.'],
  'gc process': ['[--include-all]', 'Runs garbage collection for the entries that are due.'],

  'metadata list': ['[SECTION]', 'Lists the metadata sections, or the keys in one section.'],
  'metadata get': ['METADATA-KEY', 'Shows a metadata record.'],
  'zone list': ['', 'Lists the zones. A cluster has exactly one.'],
  'zone get': ['', 'Shows the configuration and pools of the zone.'],
  'zone placement list': ['', "Lists the zone's placement pools."],
  'zone placement add': ['--storage-class CLASS --data-pool POOL', 'Sets the pool in which a storage class stores new objects.'],
  'zone placement rm': ['--storage-class CLASS', 'Removes a storage class. Its existing objects stay in their pool.'],
  'zonegroup placement add': ['--storage-class CLASS', 'Adds a storage class.'],
  'zonegroup list': ['', 'Lists the zonegroups. A cluster has exactly one.'],
  'zonegroup get': ['', 'Shows the zonegroup.'],
  'zonegroup placement list': ['', 'Lists the placement targets. A cluster has exactly one.'],
  'realm list': ['', 'Lists the realms. The list is always empty.'],
  'period list': ['', 'Lists the periods. The list is always empty.'],
} as const satisfies Record<string, readonly [args: string, does: string]>

export type Command = keyof typeof commands
/** Returns the forms of a command. A form that names a user or a bucket also accepts its tenant. */
export const commandArgs = (name: Command): readonly string[] =>
  commands[name][0].split('\n').map((way) => (/--(?:uid|bucket) /.test(way) ? `${way} [--tenant TENANT]` : way))

const usage = (name: string): [string, string] => [
  name,
  commandArgs(name as Command)
    .map((way) => `sepiola ${name} ${way}`.trimEnd())
    .join('\n'),
]

export const rgwTool = fromUsages({
  name: '',
  usages: Object.fromEntries(Object.keys(commands).map(usage)),
  does: Object.fromEntries(Object.entries(commands).map(([name, [, does]]) => [name, does])),
  aliases: {
    'user list': 'user ls',
    'account ls': 'account list',
    'account info': 'account get',
    'user key create': 'key create',
    'user key rm': 'key rm',
    'bucket ls': 'bucket list',
    'replication target ls': 'replication target list',
    'buckets list': 'bucket list',
    'bucket lc process': 'lc process',
    'bucket lc get': 'lc get',
    'bucket lc list': 'lc list',
    'metadata ls': 'metadata list',
    'oidc-provider delete': 'oidc-provider rm',
    'zone placement modify': 'zone placement add',
    'zonegroup placement rm': 'zone placement rm',
    'role delete': 'role rm',
    'role modify': 'role update',
    'role-policy delete': 'role-policy rm',
  },
  instead,
  words: {
    '--uid': 'the user ID',
    '--new-uid': 'the new user ID',
    '--display-name': "the user's display name",
    '--email': "the user's email address",
    '--access-key': 'the access key ID (default: a random key)',
    '--secret-key': 'the secret key (default: a random key)',
    '--max-buckets': 'the maximum number of buckets that it can own; 0 means no limit, and -1 allows no new bucket',
    '--generate-key': 'false creates the user without a key (default: true)',
    '--op-mask': 'the operations that the user can perform: a list of read, write and delete, or * (default)',
    '--tenant': 'the tenant of the user or bucket; --uid TENANT$UID and --bucket TENANT/BUCKET also name it',
    '--account-id': 'the account ID: 12 digits, or RGW and 17 digits',
    'account create --account-id': 'the account ID: 12 digits, or RGW and 17 digits (default: 12 random digits)',
    'account create --email': "the account's email address",
    'account get --email': "the account's email address",
    'account modify --email': "the account's email address",
    'account stats --email': "the account's email address",
    'account rm --email': "the account's email address",
    'user modify --account-id': 'move the user and its buckets into this account; this cannot be undone',
    '--account-name': 'the account name',
    '--account-root': 'make the user a root user of its account, which needs no policy',
    '--no-account-root': 'make a root user an ordinary user of its account',
    '--max-users': 'the maximum number of users (default: 1000)',
    '--max-roles': 'the maximum number of roles (default: 1000)',
    '--max-groups': 'the maximum number of groups (default: 1000)',
    '--max-access-keys': 'the maximum number of access keys of each user (default: 4)',
    '--quota-scope': "user or account for all the owner's buckets together, or bucket for each bucket",
    '--max-size': 'the maximum size, in bytes or such as 10G; -1 means no limit',
    '--max-objects': 'the maximum number of objects; -1 means no limit',
    '--ratelimit-scope': 'bucket; users have no rate limits',
    '--max-read-ops': 'the number of GET and HEAD requests; 0 means no limit',
    '--max-write-ops': 'the number of other requests; 0 means no limit',
    '--max-list-ops': 'the number of listings, which also count as reads; 0 means no limit',
    '--max-delete-ops': 'the number of requests to delete objects, which also count as writes; 0 means no limit',
    '--max-read-bytes': 'the downloaded bytes, such as 10G; 0 means no limit',
    '--max-write-bytes': 'the uploaded bytes, such as 10G; 0 means no limit',
    '--start-date': 'the start of the period in UTC, such as 2027-02-01 or "2027-02-01 16:00:00"',
    '--end-date': 'the end of the period, which is not included',
    '--categories': 'show only these comma-separated categories, such as put_obj,get_obj',
    '--show-log-entries': 'false omits the entries for each hour',
    '--show-log-sum': 'false omits the summary',
    '--yes-i-really-mean-it': 'confirm the removal of all entries',
    '--admin': 'give the user full access to every bucket',
    '--no-admin': "revoke the user's admin access",
    '--purge-data': "also delete the user's buckets and objects",
    '--sync-stats': 'ignored; the statistics are always current',
    'key rm --access-key': 'the access key ID of the key to remove',
    'key rm --uid': 'the owner of the key (default: looked up from the key)',
    'user info --access-key': 'find the user by one of its access key IDs',
    '--subuser': 'the subuser ID, as UID:NAME',
    '--key-type': 's3 or swift (default: swift, or s3 if you request an access key)',
    '--access': 'the access level: read, write, readwrite or full',
    '--caps': 'the capabilities, such as "users=read; roles=*"',
    '--policy-arn': 'the ARN of a managed policy, such as arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess',
    '--provider-url': "the provider's issuer URL, under which it publishes its signing keys",
    '--client-id': 'a comma-separated list of accepted token audiences (default: any audience)',
    '--role-name': 'the role name',
    '--assume-role-policy-doc': 'the trust policy in JSON, which defines who can assume the role',
    '--path': 'the path in the ARN (default: /)',
    '--path-prefix': 'list only the entries whose path begins with this prefix',
    '--max-session-duration': 'the maximum session duration in seconds, from 900 to 43200',
    '--policy-name': 'the policy name',
    '--policy-doc': 'the permission policy in JSON',
    '--bucket': 'the bucket name',
    '--bucket-new-name': 'the new bucket name',
    'bucket create --uid': "the owner (default: a server's root user, or the user admin)",
    'bucket list --uid': "list only this user's buckets",
    'bucket stats --uid': "show only this user's buckets",
    'bucket limit check --uid': "check only this user's buckets",
    'bucket stats --bucket': 'show only this bucket',
    'bucket radoslist --bucket': 'list only this bucket',
    '--max-entries': 'the maximum number of objects to list (default: 1000)',
    '--marker': 'continue after this object key',
    '--warnings-only': 'show only the buckets whose index is nearly full',
    '--check-objects': 'also check the objects themselves; this lists the whole data pool',
    '--fix': 'repair the problems that are found',
    '--purge-objects': "also delete the bucket's objects",
    '--bypass-gc': 'free the space immediately instead of after the 30-minute garbage collection delay',
    '--object': 'the object key',
    'lc process --bucket': 'process only this bucket',
    'lc process --at': 'apply the rules as of this date, such as 2027-02-01 (default: now)',
    '--object-version': 'a version ID, or null for the null version (default: the latest version)',
    '--storage-class': 'an AWS storage class such as GLACIER, or a custom name',
    '--data-pool': 'the pool name; the pool is created if it does not exist',
    'bucket move --data-pool': 'an existing pool; default.rgw.buckets.data (on Ceph: sepiola.rgw.buckets.data) moves the bucket back',
    'bucket move --max-concurrent-ios': 'the number of objects to move concurrently (default: 8)',
    '--topic': "the topic name; ID:NAME also names an account's topic",
    '--target': 'the name of the target; a rule names its buckets as arn:aws:s3:::NAME/BUCKET',
    '--endpoint': "the target's address, such as https://s3.example.com",
    '--secret-key-file': 'a file with the secret key; - means standard input',
    '--ca-file': "a PEM file with the certificates to trust for the target (default: Node's)",
    '--region': "the target's region (default: the region that it asks for)",
    '--type': 'sepiola, minio or s3 (default: ask the target, which also checks the keys)',
    'replication target add --uid': 'the user whose buckets can use the target',
    'replication target add --account-id': 'the account whose buckets can use the target',
    ...Object.fromEntries(
      ['add', 'modify'].flatMap((verb) => [
        [`replication target ${verb} --access-key`, 'an access key ID of the target'],
        [`replication target ${verb} --secret-key`, 'its secret key; other users of this machine can see arguments'],
      ]),
    ),
    'replication status --max-entries': 'stop counting a backlog at about this many changes (default: count all)',
    '--action': 'the policy action, such as s3:GetObject',
    '--condition': 'a condition key of the request, such as aws:SourceIp=192.0.2.1; can be repeated',
    'bucket policy test --uid': 'the user who sends the request (default: an anonymous request)',
    'bucket policy test --role-name': 'send the request with this assumed role',
    'bucket policy test --infile': "a file with a policy to test instead of the bucket's current policy",
    '--infile': 'a local file; - means standard input',
    'gc list --include-all': 'also list entries that are not due yet',
    'gc process --include-all': 'also process entries that are not due yet, although clients may still be reading that data',
    SECTION: 'account, user, bucket or bucket.instance',
    'METADATA-KEY': 'account:ID, user:UID, bucket:NAME or bucket.instance:NAME:ID',
  },
  notes: "The output is JSON, as in radosgw-admin. 'sepiola COMMAND' and 'sepiola radosgw-admin COMMAND' are equivalent.",
})

/** The same commands with the `radosgw-admin` prefix. */
export const radosgwAdminTool: Tool = { ...rgwTool, name: 'radosgw-admin' }

/** Words that require the prefix, because they begin a `ceph` command or suggest RADOS pools. */
const ofCeph: ReadonlySet<string> = new Set(['log', 'pool', 'pools'])
/** The first words of the commands that work without the `radosgw-admin` prefix. */
export const rgwWords: ReadonlySet<string> = new Set(
  [...Object.keys(rgwTool.usages), ...Object.keys(rgwTool.aliases ?? {}), ...Object.keys(instead)]
    .map((name) => name.split(' ')[0] as string)
    .filter((word) => !ofCeph.has(word)),
)
