// Alternatives for the `radosgw-admin` commands that Sepiola does not support, by command prefix.
const oneZone = 'multisite replication is not supported'
const noLogs = 'multisite replication is not supported, so the gateway keeps no replication logs'
const s3Copies = "use bucket replication instead; see 'sepiola replication target add --help'"
const accessLogs = "not supported; use 'aws s3api put-bucket-logging' for access logs, or read the gateway's own log in DIR/log/rgw.a.log"
const noScripts = 'the gateway does not support Lua scripts'
const histories = "not supported; use 'sepiola bucket check --check-objects' to compare the index with each object's versions"
const shards = "index shards are split and merged automatically; 'sepiola bucket limit check' shows their number"
const index = "not supported; use 'sepiola bucket check --check-objects' to check the index, and add --fix to repair it"
const rewrite = "not supported; use 'aws s3 cp s3://B/K s3://B/K --metadata-directive REPLACE' to rewrite an object"
const leaks = "not supported; to find orphans, compare 'sepiola bucket radoslist' with 'sepiola rados -p default.rgw.buckets.data ls'"
const records = "not supported; change metadata with 'sepiola user modify', 'bucket link' and 'bucket rm'"
const pools = "not supported; 'sepiola zone get' shows the gateway's pools"
const fixedZone = "not supported: the cluster has a single, fixed zone; 'sepiola zone get' shows its pools"
const noRealms = "realms and periods are not supported; 'sepiola zone get' shows the cluster's single zone"

/** Builds the entries for the unsupported commands of a group that is partly supported. */
const each = (group: string, verbs: string, sentence: string): Record<string, string> =>
  Object.fromEntries(verbs.split(' ').map((verb) => [`${group} ${verb}`, sentence]))

export const instead: Readonly<Record<string, string>> = {
  mfa: 'multi-factor authentication is not supported',
  'global quota': "default quotas are not supported; use 'sepiola quota set' for each user or account",
  'global ratelimit': "default rate limits are not supported; use 'sepiola ratelimit set' for each bucket",

  'bucket check olh': histories,
  'bucket check unlinked': histories,
  'bucket logging': accessLogs,
  'bucket reshard': shards,
  'bucket set-min-shards': shards,
  'bucket rewrite': rewrite,
  'bucket suspend': "buckets cannot be suspended; use 'sepiola user suspend' to suspend the bucket's owner",
  'bucket unsuspend': "buckets cannot be suspended; use 'sepiola user enable' to enable the bucket's owner",
  'bucket sync': `${oneZone}: ${s3Copies}`,
  reshard: shards,
  reshardlog: shards,
  bi: index,
  olh: histories,
  'object rewrite': rewrite,
  'object unlink':
    "not supported; use 'sepiola object rm' to remove an object and its index entry, or 'object reindex' to repair the entry",
  objects: 'not supported; use lifecycle rules to expire objects',
  orphans: leaks,
  dedup: 'deduplication is not supported',
  restore: "not needed: restores complete immediately; 'aws s3api head-object' shows when a restored copy expires",

  'lc reshard': "not needed: each bucket stores its own rules; 'sepiola lc list' lists the buckets that have rules",
  'oidc-provider modify': "not supported; remove the provider with 'sepiola oidc-provider rm' and create it again",
  ...each(
    'topic',
    'dump stats',
    "not supported; 'sepiola rados -p default.rgw.log -N notifications listomapkeys queue.TOPIC' lists the queued events",
  ),
  ...each(
    'notification',
    'get rm',
    "not supported; list notifications with 'sepiola notification list', and change them with 'aws s3api put-bucket-notification-configuration'",
  ),
  subscription: "subscriptions are not supported; events are pushed to the topic endpoints that 'sepiola topic list' shows",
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
