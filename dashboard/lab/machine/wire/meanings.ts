// The purpose of every type of message, and whether an idle cluster sends it too.
import type { MessageName } from '../../../../proto/mod.ts'
import type { LabTopic } from '../../../../src/lab-contract/types.ts'
import type { PaxosMessage } from '../../../../src/paxos/mod.ts'
import type { Meaning } from './types.ts'

const notable = (topic: LabTopic, en: string, zh: string): Meaning => ({ topic, isRoutine: false, about: { en, zh } })
const routine = (topic: LabTopic, en: string, zh: string): Meaning => ({ topic, isRoutine: true, about: { en, zh } })
const each = <Name extends string>(names: readonly Name[], meaning: Meaning) =>
  Object.fromEntries(names.map((name) => [name, meaning])) as Record<Name, Meaning>

export const meanings: Readonly<Record<MessageName, Meaning>> = {
  OsdOp: notable('client', "A client asks a PG's primary to read or change an object.", '客户端请求 PG 的主 OSD 读取或修改一个对象。'),
  OsdOpReply: notable(
    'client',
    'The primary answers. A write is on the disk of every member by now.',
    '主 OSD 作答。若是写入，此时每个成员都已落盘。',
  ),
  ...each(['PgList', 'PgListReply'], notable('client', 'A client lists the objects of a PG.', '客户端列出一个 PG 中的对象。')),
  WatchNotify: notable(
    'client',
    'An OSD passes a notification to a client that watches an object.',
    'OSD 把通知转给正在监听该对象的客户端。',
  ),
  ...each(
    ['CopyQuery', 'CopyReply'],
    notable('client', "A client looks at one OSD's copy of an object.", '客户端查看某个 OSD 上的对象副本。'),
  ),
  ...each(
    ['OsdCommand', 'OsdCommandReply', 'MdsCommand', 'MdsCommandReply'],
    notable('client', 'A command to one daemon, or its answer.', '发给单个守护进程的命令，或其应答。'),
  ),
  ...each(
    ['MonCommand', 'MonCommandReply'],
    notable(
      'client',
      'A command to the monitors, or its answer. A change is answered once it is committed.',
      '发给监视器的命令，或其应答。变更提交之后才会应答。',
    ),
  ),
  MonSubscribe: routine('map', 'Asks a monitor for newer maps.', '向监视器订阅更新的集群图。'),
  OsdMaps: notable(
    'map',
    'New epochs of the OSDMap: which OSDs are up and in, and which pools there are.',
    'OSDMap 的新版本：哪些 OSD 处于 up 和 in，有哪些存储池。',
  ),
  ...each(
    ['MonMaps', 'ConfigUpdate'],
    routine('map', 'A monitor tells where the monitors are, or which options are set.', '监视器告知各监视器的地址或当前配置。'),
  ),
  FsMaps: notable('map', 'A monitor tells which metadata server is active.', '监视器告知哪个元数据服务器处于活动状态。'),
  ...each(
    ['MonGetVersion', 'MonGetVersionReply'],
    routine('map', 'Which epoch is the newest? Also shows that the monitor still answers.', '查询最新的版本号，同时确认监视器仍有响应。'),
  ),
  ...each(
    ['AuthGetTickets', 'AuthTickets'],
    routine(
      'other',
      'Monitors give out tickets, by which other daemons know who is calling.',
      '监视器签发票据，其他守护进程凭它确认对方身份。',
    ),
  ),
  OsdBoot: notable('map', 'An OSD asks to be marked up.', 'OSD 请求被标记为 up。'),
  ...each(
    ['OsdBeacon', 'MdsBeacon', 'MdsBeaconReply', 'ServiceBeacon'],
    routine('heartbeat', "A daemon's regular sign of life to the monitors.", '守护进程定期向监视器表明自己还活着。'),
  ),
  ...each(
    ['OsdFailure', 'MdsFailure'],
    notable(
      'map',
      'Reports a daemon that is silent or refuses connections, or takes that back.',
      '报告某个守护进程无响应或拒绝连接，或撤回报告。',
    ),
  ),
  OsdAlive: notable(
    'peering',
    'A primary has the map record that it was alive (up_thru), before it takes writes.',
    '主 OSD 在接受写入前，请求在集群图中记下自己此时存活（up_thru）。',
  ),
  OsdPgTemp: notable(
    'peering',
    'A primary asks that OSDs with the data serve a PG for now, or no longer.',
    '主 OSD 请求暂由持有数据的 OSD 服务该 PG，或取消这一安排。',
  ),
  OsdMarkMeDown: notable('map', 'An OSD that stops in order asks to be marked down.', '正常停止的 OSD 请求被标记为 down。'),
  ...each(
    ['PgStats', 'PgStatsAck'],
    routine(
      'other',
      "Statistics of PGs, from which the monitors tell the cluster's health.",
      'PG 的统计信息，监视器据此判断集群健康状况。',
    ),
  ),
  ...each(['ClusterLog', 'ClusterLogAck'], routine('other', "Lines for the cluster's log.", '写入集群日志的条目。')),
  OsdPgReadyToMerge: notable('map', 'A primary says whether its PG stands still for a merge.', '主 OSD 告知其 PG 是否已就绪，可以合并。'),
  ...each(
    ['OsdScrub', 'ScrubReserve', 'ScrubMapRequest', 'ScrubMap'],
    notable('recovery', "Part of a scrub, in which a PG's copies are compared.", '清洗（scrub）的一步：比对 PG 的各个副本。'),
  ),
  MonPaxos: notable('paxos', 'A monitor that lags gets the values that it has missed.', '落后的监视器补齐它错过的值。'),
  ...each(
    ['MonForward', 'MonRoute'],
    notable('map', 'A monitor passes a message on: only the leader changes maps.', '监视器转发消息：只有领导者能修改集群图。'),
  ),
  MonForwardReply: routine('map', 'The leader has dealt with a message that was passed on to it.', '领导者已处理完转发来的消息。'),
  MonMemory: routine('other', 'Statistics for a monitor that has joined the quorum.', '把统计信息交给刚加入法定人数的监视器。'),
  MonJoin: notable('other', 'A new monitor asks to be added.', '新的监视器请求加入。'),
  MonRefusal: notable('other', 'A monitor hears that it is not added now, or has been removed.', '监视器得知自己暂不能加入，或已被移除。'),
  OsdPing: routine('heartbeat', 'OSDs ping each other, and report a peer that stays silent.', 'OSD 互发心跳，并报告长时间沉默的同伴。'),
  PgQuery: notable('peering', 'A primary asks how far another copy has come, or for its log.', '主 OSD 询问另一副本的进度，或索取其日志。'),
  PgNotify: notable('peering', 'A copy tells the primary how far its log reaches.', '副本告诉主 OSD 自己的日志到了哪里。'),
  PgLogMsg: notable(
    'peering',
    'A PG\'s log. With "activate" it is the history that all members are to share.',
    'PG 的日志。带 activate 时，它就是所有成员要共同采用的历史。',
  ),
  PgInfoMsg: notable(
    'peering',
    "A member confirms its activation, or the primary shares the PG's progress.",
    '成员确认已激活，或主 OSD 通报 PG 的进展。',
  ),
  PgRemove: notable(
    'recovery',
    'The PG is clean, so a copy outside its members may be deleted.',
    'PG 已经 clean，成员之外的副本可以删除。',
  ),
  ...each(
    ['PgLease', 'PgLeaseAck'],
    routine(
      'heartbeat',
      "Members renew their primary's lease, without which it answers no reads.",
      '成员为主 OSD 续租；没有租约，它不能应答读请求。',
    ),
  ),
  RepOp: notable(
    'replication',
    'The primary hands a write and its log entry to another member.',
    '主 OSD 把写入及其日志条目交给另一成员。',
  ),
  RepOpReply: notable('replication', 'A member has the write on its disk.', '成员已将这次写入落盘。'),
  PgPull: notable('recovery', 'The primary asks for an object that it lacks.', '主 OSD 索取自己缺少的对象。'),
  PgPush: notable('recovery', 'An object, or a piece of it, for a copy that lacks it.', '把对象或其一部分发给缺少它的副本。'),
  PgPushReply: notable('recovery', 'The pushed piece is stored.', '推送的数据已保存。'),
  ...each(
    ['PgScan', 'PgScanReply'],
    notable('recovery', 'A backfill finds out which objects its target has already.', '回填时查明目标已有哪些对象。'),
  ),
  PgBackfillProgress: notable(
    'recovery',
    "Moves the cursor up to which a backfill's target is complete.",
    '推进回填游标：目标在游标之前的数据已完整。',
  ),
  BackfillReserve: notable(
    'recovery',
    'PGs take turns at recovery, so that no OSD is overrun.',
    '各 PG 排队预约恢复名额，以免压垮某个 OSD。',
  ),
  ...each(
    ['EcRead', 'EcReadReply'],
    notable('replication', 'The primary reads a shard of an erasure-coded object.', '主 OSD 读取纠删码对象的一个分片。'),
  ),
  EcRollForward: notable('replication', 'All shards have these writes, so none will be undone.', '所有分片都已有这些写入，不会再回滚。'),
  ...each(
    ['CopyGet', 'CopyGetReply'],
    notable('replication', 'One primary reads an object of another, to copy it.', '一个主 OSD 从另一个主 OSD 读取对象以便复制。'),
  ),
  ...each(
    ['ClientSession', 'ClientReconnect'],
    notable('client', 'A client of the file system opens, renews or ends its session.', '文件系统客户端建立、续期或结束会话。'),
  ),
  ...each(
    ['ClientRequest', 'ClientReply'],
    notable('client', 'An operation on names or inodes at the metadata server.', '在元数据服务器上对文件名或 inode 的操作。'),
  ),
  ...each(
    ['ClientCaps', 'ClientCapRelease'],
    notable('client', 'Rights to cache a file are given or taken back.', '授予或收回缓存某个文件的权限。'),
  ),
  ...each(
    ['ClientSnap', 'ClientSnapAck', 'ClientQuota'],
    notable('client', 'The metadata server tells a client of snapshots or quotas.', '元数据服务器向客户端通报快照或配额。'),
  ),
}

