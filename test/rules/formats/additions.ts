// Everything in the inventory that the previous release lacks, and why a cluster that is not finalized can still roll back.
// A name is a whole group, such as a new message, or GROUP.MEMBER. Empty both tables when a release is made.

/** Written or sent only after `sepiola upgrade finalize`. The key is the file that checks the format. */
export const gated: Readonly<Record<string, string>> = {
  'src/librados/objecter/links.ts': 'OsdOp.leader OsdOpLeader',
  'src/librados/native/path-reports.ts':
    'ClientPath messageTypes.ClientPath monitorServices.clientpaths ClientWait messageTypes.ClientWait',
  'src/mon/monitor.ts': 'MonPaxos.trusts MonPaxos.stalled MonPaxos.sync_ms MonPaxos.handicap MonForward.relay_to MonPaths MonPathFinding',
  'src/rgw/workers/activity/history.ts': 'RgwActivity RgwActivityEntry RgwActivityObject RgwActivityIndex RgwActivitySpan',
  'src/rgw/storage/buckets/objects/shared-pieces.ts': 'RgwShare RgwReference RgwHead.share RgwPiece.share RgwPart.share',
  'src/rgw/storage/identities/managed-policies.ts': 'RgwManagedPolicy.is_namesake',
}

/** The previous release ignores these, or drops them when it rewrites a record. The key says why that is safe. */
export const ignorable: Readonly<Record<string, string>> = {
  'A rank moves because of a bad path only if the leader and both daemons know these fields.':
    'MdsBeacon.reachable_osds MdsBeacon.unreachable_osds MdsBeaconReply.osds_to_probe',
  'No monitor reads the field until the upgrade is finalized.': 'MonPaxos.leads',
  'The previous release drops the sum with each checkpoint, so the next mount rebuilds the summary.': 'StoreStats.summary_sum',
  "The previous release reads the union of a user's attached and granted policies. Its own records are read as it reads them.":
    'RgwSignOn.attached RgwSignOn.is_apart',
  'The previous release neither asks for pulses nor promises them, so no connection with it is replaced.':
    'MsgrHello.wants_pulses MsgrReady.sends_pulses',
  'The previous release answers a probe without padding, so only one direction is tested.':
    'MsgrHello.padding MsgrHello.reply_padding_bytes MsgrRefuse.padding',
  'Monitors of the previous release resolve no bad link, and its OSDs answer a request for a probe like any heartbeat.':
    'BadLink OsdBoot.bad_links OsdStat.bad_links OsdPing.wants_probe OsdPing.path_state OsdPing.suspects PgStat.lacking',
  'Only the activity history reads it, which waits for the upgrade to be finalized.': 'OsdOpReply.created',
  'The previous release returns every key, which the field allows. The gateway then skips each folder itself.': 'Op.delimiter',
  'The previous release waits for the writes in flight, which is only slower.': 'OpFlag.uncommitted',
  'It serves only injected faults. The previous release cuts no link of a client.': 'MsgrHello.owner_nonce',
}
