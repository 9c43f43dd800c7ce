// Texts of the redundancy editor (N, W and R).
import { texts } from '../../kit/mod.ts'

export const text = texts(
  {
    title: 'Redundancy: N, W and R',
    why: (pool: string) =>
      `RADOS does not use quorum reads or writes. A write waits for every OSD in the acting set, so a read needs only the primary. Adjust the settings of pool ${pool} to preview the trade-offs.`,
    size: 'The number of replicas of each object.',
    fixedSize: (k: number, m: number) => `${k} data shards and ${m} coding shards. These cannot be changed after the pool is created.`,
    minSize: 'Every OSD in the acting set acknowledges a write. With fewer OSDs than this, the PG blocks reads and writes.',
    readOne: 'The primary serves reads alone. Its lease guarantees that no other OSD has taken over.',
    readShards: 'The primary reads the shards that contain the data, or decodes the data from any k shards.',
    table: 'Effect of lost replicas',
    lost: 'Replicas lost',
    reads: 'Reads',
    writes: 'Writes',
    data: 'Acknowledged data',
    now: 'now',
    wait: 'blocked',
    readFrom: (count: number) => `from ${count}`,
    writtenTo: (count: number) => `to ${count}`,
    safe: (spare: number) => `safe, tolerates ${spare} more`,
    atRisk: 'intact, without redundancy',
    gone: 'lost, unless OSDs return',
    space: (factor: string, stored: string, used: string) =>
      `Raw space: ${factor} × the data. The ${stored} stored in this pool would use ${used}.`,
    neverActive: (places: number) =>
      `The pool’s CRUSH rule finds only ${places} of the OSDs that min_size requires. Reads and writes block until more OSDs are available.`,
    fewPlaces: (places: number) =>
      `The pool’s CRUSH rule can place only ${places} of the replicas, so its PGs cannot become clean. The table starts from ${places}.`,
    noSpare:
      'With this min_size, a write can be acknowledged without any redundancy. If one more disk then fails, the write is lost, even if the other OSDs return.',
    noSlack: 'When min_size equals size, restarting a single OSD blocks all of its PGs.',
    preview: (size: number, minSize: number) => `Preview. The pool currently has size ${size} and min_size ${minSize}`,
    reset: 'Reset',
    apply: 'Apply',
    fewer: (size: number) =>
      `The number of replicas of every object in the pool will be reduced to ${size}. The other replicas will be deleted.`,
  },
  {
    title: '冗余：N、W 与 R',
    why: (pool) =>
      `RADOS 的读写不采用多数派机制：写入要等 acting 集合中的所有 OSD 确认，因此读取只需访问主 OSD。调整存储池 ${pool} 的参数，可以预览各种取舍。`,
    size: '每个对象的副本数。',
    fixedSize: (k, m) => `${k} 个数据分片加 ${m} 个校验分片，建池后不可更改。`,
    minSize: '写入须由 acting 集合中的每个 OSD 确认。OSD 少于此数时，PG 的读写都会阻塞。',
    readOne: '读取只由主 OSD 应答，租约保证没有别的 OSD 已经接管。',
    readShards: '主 OSD 收集所需字节所在的分片，或用任意 k 个分片解码。',
    table: '丢失副本的影响',
    lost: '丢失的副本数',
    reads: '读取',
    writes: '写入',
    data: '已确认的数据',
    now: '当前',
    wait: '阻塞',
    readFrom: (count) => `读 ${count} 份`,
    writtenTo: (count) => `写 ${count} 份`,
    safe: (spare) => `完好，还可再丢 ${spare} 份`,
    atRisk: '完好，但已无冗余',
    gone: '丢失，除非 OSD 恢复',
    space: (factor, stored, used) => `空间：数据量的 ${factor} 倍。池中 ${stored} 数据占用 ${used}。`,
    neverActive: (places) => `该池的规则只能找到 ${places} 个位置，少于 min_size：位置增加之前，读写都会等待。`,
    fewPlaces: (places) => `该池的规则只能找到 ${places} 个位置。PG 无法达到 clean 状态，表格按 ${places} 份计算。`,
    noSpare: '在此 min_size 下，写入可能在毫无冗余时得到确认。此时再坏一块盘，即使其他盘恢复，这次写入也会丢失。',
    noSlack: 'min_size 等于 size 时，任何一个 OSD 重启都会使其上所有 PG 暂停。',
    preview: (size, minSize) => `预览。当前为 size ${size}、min_size ${minSize}`,
    reset: '还原',
    apply: '应用',
    fewer: (size) => `池中每个对象将只保留 ${size} 个副本，其余都会删除。`,
  },
)
