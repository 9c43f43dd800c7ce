// The words of the charts.
import { texts } from '../kit/mod.ts'

export const text = texts(
  {
    charts: { operations: 'Operations per second', bytes: 'Bytes per second', latency: 'Latency', space: 'Space' },
    notes: {
      operations: 'Of clients, on RADOS objects',
      bytes: 'Of clients and of recovery',
      latency: 'Mean time at the primary',
      space: 'With all copies',
    },
    curves: { write: 'Write', read: 'Read', recovery: 'Recovery', used: 'Used' },
    summary: (from: string, to: string, peaks: string) => `Chart from ${from} to ${to}. Highest values: ${peaks}`,
    subject: 'Show',
    cluster: 'The whole cluster',
    pools: 'Pools',
    osds: 'OSDs',
    span: 'Span of time',
    minutes: (count: number) => `${count} min`,
    noSubject: 'There is no such pool or OSD at this moment.',
    noSamples: 'The charts do not reach back to this moment.',
    explanation: 'An OSD counts the work of the placement groups whose primary it is. Upright lines mark where a fault began or ended.',
  },
  {
    charts: { operations: '每秒操作数', bytes: '每秒字节数', latency: '延迟', space: '空间' },
    notes: { operations: '客户端对 RADOS 对象的操作', bytes: '客户端与恢复的流量', latency: '在主 OSD 上的平均耗时', space: '含全部副本' },
    curves: { write: '写', read: '读', recovery: '恢复', used: '已用' },
    summary: (from, to, peaks) => `${from} 至 ${to} 的图表。最高值：${peaks}`,
    subject: '显示',
    cluster: '整个集群',
    pools: '存储池',
    osds: 'OSD',
    span: '时间范围',
    minutes: (count) => `${count} 分钟`,
    noSubject: '此刻没有这个存储池或 OSD。',
    noSamples: '图表没有这一时刻的数据。',
    explanation: '每个 OSD 只统计以它为主 OSD 的归置组。竖线表示故障开始或结束的时刻。',
  },
)
