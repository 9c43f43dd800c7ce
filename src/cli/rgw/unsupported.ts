// Commands that `radosgw-admin` has and Sepiola has not: what to do instead. By the words that they begin with.
const oneZone = 'there is one zone, and nothing is copied to others'
const noLogs = 'there is one zone, and so no log of changes for others'
const s3Copies = "'aws s3 sync' or 'rclone sync' carries objects to another cluster"
const noQuota = "nothing limits what a user or a bucket may store; 'sepiola osd pool set-quota' limits all together"
const noRates = 'requests are not limited by user: the gateway answers 503 SlowDown when it has too many at once'
const noUsage = "requests are not counted by user; 'sepiola user stats' and 'bucket stats' show what is stored"
const accessLogs = "'aws s3api put-bucket-logging' has a bucket's requests written into another; the gateway's own log is DIR/log/rgw.a.log"
const noScripts = 'the gateway runs no Lua scripts'
const histories = "'sepiola bucket check --check-objects' compares the index with each object's versions"
const shards = "a bucket's index keeps the shards it was made with; 'sepiola bucket limit check' shows how full they are"
const index = "'sepiola bucket check --check-objects' compares index and objects, and --fix mends the index"
const rewrite = "'aws s3 cp s3://B/K s3://B/K --metadata-directive REPLACE' writes an object anew"
const leaks = "'sepiola bucket radoslist' names what objects have, 'sepiola rados -p default.rgw.buckets.data ls' what there is"
const records = "records are changed by 'sepiola user modify', 'bucket link' and 'bucket rm'"
const pools = "objects are in the pools that 'sepiola zone get' shows"
const fixedZone = "there is one zone, as it is: 'sepiola zone get' shows its pools"
const noRealms = "there are no realms, and so no periods: the cluster has one zone, which 'sepiola zone get' shows"

/** Some commands of a group of which others are here. */
const each = (group: string, verbs: string, sentence: string): Record<string, string> =>
  Object.fromEntries(verbs.split(' ').map((verb) => [`${group} ${verb}`, sentence]))

export const instead: Readonly<Record<string, string>> = {
  account: "users belong to no accounts: 'sepiola user ls' lists them all",
  mfa: 'there is no second factor: requests are signed with keys',
  quota: noQuota,
  'global quota': noQuota,
  ratelimit: noRates,
  'global ratelimit': noRates,
  usage: noUsage,

  'bucket check olh': histories,
  'bucket check unlinked': histories,
  'bucket logging': accessLogs,
  'bucket reshard': shards,
  'bucket set-min-shards': shards,
  'bucket rewrite': rewrite,
  'bucket suspend': "buckets cannot be suspended, but their owners: 'sepiola user suspend'",
  'bucket unsuspend': "buckets cannot be suspended, but their owners: 'sepiola user enable'",
  'bucket sync': `${oneZone}: ${s3Copies}`,
  reshard: shards,
  reshardlog: shards,
  bi: index,
  olh: histories,
  'object rewrite': rewrite,
  'object unlink': "the index follows the objects: 'sepiola object rm' removes both, 'object reindex' mends an entry",
  objects: 'objects have no date of expiry',
  orphans: leaks,
  dedup: 'equal objects are each stored: nothing looks for them',
  restore: "a restore is done at once: 'aws s3api head-object' shows until when it lasts",

  'lc reshard': "each bucket keeps its own rules: 'sepiola lc list' shows which have any",
  'oidc-provider modify': "'sepiola oidc-provider rm' and 'create' name it anew",
  ...each('topic', 'dump stats', "'sepiola rados -p default.rgw.log -N notifications listomapkeys queue.TOPIC' lists the events that wait"),
  ...each(
    'notification',
    'get rm',
    "'sepiola notification list' shows them, 'aws s3api put-bucket-notification-configuration' changes them",
  ),
  subscription: "events are pushed to the endpoints of topics: 'sepiola topic list'",
  script: noScripts,
  'script-package': noScripts,

  log: accessLogs,
  ...each('metadata', 'put rm', records),
  'metadata sync': oneZone,
  'data sync': `${oneZone}: ${s3Copies}`,
  sync: `${oneZone}: ${s3Copies}`,
  mdlog: noLogs,
  datalog: noLogs,
  bilog: noLogs,
  pool: pools,
  pools: pools,
  ...each('zone', 'create default delete modify rename rm set', fixedZone),
  ...each('zone placement', 'get', fixedZone),
  ...each('zonegroup', 'add create default delete modify remove rename rm set', fixedZone),
  ...each('zonegroup placement', 'default get modify', fixedZone),
  ...each('realm', 'create default get get-default list-periods pull rename rm set', noRealms),
  ...each('period', 'commit delete get get-current pull push rm update', noRealms),
}
