// Texts of the CRUSH map.
import { texts } from '../kit/mod.ts'

export const text = texts(
  {
    intro:
      'CRUSH descends this tree to choose the OSDs of each PG. Click a bucket to zoom in, or an OSD to see its details and inject faults. Bars show disk usage, and arrows show recovery traffic.',
    path: 'Location in the CRUSH tree',
    cluster: 'Cluster',
    elsewhere: 'The rest of the cluster',
    noOsds: 'There are no OSDs here.',
    noSuchOsd: 'This OSD does not exist at the selected time.',
    noSuchBucket: (name: string) => `The CRUSH bucket “${name}” does not exist at the selected time. The whole map is shown instead.`,
    well: (well: number, all: number) => `${well} of ${all} OSDs are healthy`,
    used: (used: string, total: string) => `${used} of ${total}`,
    noSpace: 'no usage reported',
    pgCount: (count: string) => `${count} ${count === '1' ? 'PG' : 'PGs'}`,
    inMap: 'Status',
    place: 'Location',
    deviceClass: 'Device class',
    weight: 'Weight × reweight',
    space: 'Usage',
    primaryOf: 'Primary for',
    itsPgs: 'Show PGs',
    itsCharts: 'Show charts',
  },
  {
    intro:
      'CRUSH 沿这棵树向下为每个 PG 选择 OSD。点击某一部分可进入，点击 OSD 可查看详情或注入故障。色条表示磁盘用量，箭头表示恢复的流向。',
    path: '在 CRUSH 树中的位置',
    cluster: '集群',
    elsewhere: '集群的其余部分',
    noOsds: '此处暂无 OSD。',
    noSuchOsd: '所选时间不存在这个 OSD。',
    noSuchBucket: (name) => `所选时间的 CRUSH 中没有“${name}”，以下是完整的图。`,
    well: (well, all) => `${all} 个 OSD 中有 ${well} 个正常`,
    used: (used, total) => `${used} / ${total}`,
    noSpace: '未报告容量',
    pgCount: (count) => `${count} 个 PG`,
    inMap: '状态',
    place: '位置',
    deviceClass: '设备类型',
    weight: '权重 × 调整系数',
    space: '容量',
    primaryOf: '担任主 OSD',
    itsPgs: '查看 PG',
    itsCharts: '查看图表',
  },
)