export const paxosMeanings: Readonly<Partial<Record<PaxosMessage['op'], Meaning>>> = {
  ...each(
    ['probe', 'probe-reply'],
    notable('paxos', 'A monitor finds out who is there, and how far they have come.', '监视器探测还有谁在线，以及各自的进度。'),
  ),
  propose: notable('paxos', 'A monitor stands for election.', '监视器发起竞选。'),
  ack: notable('paxos', 'A vote. Each monitor has one in each election.', '一张选票。每次选举中每个监视器只有一票。'),
  victory: notable('paxos', 'The winner names the quorum.', '胜出者宣布法定人数的成员。'),
  ...each(
    ['collect', 'last'],
    notable('paxos', 'A new leader learns what the others have accepted before.', '新领导者了解其他成员此前接受过的值。'),
  ),
  begin: notable('paxos', 'The leader proposes the next value.', '领导者提议下一个值。'),
  accept: notable('paxos', 'A monitor has the proposed value on its disk.', '监视器已将提议的值落盘。'),
  commit: notable('paxos', 'The whole quorum has accepted: the value holds.', '法定人数的全部成员都已接受，该值生效。'),
  ...each(
    ['lease', 'lease-ack'],
    routine('heartbeat', 'The leader renews the lease under which monitors answer reads.', '领导者续租，监视器凭租约应答读请求。'),
  ),
}

export const ofConnection = routine('other', 'A connection is opened, proved, kept or ended.', '连接的建立、认证、保持或结束。')
export const ofBackoff = notable(
  'client',
  'An OSD has a client hold back its operations on a PG, or go on.',
  'OSD 让客户端暂缓或继续对某个 PG 的操作。',
)
export const ofUnreadable = notable(
  'other',
  "Bytes that are encrypted (Ceph's secure mode), or damaged on purpose.",
  '已加密（Ceph 的 secure 模式）或被故意损坏的字节。',
)
