// Texts of the disks view.
import { texts } from '../kit/mod.ts'

export const text = texts(
  {
    title: 'All disks',
    none: 'The cluster has no OSDs.',
    machine: 'Machine',
    path: 'Path',
    inDirectory: 'data directory',
    state: 'State',
    use: 'Use',
    used: 'Used',
    capacity: 'Capacity',
    weight: 'CRUSH weight',
    isDown: (osd: string, machine: string) => `${osd} on ${machine} is down`,
    start: 'If its disk works, mount the disk and run this command on that machine:',
    replace: 'If the disk has failed, mount a new disk and run this command there. It refuses if data would be lost.',
  },
  {
    title: '所有磁盘',
    none: '集群中没有 OSD。',
    machine: '机器',
    path: '路径',
    inDirectory: '数据目录',
    state: '状态',
    use: '使用率',
    used: '已用',
    capacity: '容量',
    weight: 'CRUSH 权重',
    isDown: (osd: string, machine: string) => `${machine} 上的 ${osd} 已停止`,
    start: '如果磁盘正常，请挂载磁盘，并在该机器上运行：',
    replace: '如果磁盘已损坏，请挂载新磁盘，并在该机器上运行以下命令。若会丢失数据，命令将拒绝执行。',
  },
)
