// The OSD failure lesson: the failure report, the new map, peering, a degraded write, and log-based recovery.
import { defaultShape } from '../../../src/lab-contract/types.ts'
import { and, andZh } from './phrases.ts'
import { ALICE, BOB, expected, type Lesson } from './tutor.ts'

export const lostOsd: Lesson = {
  setup: defaultShape,
  challenge: {
    en: 'Go back to the chapter with two replicas, kill one of them, and write. Why does the write block although one replica is still up? Then mark the failed OSDs out.',
    zh: '回到只剩两个副本的那一节，再终止其中一个，然后写入。还有一个副本在线，写入为什么会阻塞？再试试把故障的 OSD 标记为 out。',
  },
  async teach(t) {
    await t.fill(8)
    const { id: pg, acting, primary } = t.pg((await t.write('diary', 'Monday')).pg)
    const lost = expected(primary)
    const survivors = acting.slice(1)
    const old = t.copy(pg, lost)?.version
    t.chapter([...acting, pg], {
      en: [
        'Three replicas',
        `Alice has stored some photos, and has written "Monday" to her diary. The diary is in PG ${pg}, on ${and(acting)}. Their PG logs all end at version ${old}. We now kill the primary, ${lost}.`,
      ],
      zh: [
        '三个副本',
        `Alice 存了几张照片，并向 diary 写入了“Monday”。diary 属于 PG ${pg}，存放在 ${andZh(acting)} 上，三者的 PG 日志都截至版本 ${old}。现在终止主 OSD ${lost}。`,
      ],
    })

    const killedMs = await t.act({ kind: 'kill', daemon: lost })
    const writing = await t.begin({ kind: 'write', client: ALICE, object: 'diary', value: 'Tuesday' })
    const { from, to } = await t.untilSent('OsdFailure', lost)
    t.chapter([lost, from, to], {
      en: [
        'A peer detects the failure',
        `${lost} fails just as Alice writes "Tuesday", so her write blocks. OSDs send each other heartbeats. After ${t.since(killedMs)}, ${from} finds the port closed and reports this to ${to}. One report of a closed port is enough. An OSD that only stops responding is marked down after two seconds and two reports.`,
      ],
      zh: [
        '其他 OSD 发现故障',
        `${lost} 发生故障时，Alice 正在写入“Tuesday”，于是写入被阻塞。OSD 之间会互发心跳。${t.since(killedMs)} 后，${from} 发现对方端口已关闭，便报告给 ${to}。端口关闭只需一份报告；如果 OSD 只是没有响应，则要经过两秒并收到两份报告，才会被标记为 down。`,
      ],
    })

    await t.until(() => !t.node(lost).osd?.up)
    const heir = expected(t.pg(pg).primary)
    t.chapter([expected(t.scene.leader), heir, pg], {
      en: [
        'A new map',
        `The monitors commit map epoch ${t.scene.epoch}, in which ${lost} is down. The new primary is not elected. Every OSD and client that receives this map removes ${lost} from the PG's list of OSDs, which leaves ${heir} in first place.`,
      ],
      zh: [
        '新的集群图',
        `监视器提交了第 ${t.scene.epoch} 版集群图，其中 ${lost} 被标记为 down。新的主 OSD 不是选举产生的：每个收到这份图的 OSD 和客户端都会把 ${lost} 从该 PG 的 OSD 列表中去掉，于是 ${heir} 排在第一位。`,
      ],
    })

    await t.until(() => t.copy(pg, heir)?.phase === 'activating')
    t.chapter([...survivors, pg], {
      en: [
        'The remaining OSDs compare logs',
        `A write may have reached only one of them, so ${and(survivors)} must first agree on the PG's history. This is peering. ${heir} has asked where the other log ends (getinfo) and has had the map record that it is alive (waitupthru). It now distributes the authoritative log (activating).`,
      ],
      zh: [
        '其余 OSD 比对日志',
        `某次写入可能只到达了其中一个，所以 ${andZh(survivors)} 必须先就 PG 的历史达成一致，这个过程称为互联（peering）。${heir} 已查询对方日志的进度（getinfo），并让集群图记录它处于存活状态（waitupthru）。现在它正在分发权威日志（activating）。`,
      ],
    })

    await t.untilDone(writing)
    t.chapter([ALICE, ...survivors, pg], {
      en: [
        'Two replicas continue to serve',
        `Alice's client has automatically resent the write to ${heir}. She saw no error, only a delay of ${t.since(killedMs)}. The PG is degraded, but two replicas meet the pool's min_size. A third replica is not created yet: most OSDs come back, so the cluster waits ten minutes before it marks an OSD out.`,
      ],
      zh: [
        '两个副本继续服务',
        `Alice 的客户端自动把写入重发给了 ${heir}。她没有收到错误，只是延迟了 ${t.since(killedMs)}。PG 处于降级状态，但两个副本已满足存储池的 min_size。集群暂不创建第三个副本：多数 OSD 会重新上线，所以集群要等十分钟才把 OSD 标记为 out。`,
      ],
    })

    await t.act({ kind: 'start', daemon: lost })
    const { version } = await t.until(() => t.pg(pg).copies.find(({ osd, missing }) => osd === lost && missing === 1))
    t.chapter([lost, pg], {
      en: [
        'The OSD returns with old data',
        `${lost} restarts with "Monday" on its disk, and the PG peers again. Its log ended at ${old}, and the other logs end at ${version}. The difference shows that exactly one object is missing: the diary. ${lost} will not serve that object until it has recovered it.`,
      ],
      zh: [
        'OSD 带着旧数据重新上线',
        `${lost} 重新启动，磁盘上仍是“Monday”，PG 再次互联。它的日志截至 ${old}，其他日志已到 ${version}。比较可知它只缺少一个对象：diary。在恢复这个对象之前，${lost} 不会处理对它的请求。`,
      ],
    })

    await t.untilClean()
    const { value } = await t.read('diary')
    t.chapter([BOB, lost, pg], {
      en: [
        'Recovery is complete',
        `One PgPush message has recovered the diary. No photo was copied: the cost of recovery depends on what changed, not on how full the disk is. All PGs are active+clean, ${lost} is the primary again, and Bob reads "${value}" from it.`,
      ],
      zh: [
        '恢复完成',
        `一条 PgPush 消息就恢复了 diary，照片一张也没有复制：恢复的开销取决于改动了多少，与磁盘的用量无关。所有 PG 都已恢复为 active+clean，${lost} 重新成为主 OSD，Bob 从它那里读到“${value}”。`,
      ],
    })
  },
}
