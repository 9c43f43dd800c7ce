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
}

export const cardOf = (id: LessonId): LessonCard => ({ id, ...cards[id] })
export const lessonCatalogue: readonly LessonCard[] = lessonIds.map(cardOf)
