// The lessons' titles, for a menu that has not loaded the simulator.
import { type LessonCard, type LessonId, lessonIds } from '../../../src/lab-contract/types.ts'

const cards: Readonly<Record<LessonId, Omit<LessonCard, 'id'>>> = {
  write: {
    title: { en: 'A write', zh: '一次写入' },
    question: {
      en: 'What happens between sending a write and receiving its acknowledgement?',
      zh: '从发出写请求到收到确认，中间发生了什么？',
    },
  },
  'lost-osd': {
    title: { en: 'An OSD failure', zh: 'OSD 故障' },
    question: {
      en: 'How is the failure detected, which OSD takes over, and how does recovery work?',
      zh: '故障如何被发现？由哪个 OSD 接管？数据如何恢复？',
    },
  },
  'stale-primary': {
    title: { en: 'A stale primary and its lease', zh: '过时的主 OSD 与它的租约' },
    question: {
      en: 'Two OSDs both believe that they are the primary. What prevents stale reads?',
      zh: '两个 OSD 都认为自己是主 OSD，如何避免读到过期数据？',
    },
  },
  election: {
    title: { en: 'A monitor election', zh: '监视器选举' },
    question: {
      en: 'The leader fails. How do the other monitors elect a new one?',
      zh: '领导者发生故障后，其余监视器如何选出新的领导者？',
    },
  },
  backfill: {
    title: { en: 'A backfill', zh: '一次回填' },
    question: { en: 'How is a new OSD filled while client I/O continues?', zh: '如何在不中断客户端读写的情况下填充新的 OSD？' },
  },
  split: {
    title: { en: 'A PG split', zh: 'PG 分裂' },
    question: { en: 'How do two placement groups become four?', zh: '两个归置组如何变成四个？' },
  },
  quorum: {
    title: { en: 'Why monitors need a quorum', zh: '监视器为什么需要仲裁' },
    question: { en: 'The network splits in two. Which side can still update the map?', zh: '网络分成两部分后，哪一侧还能更新集群图？' },
  },
  's3-key': {
    title: { en: 'An S3 key', zh: 'S3 对象键' },
    question: { en: 'How does a gateway get from a bucket and a key to the data?', zh: '网关如何根据存储桶和对象键找到数据？' },
  },
  file: {
    title: { en: 'A file', zh: '一个文件' },
    question: {
      en: 'How does a path lead to the data, and what does the metadata server do?',
      zh: '如何从路径找到数据？元数据服务器起什么作用？',
    },
  },
  'image-block': {
    title: { en: 'A block of an image', zh: '映像中的一个块' },
    question: { en: 'How does an offset on a virtual disk lead to an OSD?', zh: '如何从虚拟磁盘上的偏移量找到 OSD？' },
  },
}

export const cardOf = (id: LessonId): LessonCard => ({ id, ...cards[id] })
export const lessonCatalogue: readonly LessonCard[] = lessonIds.map(cardOf)
