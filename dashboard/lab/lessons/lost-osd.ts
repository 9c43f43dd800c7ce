// The lesson of a lost OSD: the report, the new map, peering, a degraded write, and recovery from the log.
import { defaultShape } from '../../../src/lab-contract/types.ts'
import { and, andZh } from './phrases.ts'
import { ALICE, BOB, expected, type Lesson } from './tutor.ts'

export const lostOsd: Lesson = {
  setup: defaultShape,
  challenge: {
    en: 'Go back to where two copies are left, kill one more of them, and write. Why does the write wait though a copy lives? Then mark the dead OSDs out.',
    zh: '回到只剩两个副本的那一节，再终止其中一个，然后写入。明明还有一个副本，写入为什么要等？再把宕机的 OSD 标记为 out 试试。',
  },
  async teach(t) {
    await t.fill(8)
    const { id: pg, acting, primary } = t.pg((await t.write('diary', 'Monday')).pg)
    const lost = expected(primary)
    const survivors = acting.slice(1)
    const old = t.copy(pg, lost)?.version
    t.chapter([...acting, pg], {
      en: [
        'Three copies',
        `Alice has stored some photos, and "Monday" in her diary. The diary is in PG ${pg}, on ${and(acting)}, whose logs all end at ${old}. We will kill the one that hurts most: the primary, ${lost}.`,
      ],
      zh: [
        '三个副本',
        `Alice 存了几张照片，并在 diary 中写下“Monday”。diary 属于 PG ${pg}，位于 ${andZh(acting)}，三者的日志都停在 ${old}。我们要终止其中最要紧的一个：主 OSD ${lost}。`,
      ],
    })

    const killedMs = await t.act({ kind: 'kill', daemon: lost })
    const writing = await t.begin({ kind: 'write', client: ALICE, object: 'diary', value: 'Tuesday' })
    const { from, to } = await t.untilSent('OsdFailure', lost)
    t.chapter([lost, from, to], {
      en: [
        'A neighbour notices',
        `${lost} is dead, just as Alice writes "Tuesday". Her write waits. OSDs watch each other: after ${t.since(killedMs)}, ${from} finds the port closed and tells ${to}. A closed port is proof. Mere silence would have to last two seconds, and need two witnesses.`,
      ],
      zh: [
        '邻居发现了',
        `${lost} 宕机时，Alice 正要写入“Tuesday”，只好等待。OSD 之间互相监视：${t.since(killedMs)} 后，${from} 发现对方端口已关闭，便报告给 ${to}。端口关闭是确凿的证据；如果只是没有回音，则要持续两秒，还得有两个证人。`,
      ],
    })

    await t.until(() => !t.node(lost).osd?.up)
    const heir = expected(t.pg(pg).primary)
    t.chapter([expected(t.scene.leader), heir, pg], {
      en: [
        'A new map',
        `The monitors agree on map ${t.scene.epoch}, in which ${lost} is down. Nobody elects a new primary. Whoever gets this map strikes ${lost} from the PG's list, and finds ${heir} in the first place.`,
      ],
      zh: [
        '新的集群图',
        `监视器就第 ${t.scene.epoch} 版集群图达成一致，其中 ${lost} 被标记为 down。新的主 OSD 不需要选举：拿到这份图的人把 ${lost} 从 PG 的名单中划掉，排第一的就是 ${heir}。`,
      ],
    })

    await t.until(() => t.copy(pg, heir)?.phase === 'activating')
    t.chapter([...survivors, pg], {
      en: [
        'The survivors compare logs',
        `A write may have reached only one of them, so ${and(survivors)} first agree on the PG's history. This is peering. ${heir} has asked how far the other log goes (getinfo), and has had the map record that it is in charge (waitupthru). Now it hands out the agreed log (activating).`,
      ],
      zh: [
        '幸存者核对日志',
        `某次写入可能只到达了其中一方，所以 ${andZh(survivors)} 要先就 PG 的历史达成一致，这叫 peering。${heir} 已问过对方日志的进度（getinfo），并让集群图记下现在由它负责（waitupthru）。此刻它正在分发商定的日志（activating）。`,
      ],
    })

    await t.untilDone(writing)
    t.chapter([ALICE, ...survivors, pg], {
      en: [
        'Two copies carry on',
        `Alice's client has sent the write to ${heir} by itself. She saw no error, only a delay of ${t.since(killedMs)}. The PG is degraded, but two copies are enough for this pool (min_size). No third is made yet: most OSDs come back, so the cluster waits ten minutes before it marks one out.`,
      ],
      zh: [
        '两个副本继续服务',
        `Alice 的客户端自动把写入发给了 ${heir}。她没有看到错误，只是等了 ${t.since(killedMs)}。PG 处于降级状态，但两个副本已满足这个存储池的下限（min_size）。集群暂不补第三份：多数 OSD 很快会回来，所以要等十分钟才把它标记为 out。`,
      ],
    })

    await t.act({ kind: 'start', daemon: lost })
    const { version } = await t.until(() => t.pg(pg).copies.find(({ osd, missing }) => osd === lost && missing === 1))
    t.chapter([lost, pg], {
      en: [
        'Back, and behind',
        `${lost} starts again, with "Monday" on its disk, and the PG peers once more. Its log ended at ${old}, the others' at ${version}. The difference names exactly what it lacks: one object, the diary. It will not serve that object before it has fetched it.`,
      ],
      zh: [
        '回来了，但落后了',
        `${lost} 重新启动，磁盘上还是“Monday”，PG 再次 peering。它的日志停在 ${old}，别人的已到 ${version}。两者之差准确指出它缺什么：只有一个对象 diary。取回之前，它不会应答对这个对象的请求。`,
      ],
    })

    await t.untilClean()
    const { value } = await t.read('diary')
    t.chapter([BOB, lost, pg], {
      en: [
        'Whole again',
        `One PgPush has brought the diary. No photo was copied: recovery costs what has changed, however full the disk is. All PGs are active+clean, ${lost} is the primary again, and Bob reads "${value}" from it.`,
      ],
      zh: [
        '恢复完整',
        `一条 PgPush 送来了 diary，照片一张也没有复制：恢复的代价只取决于改动了多少，与磁盘上存了多少无关。所有 PG 都回到 active+clean，${lost} 重新成为主 OSD，Bob 从它那里读到“${value}”。`,
      ],
    })
  },
}
