// The lesson of the quorum: a minority decides nothing, and any two majorities have a member in common.
import { defaultShape } from '../../../src/lab-contract/types.ts'
import { ADMIN } from '../machine/runs/sandbox.ts'
import { ALICE, expected, type Lesson } from './tutor.ts'

export const quorum: Lesson = {
  setup: defaultShape,
  challenge: {
    en: 'Go back to where there is no quorum, kill an OSD that holds "note", and write to it. Why does the write wait now? Then make a cluster with four monitors, and cut it in halves.',
    zh: '回到没有法定人数的那一节，终止一个存有 note 的 OSD，再写入 note。这次为什么要等？然后建一个有四个监视器的集群，把它对半切开试试。',
  },
  async teach(t) {
    const { id: pg, acting } = t.pg((await t.write('note', 'first')).pg)
    const { name: spare } = expected(t.scene.nodes.find(({ kind, name }) => kind === 'osd' && !acting.includes(name)))
    const alone = expected(t.scene.leader)
    const all = expected(t.node(alone).mon).quorum
    const [heir, witness] = [expected(all[1]), expected(all[2])]
    t.chapter(all, {
      en: [
        'Why not whoever is left?',
        `A monitor that hears nothing cannot know whether the others are dead or cut off. If each side went on alone, there would be two maps, and two primaries for one PG. So only more than half of all monitors may decide: a quorum. We will cut off the leader, ${alone}, with the administrator.`,
      ],
      zh: [
        '为什么不能谁活着谁说了算？',
        `监视器听不到回音时，无法知道别人是宕机了还是被隔开了。如果两边各行其是，就会有两份集群图，同一个 PG 会有两个主 OSD。所以只有超过半数的监视器才能做决定，这就是法定人数。我们把领导者 ${alone} 连同管理员一起隔开。`,
      ],
    })

    const cutMs = await t.isolate([alone, ADMIN])
    await t.until(() => t.node(alone).state !== 'leader')
    const command = await t.begin({ kind: 'out', daemon: spare })
    t.chapter([alone, ADMIN], {
      en: [
        'One of three decides nothing',
        `After ${t.since(cutMs)} without an answer, ${alone} has stepped down. It is healthy and has the whole map, but only one vote. The administrator asks to mark ${spare} out. Watch that command: it will wait.`,
      ],
      zh: [
        '三分之一无权决定',
        `${t.since(cutMs)} 没有收到回应，${alone} 主动卸任。它运行正常，也有完整的集群图，但只有一票。管理员要求把 ${spare} 标记为 out。留意这条命令：它会一直等下去。`,
      ],
    })

    await t.until(() => t.scene.leader === heir)
    await t.act({ kind: 'kill', daemon: spare })
    await t.until(() => !t.node(spare).osd?.up && acting.every((osd) => t.node(osd).epoch === t.scene.epoch))
    await t.wait(500)
    const { epoch } = t.scene
    t.chapter([heir, witness, spare], {
      en: [
        'Two of three go on',
        `On the other side ${heir} and ${witness} are a majority, and ${heir} leads. We have killed ${spare} to give them something to decide, and they have marked it down. They are at map ${epoch}, ${alone} at ${t.node(alone).epoch}. It is behind, but it has no other history.`,
      ],
      zh: [
        '三分之二照常运转',
        `另一边，${heir} 和 ${witness} 构成多数，由 ${heir} 领导。为了让它们有事可决，我们终止了 ${spare}，它们随即将其标记为 down。它们的集群图已到第 ${epoch} 版，${alone} 还停在第 ${t.node(alone).epoch} 版：只是落后，并没有分叉。`,
      ],
    })

    await t.act({ kind: 'kill', daemon: heir })
    await t.wait(1000)
    t.chapter([alone, witness], {
      en: [
        'No majority anywhere',
        `Now ${heir} dies too. Two monitors live, but neither reaches the other, so nobody leads and the map is frozen. Three monitors bear the loss of one. Four would do no better, since they need three votes. It takes five to bear two.`,
      ],
      zh: [
        '哪边都不是多数',
        `现在 ${heir} 也宕机了。还有两个监视器活着，却互不相通，于是没有领导者，集群图被冻结。三个监视器能容忍失去一个；四个需要三票，并不更强；要容忍失去两个，得有五个。`,
      ],
    })

    const { startMs } = await t.write('note', 'second')
    t.chapter([ALICE, ...acting, pg], {
      en: [
        'Data still flows',
        `Yet Alice writes, in ${t.since(startMs)}. She has a map, the members of ${pg} are well, and writes pass no monitor. What the cluster has lost is the power to react: if one of these OSDs failed now, nobody could mark it down.`,
      ],
      zh: [
        '数据仍在流动',
        `然而 Alice 照样写入，只用了 ${t.since(startMs)}。她有集群图，${pg} 的成员都正常，而写入本来就不经过监视器。集群失去的是应变能力：此时若这些 OSD 中再坏一个，就没有人能把它标记为 down。`,
      ],
    })

    await t.act({ kind: 'heal' })
    await t.until(() => t.scene.leader === alone && (t.node(alone).epoch ?? 0) >= epoch)
    t.chapter([alone, witness], {
      en: [
        'Any two majorities overlap',
        `The network heals, and ${alone} and ${witness} form a quorum. ${heir}, who made map ${epoch}, is dead, and ${alone} never saw it made. Yet ${alone} has it now, from ${witness}, who is in both quorums. Two majorities always share a member, so no decision is ever forgotten.`,
      ],
      zh: [
        '任意两个多数必有交集',
        `网络恢复，${alone} 和 ${witness} 组成法定人数。制定第 ${epoch} 版集群图的 ${heir} 已宕机，${alone} 当时也不在场，可它现在拿到了这份图，因为 ${witness} 前后两次都是成员。两个多数总有共同的成员，所以任何决定都不会被遗忘。`,
      ],
    })

    await t.untilDone(command)
    t.chapter([ADMIN, spare], {
      en: [
        'One history',
        `After ${t.since(command.startMs)} the administrator has an answer: ${spare} is out. The command has taken its place behind all that the other side decided, and nothing had to be merged or undone. The wait was the price of that.`,
      ],
      zh: [
        '只有一部历史',
        `等了 ${t.since(command.startMs)}，管理员终于得到答复：${spare} 已是 out。这条命令排在另一边做出的所有决定之后，没有任何东西需要合并或撤销。那段等待，就是为此付出的代价。`,
      ],
    })
  },
}
