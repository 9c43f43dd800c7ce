// Everything in the inventory that the previous release lacks, and why a cluster that is not finalized can still roll back.
// A name is a whole group, such as a new message, or GROUP.MEMBER. Empty both tables when a release is made.

/** Written or sent only after `sepiola upgrade finalize`. The key is the file that checks the format. */
export const gated: Readonly<Record<string, string>> = {
  'src/mon/core/cluster/store-scrub.ts': 'monitorServices.scrub',
  'src/mon/core/commands/pool/snapshots.ts': 'ReservedSnaps PoolInfo.reserved_snaps',
  'src/rgw/common/format-gate.ts': 'RgwSignOn RgwUser.sign_on',
  'src/rgw/workers/replication/notes.ts': 'RgwVersionInTransit',
}

/** The previous release ignores these, or drops them when it rewrites a record. The key says why that is safe. */
export const ignorable: Readonly<Record<string, string>> = {
  'the previous release keeps the backup schedules in its store, and runs none': 'monitorServices.backups',
  'With an OSD of the previous release, times have milliseconds, and a listing lacks the objects that only snapshots keep.':
    'OsdOp.mtime_ns OpResult.mtime_ns PgList.with_removed',
  'These are in backups. The previous release restores the current objects, and refuses the records of clones by their version.':
    'BackupRadosObject.mtime_ns BackupRadosObject.snap_seq BackupRadosObject.snaps BackupSnapshots BackupSnapshot',
  'These only carry attributes that the previous release already stores. A backup and a migration say when an MDS does not send them.':
    'InodeStat.settings InodeStat.lists_settings ClientRequest.btime ClientRequest.original SnapInfo.metadata',
  'They are not stored. An OSD of the previous release reads instead of leasing, and refuses to stage, so the client sends the data.':
    'BlockLoan OsdLoans messageTypes.OsdLoans Op.lease_length Op.lease_over Op.loans OpCode.stage OpCode.writeStaged',
  'a write by the previous release invalidates the totals, which are then counted again': 'RgwTotals RgwDirEntry.history',
  'the previous release waits until every lease has expired': 'RgwGateway RgwPending.gateway RgwWriterSession.gateway RgwGcEntry.gateway',
  'the previous release trusts the bucket lists, which are audited at every start until the upgrade is finalized':
    'RgwBucketChange RgwBucket.unlinked',
  'The previous release delivers such a key without comparing it, and leaves a damaged version FAILED until a retry.':
    'RgwReplicationEntry.resync RgwReplicationEntry.delay_ms',
  'The previous release removes no replicas. Any source may remove a replica of a marker that has no origin.': 'RgwReplication.origin',
  'They are not stored. The previous release refuses a removal as an invalid record.': 'RgwReplica.removal RgwReplica.origin',
  'The previous release does not protect the hard-linked files of a snapshot in any case.': 'MdsSnapRecord.covers_links_since',
  'The previous release keeps the stored numbers and raises none, so it only fails to notice an earlier copy of a store.':
    'OsdBeacon.store_serial OsdMarkMeDown.store_serial',
  'Only health checks read these. After a rollback, a scrub finds the damage again and counts it as scrub errors.': `UnreadableObject
    PgScrubInfo.unreadable PgScrubInfo.unreadable_overflow PgScrubInfo.unreadable_revision PgStat.unreadable OsdStat.refused_writes
    OsdStat.detached_file`,
}
