// The lessons' titles, for a menu that has not loaded the simulator.
import { type LessonCard, type LessonId, lessonIds } from '../../../src/lab-contract/types.ts'

const cards: Readonly<Record<LessonId, Omit<LessonCard, 'id'>>> = {
  write: {
    title: { en: 'A write', zh: '一次写入' },
    question: { en: 'What happens between "write this" and "it is safe"?', zh: '从“写入”到“已安全保存”，中间发生了什么？' },
  },
  'lost-osd': {
    title: { en: 'A lost OSD', zh: '失去一个 OSD' },
    question: { en: 'Who notices, who takes over, and how does it catch up?', zh: '谁先发现，谁来接替，它回来后又如何追上？' },
  },
  'stale-primary': {
    title: { en: 'A stale primary and its lease', zh: '过时的主 OSD 与它的租约' },
    question: {
      en: 'Two OSDs both think that they lead. Why does nobody read old data?',
      zh: '两个 OSD 都自认为是主，为什么没人读到旧数据？',
    },
  },
  election: {
    title: { en: 'An election', zh: '一次选举' },
    question: { en: 'The leading monitor dies. How do the others agree on the next?', zh: '领导者宕机后，其余监视器如何选出下一任？' },
  },
  backfill: {
    title: { en: 'A backfill', zh: '一次回填' },
    question: { en: 'How does an empty disk get its share while clients go on?', zh: '客户端照常读写时，一块空盘如何得到它那份数据？' },
  },
  split: {
    title: { en: 'A split', zh: '一次分裂' },
    question: { en: 'How do two placement groups become four?', zh: '两个归置组如何变成四个？' },
  },
  quorum: {
    title: { en: 'Why a quorum', zh: '为什么需要法定人数' },
    question: { en: 'The network breaks in two. Which side may decide?', zh: '网络断成两半，哪一边有权做决定？' },
  },
}

export const cardOf = (id: LessonId): LessonCard => ({ id, ...cards[id] })
export const lessonCatalogue: readonly LessonCard[] = lessonIds.map(cardOf)
