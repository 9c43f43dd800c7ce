// The description of each message type, and whether it is routine (also sent by an idle cluster).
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
    'The primary replies to a client. A write is now on disk on every OSD in the acting set.',
    '主 OSD 应答客户端。若是写入，此时 acting 集合中的每个 OSD 都已落盘。',
  ),
  ...each(['PgList', 'PgListReply'], notable('client', 'A client lists the objects of a PG.', '客户端列出一个 PG 中的对象。')),
  WatchNotify: notable(
    'client',
    'An OSD passes a notification to a client that watches an object.',
    'OSD 把通知转给正在监听该对象的客户端。',
  ),
  ...each(
    ['CopyQuery', 'CopyReply'],
    notable('client', "A client inspects one OSD's replica of an object.", '客户端查看某个 OSD 上的对象副本。'),
  ),
  OsdLoans: notable(
    'client',
    'A gateway renews or returns the blocks that a local OSD has lent to it.',
    '网关续借或归还本机 OSD 借给它的数据块。',
  ),
  ...each(
    ['OsdCommand', 'OsdCommandReply', 'MdsCommand', 'MdsCommandReply'],
    notable('client', 'A command to one daemon, or its reply.', '发给单个守护进程的命令，或其应答。'),
  ),
  ...each(
    ['MonCommand', 'MonCommandReply'],
    notable(
      'client',
      'A command to the monitors, or its reply. The reply to a change is sent after the commit.',
      '发给监视器的命令，或其应答。变更提交之后才会应答。',
    ),
  ),
  MonSubscribe: routine('map', 'Subscribes to map updates from a monitor.', '向监视器订阅更新的集群图。'),
  OsdMaps: notable(
    'map',
    'New epochs of the OSDMap, which lists the pools and the OSDs that are up and in.',
    'OSDMap 的新版本：哪些 OSD 处于 up 和 in，有哪些存储池。',
  ),
  ...each(
    ['MonMaps', 'ConfigUpdate'],
    routine('map', 'A monitor sends the monitor addresses or the current configuration.', '监视器告知各监视器的地址或当前配置。'),
  ),
  FsMaps: notable('map', 'A monitor reports which metadata server is active.', '监视器告知哪个元数据服务器处于活动状态。'),
  ...each(
    ['MonGetVersion', 'MonGetVersionReply'],
    routine(
      'map',
      'Queries the latest map epoch. The reply also shows that the monitor is still responding.',
      '查询最新的版本号，同时确认监视器仍有响应。',
    ),
  ),
  ...each(
    ['AuthGetTickets', 'AuthTickets'],
    routine(
      'other',
      'Monitors issue tickets, which other daemons use to authenticate the caller.',
      '监视器签发票据，其他守护进程凭它确认对方身份。',
    ),
  ),
  OsdMapOffer: notable('map', 'An OSD sends a recovered monitor the maps that it lacks.', 'OSD 把恢复后的监视器缺少的映射发给它。'),
  OsdBoot: notable('map', 'An OSD asks to be marked up.', 'OSD 请求被标记为 up。'),
  ...each(
    ['OsdBeacon', 'MdsBeacon', 'MdsBeaconReply', 'ServiceBeacon'],
    routine('heartbeat', 'A periodic beacon that shows the monitors that a daemon is alive.', '守护进程定期向监视器表明自己还活着。'),
  ),
  ...each(
    ['OsdFailure', 'MdsFailure', 'ClientPath', 'ClientWait'],
    notable(
      'map',
      'Reports a daemon that does not respond or refuses connections, or withdraws such a report.',
      '报告某个守护进程无响应或拒绝连接，或撤回报告。',
    ),
  ),
  OsdAlive: notable(
    'peering',
    'Before accepting writes, a primary asks the monitors to record in the map that it is alive (up_thru).',
    '主 OSD 在接受写入前，请求在集群图中记下自己此时存活（up_thru）。',
  ),
  OsdPgTemp: notable(
    'peering',
    'A primary sets or clears a temporary acting set (pg_temp) of OSDs that have the data.',
    '主 OSD 设置或取消由持有数据的 OSD 组成的临时 acting 集合（pg_temp）。',
  ),
  OsdMarkMeDown: notable('map', 'An OSD that is shutting down cleanly asks to be marked down.', '正常停止的 OSD 请求被标记为 down。'),
  ...each(
    ['PgStats', 'PgStatsAck'],
    routine(
      'other',
      'PG statistics, from which the monitors compute the health of the cluster.',
      'PG 的统计信息，监视器据此判断集群健康状况。',
    ),
  ),
  ...each(['ClusterLog', 'ClusterLogAck'], routine('other', 'Entries for the cluster log.', '写入集群日志的条目。')),
  OsdPgReadyToMerge: notable('map', 'A primary reports whether its PG is ready to merge.', '主 OSD 告知其 PG 是否已就绪，可以合并。'),
  ...each(
    ['OsdScrub', 'ScrubReserve', 'ScrubMapRequest', 'ScrubMap'],
    notable('recovery', 'Part of a scrub, which compares the replicas of a PG.', '洗刷（scrub）的一步：比对 PG 的各个副本。'),
  ),
  MonPaxos: notable('paxos', 'A lagging monitor receives the Paxos values that it missed.', '落后的监视器补齐它错过的值。'),
  ...each(
    ['MonForward', 'MonRoute'],
    notable('map', 'A monitor forwards a message, because only the leader can change maps.', '监视器转发消息：只有领导者能修改集群图。'),
  ),
  MonForwardReply: routine('map', 'The leader has processed a forwarded message.', '领导者已处理完转发来的消息。'),
  MonMemory: routine('other', 'Statistics for a monitor that has joined the quorum.', '把统计信息交给刚加入仲裁的监视器。'),
  MonJoin: notable('other', 'A new monitor asks to be added.', '新的监视器请求加入。'),
  MonRefusal: notable(
    'other',
    'A monitor is notified that it cannot be added now, or that it has been removed.',
    '监视器得知自己暂不能加入，或已被移除。',
  ),
  OsdPing: routine('heartbeat', 'OSDs exchange heartbeats and report peers that stop responding.', 'OSD 互发心跳，并报告停止响应的 OSD。'),
  PgQuery: notable('peering', 'A primary requests the PG info or the log of another replica.', '主 OSD 询问另一副本的进度，或索取其日志。'),
  PgNotify: notable('peering', 'A replica reports the last entry of its log to the primary.', '副本告诉主 OSD 自己的日志到了哪里。'),
  PgLogMsg: notable(
    'peering',
    'A PG log. With "activate", it is the authoritative log that all replicas must adopt.',
    'PG 日志。带有 activate 时，它是所有副本都必须采用的权威日志。',
  ),
  PgInfoMsg: notable(
    'peering',
    "A replica confirms its activation, or the primary shares the PG's progress.",
    '副本确认已激活，或主 OSD 通报 PG 的进度。',
  ),
  PgRemove: notable(
    'recovery',
    'The PG is clean, so a replica outside the acting set can be deleted.',
    'PG 已处于 clean 状态，acting 集合之外的副本可以删除。',
  ),
  ...each(
    ['PgLease', 'PgLeaseAck'],
    routine(
      'heartbeat',
      "Replicas renew the primary's read lease. Without the lease, the primary serves no reads.",
      '副本为主 OSD 的读租约续期。没有租约，主 OSD 不能处理读请求。',
    ),
  ),
  RepOp: notable('replication', 'The primary sends a write and its log entry to a replica.', '主 OSD 把写入及其日志条目发给一个副本。'),
  RepOpReply: notable('replication', 'A replica has committed the write to disk.', '副本已将这次写入落盘。'),
  PgPull: notable('recovery', 'The primary requests an object that it is missing.', '主 OSD 索取自己缺少的对象。'),
  PgPush: notable('recovery', 'Sends an object, or part of one, to a replica that is missing it.', '把对象或其一部分发给缺少它的副本。'),
  PgPushReply: notable('recovery', 'The pushed data has been stored.', '推送的数据已保存。'),
  ...each(
    ['PgScan', 'PgScanReply'],
    notable('recovery', 'Lists the objects that a backfill target already has.', '回填时查明目标已有哪些对象。'),
  ),
  PgBackfillProgress: notable(
    'recovery',
    'Advances the position up to which a backfill target is complete.',
    '推进回填游标：目标在游标之前的数据已完整。',
  ),
  BackfillReserve: notable(
    'recovery',
    'Reserves a recovery or backfill slot, so that no OSD is overloaded.',
    '预留恢复或回填的名额，以免 OSD 过载。',
  ),
  ...each(
    ['EcRead', 'EcReadReply'],
    notable('replication', 'The primary reads a shard of an erasure-coded object.', '主 OSD 读取纠删码对象的一个分片。'),
  ),
  EcRollForward: notable(
    'replication',
    'All shards have these writes, so they will not be rolled back.',
    '所有分片都已有这些写入，不会再回滚。',
  ),
  ...each(
    ['CopyGet', 'CopyGetReply'],
    notable(
      'replication',
      'A primary reads an object from another primary in order to copy it.',
      '一个主 OSD 从另一个主 OSD 读取对象以便复制。',
    ),
  ),
  ...each(
    ['ClientSession', 'ClientReconnect'],
    notable('client', 'A file system client opens, renews or closes its session.', '文件系统客户端建立、续期或结束会话。'),
  ),
  ...each(
    ['ClientRequest', 'ClientReply'],
    notable('client', 'A metadata operation on a path or an inode, or its reply.', '在元数据服务器上对文件名或 inode 的操作。'),
  ),
  ...each(
    ['ClientCaps', 'ClientCapRelease'],
    notable(
      'client',
      'Grants or revokes capabilities (caps), which allow a client to cache a file.',
      '授予或收回权能（caps），客户端凭它缓存文件。',
    ),
  ),
  ...each(
    ['ClientSnap', 'ClientSnapAck', 'ClientQuota'],
    notable('client', 'The metadata server notifies a client of snapshots or quotas.', '元数据服务器向客户端通报快照或配额。'),
  ),
}

