// The commands of `radosgw-admin`: how each is called, and a word on its arguments. What is in brackets may be left out; a flag with a word in capitals behind it
// takes a value. The program reads its flags from here (flags.ts).
import type { Tool } from '../common/tool.ts'
import { instead } from './unsupported.ts'

const ofUser = '--uid UID'
const ofSubuser = '--subuser SUBUSER [--uid UID] [--access ACCESS] [--key-type TYPE] [--access-key A] [--secret-key S]'
const ofProvider = '--provider-url URL'
const ofRole = '--role-name ROLE'
const ofBucket = '--bucket BUCKET'
const ofObject = '--bucket BUCKET --object KEY'

/** By command: a line for each way to call it, and what it does. */
const commands = {
  'user create': [
    `${ofUser} --display-name NAME [--email E] [--access-key A] [--secret-key S] [--max-buckets N] [--admin]`,
    'Makes a user with a key.',
  ],
  'user info': [`${ofUser}\n--access-key A`, 'Shows a user with its keys.'],
  'user ls': ['', 'Lists the users.'],
  'user modify': [
    `${ofUser} [--display-name NAME] [--email E] [--max-buckets N] [--admin | --no-admin] [--access-key A [--secret-key S]]`,
    'Changes what is given.',
  ],
  'user rename': [`${ofUser} --new-uid UID`, 'Gives a user another id; keys, buckets and objects stay its own.'],
  'user suspend': [ofUser, "Refuses a user's requests until it is enabled again."],
  'user enable': [ofUser, 'Lets a suspended user in again.'],
  'user check': [`${ofUser} [--fix]`, "Compares the list of a user's buckets with the buckets."],
  'user stats': [`${ofUser} [--sync-stats]`, 'Shows how much a user has stored.'],
  'user rm': [`${ofUser} [--purge-data]`, 'Removes a user that owns no buckets, or with all that it owns.'],
  'key create': [
    `${ofUser} [--access-key A] [--secret-key S]\n--subuser SUBUSER [--uid UID] [--key-type TYPE] [--access-key A] [--secret-key S]`,
    'Gives a user one more key, or a subuser a new Swift key.',
  ],
  'key rm': [`--access-key A [--uid UID]\n--subuser SUBUSER [--uid UID]`, "Removes a key, or a subuser's Swift key."],

  'subuser create': [ofSubuser, 'Gives a user one more name, which may do less, and a key for it.'],
  'subuser modify': [ofSubuser, 'Changes what a subuser may do.'],
  'subuser rm': [`--subuser SUBUSER [--uid UID]`, 'Removes a subuser with its keys.'],
  'caps add': [`${ofUser} --caps CAPS`, 'Lets a user administer others over HTTP.'],
  'caps rm': [`${ofUser} --caps CAPS`, 'Takes that away.'],
  'user policy attach': [`${ofUser} --policy-arn ARN`, "Gives a user one of AWS's own policies."],
  'user policy detach': [`${ofUser} --policy-arn ARN`, 'Takes it away.'],
  'user policy list attached': [ofUser, 'Lists them.'],

  'oidc-provider create': [`${ofProvider} [--client-id ID]`, 'Names somebody who vouches for web identities.'],
  'oidc-provider get': [ofProvider, 'Shows one.'],
  'oidc-provider list': ['', 'Lists them.'],
  'oidc-provider rm': [ofProvider, 'Removes one.'],

  'role create': [
    `${ofRole} --assume-role-policy-doc JSON [--path PATH] [--max-session-duration SECONDS]`,
    'Makes a role for others to act in.',
  ],
  'role get': [ofRole, 'Shows a role.'],
  'role list': ['[--path-prefix PATH]', 'Lists the roles.'],
  'role update': [`${ofRole} --max-session-duration SECONDS`, 'Changes how long sessions may last.'],
  'role rm': [ofRole, 'Removes a role that has no policies.'],
  'role policy attach': [`${ofRole} --policy-arn ARN`, "Gives a role one of AWS's own policies."],
  'role policy detach': [`${ofRole} --policy-arn ARN`, 'Takes it away.'],
  'role policy list attached': [ofRole, 'Lists them.'],
  'role-trust-policy modify': [`${ofRole} --assume-role-policy-doc JSON`, 'Says who may act in a role.'],
  'role-policy put': [`${ofRole} --policy-name NAME --policy-doc JSON`, 'Says what a role may do.'],
  'role-policy list': [ofRole, "Lists a role's policies."],
  'role-policy get': [`${ofRole} --policy-name NAME`, 'Shows one.'],
  'role-policy rm': [`${ofRole} --policy-name NAME`, 'Removes one.'],

  'bucket list': [`[--uid UID]\n${ofBucket} [--max-entries N] [--marker KEY]`, 'Lists the buckets, or the objects of one.'],
  'bucket stats': ['[--bucket BUCKET | --uid UID]', 'Shows owner, size and number of objects.'],
  'bucket limit check': ['[--uid UID] [--warnings-only]', 'Shows how full the indexes are.'],
  'bucket check': [`${ofBucket} [--check-objects] [--fix]`, 'Compares the index with the objects.'],
  'bucket link': [`${ofBucket} ${ofUser} [--bucket-new-name NAME]`, "Makes a bucket another user's, and may rename it."],
  'bucket unlink': [`${ofBucket} ${ofUser}`, "Takes a bucket out of its owner's list; bucket link brings it back."],
  'bucket chown': [`${ofBucket} ${ofUser} [--marker KEY]`, "Makes a bucket and what is in it another user's."],
  'bucket radoslist': ['[--bucket BUCKET]', 'Lists the RADOS objects in which the objects are.'],
  'bucket policy test': [
    `${ofBucket} --action ACTION [--object KEY] [--uid UID] [--role-name ROLE] [--condition CONDITION] [--infile FILE]`,
    'Explains whether somebody may do something.',
  ],
  'bucket rm': [`${ofBucket} [--purge-objects] [--bypass-gc]`, 'Removes an empty bucket, or with all that is in it.'],

  'object stat': [`${ofObject} [--object-version ID]`, 'Shows size, owner, attributes and pieces of an object.'],
  'object manifest': [`${ofObject} [--object-version ID]`, 'Lists the RADOS objects in which an object is, in order.'],
  'object put': [`${ofObject} --infile FILE`, 'Writes an object from a file.'],
  'object rm': [`${ofObject} [--object-version ID]`, 'Removes an object.'],
  'object reindex': [ofObject, 'Makes the index say what the object says.'],
  policy: [`${ofBucket} [--object KEY]`, 'Shows who may use a bucket or an object.'],

  'lc list': ['', 'Lists the buckets that have lifecycle rules.'],
  'lc get': [ofBucket, "Shows a bucket's lifecycle rules."],
  'lc process': ['[--bucket BUCKET] [--at DATE]', 'Removes and moves what lifecycle rules say has been there for long enough.'],

  'topic list': ['', 'Lists the topics that events go to.'],
  'topic get': ['--topic TOPIC', 'Shows one.'],
  'topic rm': ['--topic TOPIC', 'Removes one, with the events that it has yet to deliver.'],
  'notification list': [ofBucket, 'Shows which events of a bucket go to which topic.'],

  'gc list': ['[--include-all]', 'Lists the garbage whose time has come.'],
  'gc process': ['[--include-all]', 'Removes the garbage whose time has come.'],

  'metadata list': ['[SECTION]', 'Lists the sections, or the keys of one.'],
  'metadata get': ['METADATA-KEY', 'Shows a record.'],
  'zone list': ['', 'Lists the zones: there is one.'],
  'zone get': ['', 'Shows in which pools things are.'],
  'zone placement list': ['', 'Shows in which pools objects are.'],
  'zone placement add': ['--storage-class CLASS --data-pool POOL', 'Gives a storage class a pool for its new objects.'],
  'zone placement rm': ['--storage-class CLASS', 'Takes a storage class away; its objects stay where they are.'],
  'zonegroup placement add': ['--storage-class CLASS', 'Adds a storage class.'],
  'zonegroup list': ['', 'Lists the zonegroups: there is one.'],
  'zonegroup get': ['', 'Shows the zonegroup.'],
  'zonegroup placement list': ['', 'Shows the placement targets: there is one.'],
  'realm list': ['', 'Lists the realms: there are none.'],
  'period list': ['', 'Lists the periods: there are none.'],
} as const satisfies Record<string, readonly [args: string, does: string]>

