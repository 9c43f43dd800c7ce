// Texts of the recovery card.
import { texts } from '../kit/mod.ts'

export const text = texts(
  {
    recovery: 'Recovery',
    idle: 'No recovery is in progress. Data moves when an OSD returns, is added or is marked out.',
    waits: 'Recovery is waiting. Replicas are restored when their OSD returns, or when it is marked out and another OSD can replace it.',
    left: {
      degraded: (count: string) => `Missing replicas: ${count}`,
      misplaced: (count: string) => `Misplaced replicas: ${count}`,
      unfound: (count: string) => `Unfound objects: ${count}`,
    },
    ends: {
      from: 'Source OSDs',
      to: 'Target OSDs',
    },
    sendsTo: (osds: string) => `sends to ${osds}`,
    rate: (objects: string, bytes: string) => `${objects} objects/s · ${bytes}/s`,
    strongest: (count: number) => `Only the ${count} largest flows are shown.`,
  },
  {
    recovery: '恢复',
    idle: '当前没有数据在复制。OSD 重新上线、新增或被标记为 out 时，数据就会流动。',
    waits: '此刻没有数据流动。等 OSD 重新上线，或被标记为 out 且有其他 OSD 可以接替时，才会补齐副本。',
    left: {
      degraded: (count) => `缺失副本：${count}`,
      misplaced: (count) => `错位副本：${count}`,
      unfound: (count) => `找不到的对象：${count}`,
    },
    ends: {
      from: '发送数据的 OSD',
      to: '接收数据的 OSD',
    },
    sendsTo: (osds) => `发送给 ${osds}`,
    rate: (objects, bytes) => `${objects} 对象/秒 · ${bytes}/秒`,
    strongest: (count) => `仅显示最大的 ${count} 条数据流。`,
  },
)
