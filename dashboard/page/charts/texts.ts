// Texts of the charts.
import { texts } from '../kit/mod.ts'

export const text = texts(
  {
    charts: { operations: 'Operations per second', bytes: 'Bytes per second', latency: 'Latency', space: 'Used capacity' },
    notes: {
      operations: 'Client operations on RADOS objects',
      bytes: 'Client and recovery traffic',
      latency: 'Mean latency at the primary OSD',
      space: 'Including all replicas',
    },
    curves: { write: 'Write', read: 'Read', recovery: 'Recovery', used: 'Used' },
    summary: (from: string, to: string, peaks: string) => `Chart from ${from} to ${to}. Peak values: ${peaks}`,
    subject: 'Show',
    cluster: 'Whole cluster',
    pools: 'Pools',
    osds: 'OSDs',
    span: 'Time range',
    minutes: (count: number) => `${count} min`,
    noSubject: 'This pool or OSD does not exist at the selected time.',
    noSamples: 'No chart data is available for the selected time.',
    explanation: 'An OSD’s charts cover the placement groups for which it is the primary. Vertical lines mark the start or end of a fault.',
  },
  {
    charts: { operations: '每秒操作数', bytes: '每秒字节数', latency: '延迟', space: '已用容量' },
    notes: { operations: '客户端对 RADOS 对象的操作', bytes: '客户端与恢复的流量', latency: '在主 OSD 上的平均耗时', space: '含全部副本' },
    curves: { write: '写', read: '读', recovery: '恢复', used: '已用' },
    summary: (from, to, peaks) => `${from} 至 ${to} 的图表。最高值：${peaks}`,
    subject: '显示',
    cluster: '整个集群',
    pools: '存储池',
    osds: 'OSD',
    span: '时间范围',
    minutes: (count) => `${count} 分钟`,
    noSubject: '所选时间不存在这个存储池或 OSD。',
    noSamples: '图表没有这一时刻的数据。',
    explanation: '每个 OSD 只统计以它为主 OSD 的归置组。竖线表示故障开始或结束的时刻。',
  },
)