export const paxosMeanings: Readonly<Partial<Record<PaxosMessage['op'], Meaning>>> = {
  ...each(
    ['probe', 'probe-reply'],
    notable('paxos', 'A monitor discovers the other monitors and their latest Paxos versions.', '监视器探测还有谁在线，以及各自的进度。'),
  ),
  propose: notable('paxos', 'A monitor calls an election and proposes itself as the leader.', '监视器发起选举，并提名自己为领导者。'),
  ack: notable('paxos', 'A vote. Each monitor votes once in each election.', '一张选票。每次选举中每个监视器只有一票。'),
  victory: notable('paxos', 'The winner of the election announces the quorum.', '胜出者宣布仲裁成员。'),
  ...each(
    ['collect', 'last'],
    notable('paxos', 'A new leader collects the values that the other monitors have accepted.', '新领导者了解其他成员此前接受过的值。'),
  ),
  begin: notable('paxos', 'The leader proposes the next value.', '领导者提议下一个值。'),
  accept: notable('paxos', 'A monitor has written the proposed value to disk.', '监视器已将提议的值落盘。'),
  commit: notable('paxos', 'The whole quorum has accepted the value, so it is committed.', '全部仲裁成员都已接受，该值已提交。'),
  ...each(
    ['lease', 'lease-ack'],
    routine('heartbeat', 'The leader renews the lease that allows the monitors to serve reads.', '领导者续租，监视器凭租约应答读请求。'),
  ),
  ...each(['ping', 'pong'], routine('heartbeat', 'Two monitors test the link between them.', '两个监视器测试彼此之间的链路。')),
}

export const ofConnection = routine('other', 'Opens, authenticates, keeps alive or closes a connection.', '连接的建立、认证、保持或结束。')
export const ofBackoff = notable(
  'client',
  'An OSD asks a client to suspend or resume its operations on a PG.',
  'OSD 让客户端暂缓或继续对某个 PG 的操作。',
)
export const ofUnreadable = notable(
  'other',
  "Bytes that are encrypted (Ceph's secure mode) or deliberately corrupted.",
  '已加密（Ceph 的 secure 模式）或被故意损坏的字节。',
)
