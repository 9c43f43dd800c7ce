// The lesson of an election: the leader dies, the others vote, the winner collects the past, and a value is committed.
import { defaultShape } from '../../../src/lab-contract/types.ts'
import { ADMIN } from '../machine/runs/sandbox.ts'
import { expected, type Lesson } from './tutor.ts'

export const election: Lesson = {
  setup: defaultShape,
  challenge: {
    en: 'Pause the leader instead of killing it. Its port stays open, so only silence gives it away. How much longer does the election take? Can Alice write meanwhile?',
    zh: '不终止领导者，而是暂停它。它的端口还开着，别人只能从沉默中察觉。这次选举要多花多久？其间 Alice 还能写入吗？',
  },
  async teach(t) {
    const old = expected(t.scene.leader)
    const stateOf = (name: string) => expected(t.node(name).mon)
    const { quorum: all } = stateOf(old)
    const [heir, voter] = [expected(all[1]), expected(all[2])]
    t.chapter(all, {
      en: [
        'One leads, two follow',
        `All of the cluster goes by the map, so there must never be two different maps with one number. Only the leading monitor, ${old}, proposes changes. ${heir} and ${voter}, the peons, accept them. Now we kill ${old}.`,
      ],
      zh: [
        '一个领导，两个跟随',
        `整个集群都按集群图行事，所以同一个版本号绝不能对应两份不同的图。只有领导者 ${old} 能提议修改，跟随者（peon）${heir} 和 ${voter} 负责接受。现在我们终止 ${old}。`,
      ],
    })

    const killedMs = await t.act({ kind: 'kill', daemon: old })
    const { from: caller } = await t.untilSent('MonPaxos', 'propose')
    t.chapter([old, caller], {
      en: [
        'A call for votes',
        `After ${t.since(killedMs)}, ${caller} has missed the leader and proposes itself. It has raised the election epoch to ${stateOf(caller).election}. An odd number means that an election is on, and makes every word of the old leader outdated. For now no map can change.`,
      ],
      zh: [
        '发起选举',
        `${t.since(killedMs)} 后，${caller} 发现领导者不在了，于是提名自己，并把选举纪元提高到 ${stateOf(caller).election}。奇数表示选举正在进行，旧领导者说过的话从此过期。眼下集群图无法修改。`,
      ],
    })

    await t.untilSent('MonPaxos', 'ack')
    t.chapter([heir, voter], {
      en: [
        'The lowest rank wins',
        `It does not matter who called first. Monitors have fixed ranks, and each votes for the lowest that it hears from: ${voter} for ${heir}. It has written the epoch to its disk before, so that not even a restart lets it vote twice in this election.`,
      ],
      zh: [
        '序号最小者胜出',
        `谁先发起并不重要。监视器有固定的序号，各自把票投给能联系上的序号最小者：${voter} 投给 ${heir}。投票前它已把纪元写入磁盘，即使重启，也不会在同一次选举中投两次票。`,
      ],
    })

    await t.until(() => t.scene.leader === heir)
    t.chapter([heir, voter], {
      en: [
        'Two of three',
        `With its own vote ${heir} has a majority, so nobody else can have one. It declares victory ${t.since(killedMs)} after the death, and the epoch is even again: ${stateOf(heir).election}. The two monitors are the new quorum.`,
      ],
      zh: [
        '三票得两票',
        `加上自己的一票，${heir} 已获多数，别人不可能再凑出多数。旧领导者宕机 ${t.since(killedMs)} 后，它宣布胜出，纪元重新变为偶数 ${stateOf(heir).election}。这两个监视器组成新的法定人数。`,
      ],
    })

    await t.untilSent('MonPaxos', 'last')
    t.chapter([heir, voter], {
      en: [
        'First, the past',
        `${old} may have died in the middle of a change. So ${heir} asks what the quorum has accepted ("collect"), and ${voter} answers ("last"). A half-finished change would be finished before anything new. This is the heart of Paxos: a new leader never contradicts an old one.`,
      ],
      zh: [
        '先弄清过去',
        `${old} 宕机时可能正改到一半。所以 ${heir} 先询问各成员接受过什么（collect），${voter} 作答（last）。若有未完成的修改，必须先把它完成。这正是 Paxos 的核心：新领导者绝不推翻前任的决定。`,
      ],
    })

    await t.untilDone(await t.begin({ kind: 'out', daemon: 'osd.3' }))
    const { epoch } = t.scene
    t.chapter([ADMIN, heir, voter], {
      en: [
        'Deciding again',
        `To try it, the administrator marks osd.3 out. ${heir} sends "begin", ${voter} stores the change and says "accept", and ${heir} says "commit". The cluster is at map ${epoch}, of which ${old} knows nothing.`,
      ],
      zh: [
        '又能做决定了',
        `为了验证，管理员把 osd.3 标记为 out。${heir} 发出 begin，${voter} 保存修改后回答 accept，${heir} 再宣布 commit。集群图已到第 ${epoch} 版，而 ${old} 对此一无所知。`,
      ],
    })

    await t.act({ kind: 'start', daemon: old })
    await t.until(() => t.scene.leader === old && all.every((name) => stateOf(name).hasLease && stateOf(name).quorum.includes(old)))
    t.chapter(all, {
      en: [
        'The old leader returns',
        `${old} starts, and has the lowest rank, so it wins the next election. That it was behind does no harm: it has fetched what it missed before it answers anybody. It is at map ${t.node(old).epoch}, and osd.3 is still out.`,
      ],
      zh: [
        '旧领导者归来',
        `${old} 重新启动。它的序号最小，所以赢得了新一轮选举。落后并无妨碍：它先补齐错过的内容，才开始应答。现在它的集群图是第 ${t.node(old).epoch} 版，osd.3 依然是 out。`,
      ],
    })
  },
}
