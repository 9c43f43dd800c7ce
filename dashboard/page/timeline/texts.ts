// Texts of the timeline view.
import { texts } from '../kit/mod.ts'

export const text = texts(
  {
    events: 'Events',
    kind: 'Event type',
    explanation:
      'An epoch is a version of the OSD map, which clients and daemons use to locate data. Every change to the map creates a new epoch.',
    earlier: 'Show earlier events',
    clusterNow: 'Current state',
    clusterThen: 'State at the selected time',
  },
  {
    events: '事件',
    kind: '事件类型',
    explanation: '客户端和守护进程依据 OSD 图定位数据。OSD 图每变更一次，就产生一个新版本（epoch）。',
    earlier: '显示更早的事件',
    clusterNow: '当前的集群',
    clusterThen: '当时的集群',
  },
)
