// Advice for commands that `ceph` has and Sepiola has not, by the words that they begin with.
const manager = (what: string): string => `there is no manager daemon: ${what}`
const elections = 'there is one way to elect a leader: the lowest rank of those that see one another'
const subvolumes = "directories do the same: 'sepiola fs mkdir', 'fs quota set' and 'fs snap create'"
const noMirrors = 'nothing is mirrored to other clusters'
const noModule = (what: string): string => manager(`'${what}' with --format json tells programs the same`)
const stretch = "CRUSH rules over racks or rooms spread copies: 'sepiola osd crush rule create-replicated'"
const weightSets = "'sepiola osd reweight-by-utilization' and 'osd pg-upmap-items' even out what CRUSH leaves uneven"
const tiers = "there are no cache tiers: CRUSH rules by device class put a pool on fast disks ('sepiola osd crush rule create-replicated')"
const released = 'all daemons run one version: that of the program'
const recovery = (verb: string): string =>
  `'sepiola pg ${verb} PGID...' does it for placement groups; 'sepiola pg ls-by-pool POOL' lists them`

export const unsupportedCommandHints: Readonly<Record<string, string>> = {
  // What ceph-mgr and its modules do.
  mgr: manager('the monitors do its work'),
  orch: manager("'sepiola cluster' lists, starts, stops and adds daemons"),
  balancer: manager("'sepiola osd reweight-by-utilization' moves data from full OSDs to empty ones"),
  crash: manager("a daemon's last words are in its log, DIR/log/NAME.log, and 'sepiola cluster ls' shows who is dead"),
  dashboard: manager("'sepiola dashboard' prints the address of Sepiola's own"),
  device: manager("'sepiola osd metadata' shows the OSDs' disks, and smartctl their health"),
  insights: manager("'sepiola report' shows everything at once"),
  healthcheck: manager("'sepiola log last 100' shows how health has changed"),
  iostat: manager("'sepiola osd pool stats' shows the rates of each pool"),
  nfs: manager("'sepiola fs serve --sftp' serves files to programs that have no client"),
  alerts: noModule('sepiola health detail'),
  influx: noModule('sepiola status'),
  prometheus: manager("/metrics is always there, at the address that 'sepiola dashboard' prints"),
  restful: manager('each monitor answers over gRPC: proto/api.proto'),
  telegraf: noModule('sepiola status'),
  telemetry: manager('nothing is reported to anybody'),
  test_orchestrator: manager("'sepiola cluster' lists, starts, stops and adds daemons"),
  zabbix: noModule('sepiola status'),
  'progress clear': "events end by themselves: 'sepiola progress' shows them",
  'progress json': "use 'sepiola progress --format json'",
  'progress on': "progress is always shown: 'sepiola progress'",
  'progress off': "progress is always shown: 'sepiola progress'",

  features: "all daemons have the same: 'sepiola versions' shows what runs",
  daemonperf: "'sepiola tell osd.N perf dump' shows the counters",
  'service status': "'sepiola service dump' shows who serves",
  heap: "the daemons' memory is V8's: 'ps' shows how much they have",
  injectargs: "use 'sepiola tell DAEMON injectargs ...', or 'sepiola config set' for all",

  'mon add disallowed_leader': elections,
  'mon rm disallowed_leader': elections,
  'mon set-addrs': "the monmap follows a monitor that is started at another address: 'sepiola up --port-base P'",
  'mon set-rank': 'ranks follow the order in which the monitors were added',
  'mon set-weight': 'clients take whichever monitor answers first',
  'mon set': elections,
  'mon scrub': "every record is checked when it is read: 'sepiola health detail' tells of damage",
  'mon enable-msgr2': "it is the only one of Ceph's protocols here, and on unless 'sepiola up' was given --no-ceph-protocol",
  'mon feature': released,
  'mon enable_stretch_mode': stretch,
  'mon set_location': stretch,
  'mon set_new_tiebreaker': stretch,

  'osd status': "use 'sepiola osd df' and 'sepiola osd tree'",
  'osd stop': "'sepiola cluster kill osd.N --signal TERM' ends it cleanly",
  'osd drain': "'sepiola osd out N' moves its data away",
  'osd tier': tiers,
  'osd crush class': "'sepiola osd crush set-device-class CLASS OSD...' makes a class, and one that no OSD has is gone",
  'osd crush link': "a bucket is in one place: 'sepiola osd crush move'",
  'osd crush swap-bucket': "'sepiola osd crush move' takes what is in one bucket to the other",
  'osd crush set-all-straw-buckets-to-straw2': 'all buckets are straw2',
  'osd crush weight-set': weightSets,
  'osd force-create-pg': "'sepiola osd lost N' gives up a disk, and 'sepiola pg PGID mark_unfound_lost' what was on it alone",
  'osd force_healthy_stretch_mode': stretch,
  'osd force_recovery_stretch_mode': stretch,
  'osd last-stat-seq': "'sepiola pg dump osds' shows the newest reports",
  'osd numa-status': "'numactl' binds a daemon to a node",
  'osd purge-new': "use 'sepiola osd purge N'",
  'osd require-osd-release': released,
  'osd pool force-recovery': recovery('force-recovery'),
  'osd pool force-backfill': recovery('force-backfill'),
  'osd pool cancel-force-recovery': recovery('cancel-force-recovery'),
  'osd pool cancel-force-backfill': recovery('cancel-force-backfill'),
  'osd pool set noautoscale': "use 'sepiola osd pool set POOL pg_autoscale_mode off', for each pool",
  'osd pool unset noautoscale': "use 'sepiola osd pool set POOL pg_autoscale_mode on', for each pool",
  'osd pool get noautoscale': "'sepiola osd pool autoscale-status' shows the mode of each pool",

  'pg debug': "'sepiola health detail' names PGs with unfound or degraded objects",
  'pg dump_json': "use 'sepiola pg dump --format json'",
  'pg dump_pools_json': "use 'sepiola pg dump pools --format json'",
  'pg getmap': "use 'sepiola pg dump --format json'",

  'mds rm': 'one that has ended is forgotten by itself',
  'mds rmfailed': "use 'sepiola mds repaired RANK', or 'sepiola fs fail' and 'fs rm'",
  'mds compat': released,
  'mds set': "use 'sepiola fs set FS VAR VALUE'",
  'fs compat': released,
  'fs feature': released,
  'fs required_client_features': released,
  'fs clone': subvolumes,
  'fs subvolume': subvolumes,
  'fs subvolumegroup': subvolumes,
  'fs snap-schedule': "cron and 'sepiola fs snap create PATH NAME'",
  'fs mirror': noMirrors,
  'fs snapshot': noMirrors,
  'fs perf': "'sepiola fs status' shows the clients, 'sepiola tell mds.ID session ls' what each has",
  'fs reset': "'sepiola mds repaired RANK' lets a damaged rank start again",
  'fs set-default': 'commands and clients take the first file system unless they name one: --fs NAME',
  'fs set_default': 'commands and clients take the first file system unless they name one: --fs NAME',
  'fs lsflags': "use 'sepiola fs get FS'",
  'fs volume info': "use 'sepiola fs status FS'",
}
