// Texts of the latency section.
import { texts } from '../../kit/mod.ts'

export const text = texts(
  {
    title: 'Latency',
    why: 'The client communicates only with the primary, which serves reads itself. It sends a write to all other replicas in parallel, and replies when the slowest has committed it to disk.',
    shardsWhy:
      'The client communicates only with the primary. For a read, the primary fetches shards. For a write, it computes the shards, sends one to each OSD, and replies when the slowest has committed it to disk.',
    take: { read: 'Time a read', write: 'Time a write' },
    took: { read: (time: string) => `The read took ${time}.`, write: (time: string) => `The write took ${time}.` },
    probe: (size: string, namespace: string) =>
      `Your data is never modified. A timed write stores ${size} in a probe object in the same PG (namespace ${namespace}), which is then deleted.`,
    removed: (oid: string) => `${oid} has been deleted.`,
    notRemoved: (oid: string) => `The deletion of ${oid} has not been confirmed yet.`,
    found: 'Data read:',
    noData: 'No data is stored at this offset.',
    old: 'The map has changed since this measurement.',
    unanswered: (pg: string) =>
      `The request to PG ${pg} timed out. A normal client would get no error: it would wait until the PG is available again.`,
    client: 'Client',
    stages: {
      request: 'request',
      queue: 'queued',
      read: 'read',
      prepare: 'prepare',
      forward: 'replicate',
      commit: 'commit',
      ack: 'acknowledge',
      reply: 'reply',
    },
    clocks: 'Each daemon measures with its own clock. The remaining round-trip time is split equally between the two directions.',
    noStages: 'The OSDs did not report any stage timings.',
  },
  {
    title: '耗时',
    why: '客户端只与主 OSD 通信。读取到此为止；写入会同时发往其余所有副本，最慢的一个持久化之后才应答。',
    shardsWhy: '客户端只与主 OSD 通信。读取时由它收集分片；写入时由它算出分片并分发给各 OSD，最慢的一个持久化之后才应答。',
    take: { read: '测一次读取', write: '测一次写入' },
    took: { read: (time) => `读取耗时 ${time}。`, write: (time) => `写入耗时 ${time}。` },
    probe: (size, namespace) => `你的数据绝不会被改写。测写入时，只向同一 PG 中的探测对象（命名空间 ${namespace}）写入 ${size}，随后删除。`,
    removed: (oid) => `${oid} 已删除。`,
    notRemoved: (oid) => `${oid} 的删除尚未得到确认。`,
    found: '读到',
    noData: '此处没有存储数据。',
    old: '此后集群图已有变化。',
    unanswered: (pg) => `PG ${pg} 未能及时应答。客户端此时不会报错，而是一直等到 PG 恢复服务。`,
    client: '客户端',
    stages: {
      request: '发往主 OSD',
      queue: '排队',
      read: '读取',
      prepare: '准备并定序',
      forward: '主 OSD 转发',
      commit: '持久化',
      ack: '确认',
      reply: '应答',
    },
    clocks: '各守护进程用自己的时钟计时；一次往返中剩余的时间按去程、回程各半显示。',
    noStages: 'OSD 没有报告各阶段的耗时。',
  },
)