export type Command = keyof typeof commands
export const commandArgs = (name: Command): readonly string[] => commands[name][0].split('\n')

const usage = ([name, [args]]: [string, readonly [string, string]]): [string, string] => [
  name,
  args
    .split('\n')
    .map((way) => `sepiola ${name} ${way}`.trimEnd())
    .join('\n'),
]

export const rgwTool: Tool = {
  name: '',
  usages: Object.fromEntries(Object.entries(commands).map(usage)),
  does: Object.fromEntries(Object.entries(commands).map(([name, [, does]]) => [name, does])),
  aliases: {
    'user list': 'user ls',
    'user key create': 'key create',
    'user key rm': 'key rm',
    'bucket ls': 'bucket list',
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
    '--uid': "the user's id",
    '--new-uid': 'the id that it gets',
    '--display-name': 'a name for people',
    '--email': 'an address',
    '--access-key': 'made up if it is not given',
    '--secret-key': 'made up if it is not given',
    '--max-buckets': 'how many buckets it may own; 0: any number',
    '--admin': 'may do everything with every bucket',
    '--no-admin': 'is like others again',
    '--purge-data': 'its buckets and all that is in them go, too',
    '--sync-stats': 'of no effect: it is counted anew each time',
    'key rm --access-key': 'of the key that goes',
    'key rm --uid': 'whose key it is; found by itself',
    'user info --access-key': 'one of its keys',
    '--subuser': 'UID:NAME',
    '--key-type': 's3 or swift; swift unless an access key is asked for',
    '--access': 'read, write, readwrite or full',
    '--caps': 'as "users=read; roles=*"',
    '--policy-arn': 'as arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess',
    '--provider-url': 'its address, below which it tells of its keys',
    '--client-id': 'whom its tokens are for; without one, anybody',
    '--role-name': "the role's name",
    '--assume-role-policy-doc': 'a policy that names who may act in it',
    '--path': 'a part of its ARN, / by default',
    '--path-prefix': 'those whose path begins so',
    '--max-session-duration': 'from 900 to 43200',
    '--policy-name': "the policy's name",
    '--policy-doc': 'what is allowed and denied',
    '--bucket': "the bucket's name",
    '--bucket-new-name': 'the name that it gets',
    'bucket list --uid': "this user's alone",
    'bucket stats --uid': "this user's alone",
    'bucket limit check --uid': "this user's alone",
    'bucket stats --bucket': 'this one alone',
    'bucket radoslist --bucket': 'this one alone',
    '--max-entries': 'how many objects at most, 1000 by default',
    '--marker': 'go on behind this object',
    '--warnings-only': 'only those that are nearly full',
    '--check-objects': 'look at the objects themselves; reads the names of all that the pool has',
    '--fix': 'mend what is wrong',
    '--purge-objects': 'its objects go, too',
    '--bypass-gc': 'give the room back at once, not in half an hour',
    '--object': "the object's name",
    'lc process --bucket': 'of this one alone',
    'lc process --at': 'as if it were that day, like 2027-02-01; now by default',
    '--object-version': 'of one version, null or its id; else the newest',
    '--storage-class': "one of AWS's, as GLACIER, or a name of your own",
    '--data-pool': 'made if it is not there',
    '--topic': "the topic's name",
    '--action': 'as policies name it: s3:GetObject',
    '--condition': 'what the request says, as aws:SourceIp=192.0.2.1; once for each key',
    'bucket policy test --uid': 'who asks; without it somebody who has not signed',
    'bucket policy test --role-name': 'who asks acts in this role',
    'bucket policy test --infile': 'a policy to try in place of the one that the bucket has',
    '--infile': 'a file of this machine; - is standard input',
    'gc list --include-all': 'also what has yet to wait for its readers',
    'gc process --include-all': 'also what clients may still be reading',
    SECTION: 'user, bucket or bucket.instance',
    'METADATA-KEY': 'user:UID, bucket:NAME or bucket.instance:NAME:ID',
  },
  notes: "Output is JSON, as radosgw-admin's. 'sepiola radosgw-admin COMMAND' does the same.",
}

/** The same commands behind the program's name. */
export const radosgwAdminTool: Tool = { ...rgwTool, name: 'radosgw-admin' }

/** `ceph` has commands that begin with these, or people think of its pools. */
const ofCeph: ReadonlySet<string> = new Set(['log', 'pool', 'pools'])
/** The first words of commands that need no program's name before them. */
export const rgwWords: ReadonlySet<string> = new Set(
  [...Object.keys(rgwTool.usages), ...Object.keys(rgwTool.aliases ?? {}), ...Object.keys(instead)]
    .map((name) => name.split(' ')[0] as string)
    .filter((word) => !ofCeph.has(word)),
)
