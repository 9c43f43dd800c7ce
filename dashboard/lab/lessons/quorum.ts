// The quorum lesson: a minority cannot commit changes, and any two majorities share a monitor.
import { defaultShape } from '../../../src/lab-contract/types.ts'
import { ADMIN } from '../machine/runs/sandbox.ts'
import { ALICE, expected, type Lesson } from './tutor.ts'

export const quorum: Lesson = {
  setup: defaultShape,
  challenge: {
    en: 'Go back to the chapter without a quorum, kill an OSD that holds "note", and write to that object. Why does the write block now? Then start a cluster with four monitors and partition it into equal halves.',
    zh: '回到没有仲裁的那一节，终止一个存有 note 的 OSD，再写入该对象。这次写入为什么会阻塞？然后启动一个有四个监视器的集群，把它分成相等的两半。',
  },
  async teach(t) {
    const { id: pg, acting } = t.pg((await t.write('note', 'first')).pg)
    const { name: spare } = expected(t.scene.nodes.find(({ kind, name }) => kind === 'osd' && !acting.includes(name)))
    const alone = expected(t.scene.leader)
    const all = expected(t.node(alone).mon).quorum
    const [heir, witness] = [expected(all[1]), expected(all[2])]
    t.chapter(all, {
      en: [
        'Why a majority is required',
        `A monitor that gets no replies cannot know whether the others are down or unreachable. If both sides continued alone, there would be two maps, and one PG could have two primaries. So a change needs more than half of all monitors: a quorum. We now isolate the leader, ${alone}, together with the administrator.`,
      ],
      zh: [
        '为什么必须过半数',
        `监视器收不到应答时，无法判断其他监视器是宕机了还是网络不通。如果两侧各自继续运行，就会出现两份集群图，同一个 PG 可能有两个主 OSD。因此，变更必须得到过半数监视器的同意，它们称为仲裁（quorum）。现在把领导者 ${alone} 连同管理员一起隔离。`,
      ],
    })

    const cutMs = await t.isolate([alone, ADMIN])
    await t.until(() => t.node(alone).state !== 'leader')
    const command = await t.begin({ kind: 'out', daemon: spare })
    t.chapter([alone, ADMIN], {
      en: [
        'A minority cannot make changes',
        `After ${t.since(cutMs)} without a reply, ${alone} has stepped down. It is healthy and has the whole map, but it has only one vote. The administrator sends a command to mark ${spare} out. Watch this command: it will block.`,
      ],
      zh: [
        '少数派无法做出变更',
        `${t.since(cutMs)} 内没有收到应答，${alone} 不再担任领导者。它运行正常，也有完整的集群图，但只有一票。管理员发出命令，要把 ${spare} 标记为 out。请留意这条命令：它会被阻塞。`,
      ],
    })

    await t.until(() => t.scene.leader === heir)
    await t.act({ kind: 'kill', daemon: spare })
    await t.until(() => !t.node(spare).osd?.up && acting.every((osd) => t.node(osd).epoch === t.scene.epoch))
    await t.wait(500)
    const { epoch } = t.scene
    t.chapter([heir, witness, spare], {
      en: [
        'The majority continues',
        `On the other side, ${heir} and ${witness} form a majority, with ${heir} as the leader. To force a map change, we have killed ${spare}, and they have marked it down. They are at map epoch ${epoch}, while ${alone} is at epoch ${t.node(alone).epoch}. Its map is old, but it has not diverged.`,
      ],
      zh: [
        '多数派继续工作',
        `在另一侧，${heir} 和 ${witness} 构成多数，由 ${heir} 担任领导者。为了触发集群图变更，我们终止了 ${spare}，它们随即将其标记为 down。它们的集群图已是第 ${epoch} 版，${alone} 还是第 ${t.node(alone).epoch} 版：只是较旧，并没有分叉。`,
      ],
    })

    await t.act({ kind: 'kill', daemon: heir })
    await t.wait(1000)
    t.chapter([alone, witness], {
      en: [
        'Neither side has a majority',
        `Now ${heir} fails too. Two monitors are running, but they cannot reach each other, so there is no leader and the map cannot change. Three monitors tolerate one failure. Four also tolerate only one, because they need three votes. Tolerating two failures requires five monitors.`,
      ],
      zh: [
        '两侧都不是多数',
        `现在 ${heir} 也发生了故障。还有两个监视器在运行，但彼此无法通信，所以没有领导者，集群图也无法变更。三个监视器能容忍一个故障；四个监视器需要三票，同样只能容忍一个。要容忍两个故障，需要五个监视器。`,
      ],
    })

    const { startMs } = await t.write('note', 'second')
    t.chapter([ALICE, ...acting, pg], {
      en: [
        'Client I/O still works',
        `Alice can still write, in ${t.since(startMs)}. She has a map, the OSDs of PG ${pg} are healthy, and writes do not pass through a monitor. However, the cluster can no longer react to failures: if one of these OSDs failed now, it could not be marked down.`,
      ],
      zh: [
        '客户端仍可读写',
        `Alice 仍然可以写入，用时 ${t.since(startMs)}。她持有集群图，PG ${pg} 的 OSD 都正常，而且写入不经过监视器。但集群已无法应对故障：如果此时这些 OSD 中有一个宕机，就无法把它标记为 down。`,
      ],
    })

    await t.act({ kind: 'heal' })
    await t.until(() => t.scene.leader === alone && (t.node(alone).epoch ?? 0) >= epoch)
    t.chapter([alone, witness], {
      en: [
        'Any two majorities overlap',
        `The partition ends, and ${alone} and ${witness} form a quorum. ${heir}, which proposed map epoch ${epoch}, is down, and ${alone} was not in that quorum. ${alone} now has that map anyway, from ${witness}, which is in both quorums. Two majorities always share a monitor, so a committed change is never lost.`,
      ],
      zh: [
        '任意两个多数必有交集',
        `网络分区结束，${alone} 和 ${witness} 组成仲裁。提议第 ${epoch} 版集群图的 ${heir} 已宕机，${alone} 当时也不在仲裁中。但 ${alone} 仍从 ${witness} 获得了这份图，因为后者是前后两次仲裁的成员。任意两个多数派必有共同的监视器，所以已提交的变更不会丢失。`,
      ],
    })

    await t.untilDone(command)
    t.chapter([ADMIN, spare], {
      en: [
        'A single history',
        `After ${t.since(command.startMs)}, the administrator's command completes: ${spare} is out. The command was committed after all the changes of the other side, so nothing had to be merged or undone. The wait is the cost of this consistency.`,
      ],
      zh: [
        '唯一的历史',
        `${t.since(command.startMs)} 后，管理员的命令执行完毕：${spare} 已标记为 out。这条命令在另一侧的所有变更之后提交，因此不需要合并或撤销任何内容。等待就是保证这种一致性的代价。`,
      ],
    })
  },
}
