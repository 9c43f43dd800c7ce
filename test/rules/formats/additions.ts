// Everything in the inventory that the previous release lacks, and why a cluster that is not finalized can still roll back.
// A name is a whole group, such as a new message, or GROUP.MEMBER. Empty both tables when a release is made.

/** Written or sent only after `sepiola upgrade finalize`. The key is the file that checks the format. */
export const gated: Readonly<Record<string, string>> = {
  'src/mon/core/upgrade/commands.ts': 'OsdMap.format OsdMapIncremental.format',
  'src/rgw/identity/format-3.ts': `RgwAccessKey.service RgwServiceAccount RgwQuota RgwMember RgwOidcProvider.tags
    RgwUser.path RgwUser.tags RgwUser.account_id RgwUser.account_root RgwUser.root_uid RgwUser.groups RgwUser.boundary RgwUser.quota
    RgwUser.bucket_quota RgwUser.denied_ops RgwUser.placement RgwUser.placement_tags RgwUser.no_new_buckets
    RgwRole.account_id RgwRole.root_uid RgwRole.boundary`,
  'src/rgw/identity/accounts.ts': 'RgwAccount RgwTableHeader RgwTopic.region',
  'src/osd/daemon/monitor-recovery.ts': 'OsdSuperblock.recovery_epoch',
  'src/rgw/identity/groups.ts': 'RgwGroup',
  'src/rgw/identity/managed-policies.ts': 'RgwManagedPolicy RgwPolicyVersion',
  'src/rgw/bucket/format-3.ts': `RgwBucket.swift_archive RgwBucket.swift_history RgwBucket.owned_by_account RgwBucket.quota
    RgwBucket.replication_epoch RgwVersion.replication RgwReplication RgwDestinationState RgwReplicationEntry RgwReplicationScan`,
  'src/rgw/bucket/shards/lifetime.ts': 'RgwBucket.ranged RgwWriterSession RgwHead.session RgwHead.sequence',
  'src/rgw/events/topics.ts': 'RgwTopic.tags',
  'src/rgw/swift/expiry.ts': 'RgwMetadata.delete_at_ms',
  'src/rgw/bucket/imports.ts': 'RgwBucket.foreign_ids RgwVersion.foreign_id RgwReplica',
  'src/mds/ceph/mount/mount.ts': `Cap.authExcl Cap.fileLazy Cap.xattrExcl SessionOp.reclaim SessionOp.reclaimed MdsInode.is_indexed
    MdsSessionRecord.features MdsSessionRecord.global_id MdsSnapRecord.metadata`,
  'src/mds/core/ops/create.ts': 'MdsInode.has_ceph_hash',
  'src/mds/core/ops/virtual-xattrs.ts': 'MdsInode.settings',
  'src/mon/core/balancer/service.ts': 'monitorServices.balancer',
}

/** The previous release ignores these, or drops them when it rewrites a record. The key says why that is safe. */
export const ignorable: Readonly<Record<string, string>> = {
  'Its absence identifies the previous release.': 'MsgrHello.format',
  'An older monitor runs a resent command again, as it always did. Failures that it would misread are not stored before format 3.':
    'MonCommand.oldest_tid StoredAnswer.rc StoredAnswer.client StoredAnswer.tid StoredAnswer.oldest_tid',
  'An older OSD returns the entries as pairs, which the client accepts too.': 'Op.packed',
  'An older MDS cancels a wait by unlocking its range, as it always did.': 'FileLock.wait_id',
  'Written only by a recovery from one monitor. An older daemon ignores it, and the recovery waits for an older OSD as for a lost one.':
    'MonMap.recovery MonRecovery AuthTickets.recovery MonRefusal.recovery_epoch monitorServices.recovery',
  'Sent only to a monitor that has asked for it.': 'OsdMapOffer messageTypes.OsdMapOffer',
  'Stored under a prefix that an older monitor replicates but never reads. Only a newer leader calls the webhook.':
    'HealthWebhookState monitorServices.webhook',
  "Only Ceph's clients read these counters, and they cannot mount before format 3.":
    'MdsInode.change_attr MdsInode.snaps_version MdsInode.snaps_changed',
  'Shown by `fs status`, which reports 0 without them.': 'MdsBeacon.sessions MdsBeacon.inodes',
  'Hints about free space, which a peer may lack.': 'OsdPing.cleanup_bytes OsdPing.file_system',
  'A record without it has a default, as the records of the previous release do.': `RgwAccessKey.created_ms RgwUser.unique_id
    RgwLock.hold_off RgwUpload.initiator RgwUpload.policy_headers RgwTopic.owner_id RgwEvent.recipient`,
  'Stored in objects that the previous release never reads.': `RgwUsage RgwUsageCategory RgwReplicationTarget BucketRestore
    RgwMigration RgwMigratedSetting RgwPushedVersion`,
  'Only an importer reads it. Without it, the importer treats the object as written by a client.': 'RgwHead.origin RgwDirEntry.origin',
  'Stored in backups, not in the cluster.': 'BackupAttributes BackupBucket BackupPool BackupRadosObject BackupSecret',
  'An older OSD lists the heads. A backup then checks that nothing was written since its snapshot.': 'PgList.snap',
}
