// The election lesson: the leader fails, the other monitors vote, and the winner recovers the Paxos state and commits a value.
import { defaultShape } from '../../../src/lab-contract/types.ts'
import { ADMIN } from '../machine/runs/sandbox.ts'
import { expected, type Lesson } from './tutor.ts'

export const election: Lesson = {
  setup: defaultShape,
  challenge: {
    en: 'Pause the leader instead of killing it. Its port stays open, so only a timeout reveals the failure. How much longer does the election take? Can Alice write in the meantime?',
    zh: '这次不终止领导者，而是暂停它。它的端口仍然开放，只能靠超时发现故障。选举会多花多长时间？在此期间 Alice 还能写入吗？',
  },
  async teach(t) {
    const old = expected(t.scene.leader)
    const stateOf = (name: string) => expected(t.node(name).mon)
    const { quorum: all } = stateOf(old)
    const [heir, voter] = [expected(all[1]), expected(all[2])]
    t.chapter(all, {
      en: [
        'One leader and two peons',
        `The whole cluster relies on the map, so two different maps must never have the same epoch. Only the leader, ${old}, proposes changes. The other monitors, ${heir} and ${voter}, are called peons and accept the proposals. We now kill ${old}.`,
      ],
      zh: [
        '一个领导者和两个跟随者',
        `整个集群都依赖集群图，所以同一个版本号（epoch）绝不能对应两份不同的图。只有领导者 ${old} 能提议变更。另外两个监视器 ${heir} 和 ${voter} 称为跟随者（peon），负责接受提议。现在终止 ${old}。`,
      ],
    })

    const killedMs = await t.act({ kind: 'kill', daemon: old })
    const { from: caller } = await t.untilSent('MonPaxos', 'propose')
    t.chapter([old, caller], {
      en: [
        'An election starts',
        `After ${t.since(killedMs)}, ${caller} detects that the leader is down and calls an election. It raises the election epoch to ${stateOf(caller).election}. An odd epoch means that an election is in progress, and messages from the old leader are now ignored. The map cannot change until the election ends.`,
      ],
      zh: [
        '发起选举',
        `${t.since(killedMs)} 后，${caller} 发现领导者已宕机，于是发起选举，并把选举轮次（election epoch）提高到 ${stateOf(caller).election}。奇数表示选举正在进行，旧领导者的消息从此会被忽略。选举结束之前，集群图无法变更。`,
      ],
    })

    await t.untilSent('MonPaxos', 'ack')
    t.chapter([heir, voter], {
      en: [
        'The lowest rank wins',
        `It does not matter which monitor called the election. Monitors have fixed ranks, and each votes for the lowest-ranked candidate that it can reach: ${voter} votes for ${heir}. It first writes the epoch to disk, so it cannot vote twice in this election even after a restart.`,
      ],
      zh: [
        '排位最小者胜出',
        `由谁发起选举并不重要。监视器有固定的排位（rank），各自投票给能联系上的排位最小的候选者：${voter} 投给 ${heir}。投票前它会先把选举轮次写入磁盘，因此即使重启，也不会在这次选举中重复投票。`,
      ],
    })

    await t.until(() => t.scene.leader === heir)
    t.chapter([heir, voter], {
      en: [
        'Two votes are a majority',
        `With its own vote, ${heir} has a majority, so no other monitor can win. It declares victory ${t.since(killedMs)} after the failure, and the election epoch is even again: ${stateOf(heir).election}. These two monitors form the new quorum.`,
      ],
      zh: [
        '两票即为多数',
        `加上自己的一票，${heir} 已获得多数，其他监视器不可能再胜出。故障发生 ${t.since(killedMs)} 后，它宣布当选，选举轮次重新变为偶数 ${stateOf(heir).election}。这两个监视器组成新的仲裁。`,
      ],
    })

    await t.untilSent('MonPaxos', 'last')
    t.chapter([heir, voter], {
      en: [
        'The new leader recovers the state',
        `${old} may have failed in the middle of a change. So ${heir} asks the quorum what it has accepted ("collect"), and ${voter} replies ("last"). An unfinished change must be committed before any new one. This is the central rule of Paxos: a new leader never contradicts an earlier leader.`,
      ],
      zh: [
        '新领导者恢复状态',
        `${old} 发生故障时，可能有一项变更尚未完成。所以 ${heir} 先询问仲裁成员已接受了哪些值（collect），${voter} 作出应答（last）。未完成的变更必须先提交，之后才能处理新的变更。这是 Paxos 的核心规则：新领导者绝不推翻前任的决定。`,
      ],
    })

    await t.untilDone(await t.begin({ kind: 'out', daemon: 'osd.3' }))
    const { epoch } = t.scene
    t.chapter([ADMIN, heir, voter], {
      en: [
        'The map can change again',
        `As a test, the administrator marks osd.3 out. ${heir} sends "begin", ${voter} stores the change and replies "accept", and ${heir} sends "commit". The cluster is now at map epoch ${epoch}, which ${old} has not seen.`,
      ],
      zh: [
        '集群图可以再次变更',
        `作为验证，管理员把 osd.3 标记为 out。${heir} 发送 begin，${voter} 保存变更后应答 accept，${heir} 再发送 commit。集群图已更新到第 ${epoch} 版，而 ${old} 还没有收到这一版。`,
      ],
    })

    await t.act({ kind: 'start', daemon: old })
    await t.until(() => t.scene.leader === old && all.every((name) => stateOf(name).hasLease && stateOf(name).quorum.includes(old)))
    t.chapter(all, {
      en: [
        'The old leader returns',
        `${old} restarts and wins the next election, because it has the lowest rank. Being out of date does no harm: it fetches the changes that it missed before it serves any request. It is now at map epoch ${t.node(old).epoch}, and osd.3 is still out.`,
      ],
      zh: [
        '旧领导者重新加入',
        `${old} 重新启动，并因排位最小而赢得新一轮选举。数据落后不会造成问题：它会先补齐错过的变更，再处理请求。现在它的集群图是第 ${t.node(old).epoch} 版，osd.3 仍是 out。`,
      ],
    })
  },
}
