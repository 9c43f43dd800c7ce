// The read lease lesson: an isolated primary stops serving reads before its successor starts serving.
import { defaultShape } from '../../../src/lab-contract/types.ts'
import { and, andZh, duration } from './phrases.ts'
import { ALICE, BOB, expected, type Lesson } from './tutor.ts'

/** Longer than the heartbeat grace period, so that the new primary has to wait for the lease. */
const LEASE_MS = 6000

export const stalePrimary: Lesson = {
  setup: { ...defaultShape, options: { osd_read_lease_ms: LEASE_MS } },
  challenge: {
    en: 'Try to make Bob read "10" after the write of "20" has been acknowledged. Pause the old primary while its lease is valid, and resume it later. Does it return stale data?',
    zh: '试着让 Bob 在“20”的写入得到确认之后仍读到“10”。在租约有效期间暂停旧的主 OSD，稍后再恢复运行。它会返回过期数据吗？',
  },
  async teach(t) {
    const { id: pg, acting, primary } = t.pg((await t.write('price', '10')).pg)
    const stale = expected(primary)
    const replicas = acting.slice(1)
    const leaseLeft = (): string => duration(expected(t.copy(pg, stale)?.leaseUntilMs) - t.scene.timeMs)
    await t.read('price')
    t.chapter([stale, BOB, pg], {
      en: [
        'The read lease',
        `Bob reads the price, "10", from the primary ${stale} alone. This is safe because ${and(replicas)} keep renewing a guarantee that no other OSD will serve PG ${pg} for the next ${duration(LEASE_MS)}. This guarantee is the read lease. (It is longer than usual here, so that you can watch it.)`,
      ],
      zh: [
        '读租约',
        `Bob 只从主 OSD ${stale} 读取，得到价格“10”。这样做是安全的，因为 ${andZh(replicas)} 会不断续期一项保证：接下来 ${duration(LEASE_MS)} 内，不会有其他 OSD 为 PG ${pg} 提供服务。这项保证就是读租约。（为便于观察，这里的租约比平时长。）`,
      ],
    })

    const cutMs = await t.isolate([stale, BOB])
    await t.wait(1000)
    t.chapter([stale, BOB], {
      en: [
        'The primary is isolated',
        `A network partition isolates ${stale} together with Bob. Neither side knows whether the other is down or only unreachable. The lease cannot be renewed, and it expires in ${leaseLeft()}.`,
      ],
      zh: [
        '主 OSD 被隔离',
        `网络分区把 ${stale} 和 Bob 隔离在一侧。双方都无法判断对方是宕机了还是网络不通。租约无法续期，将在 ${leaseLeft()} 后到期。`,
      ],
    })

    const { osd: heir } = await t.until(() => t.pg(pg).copies.find(({ osd, phase }) => osd !== stale && phase === 'active'))
    const [newer, older] = [t.node(heir).epoch, t.node(stale).epoch]
    t.chapter([stale, heir, pg], {
      en: [
        'Two primaries',
        `After ${t.since(cutMs)} without heartbeats, ${stale} has been marked down. In map epoch ${newer}, ${heir} is the primary. But ${stale} still has epoch ${older} and believes that it is the primary. It cannot complete a write, because writes need the replicas. The risk is a stale read.`,
      ],
      zh: [
        '两个主 OSD',
        `心跳中断 ${t.since(cutMs)} 后，${stale} 被标记为 down。在第 ${newer} 版集群图中，主 OSD 是 ${heir}。但 ${stale} 持有的仍是第 ${older} 版，认为自己还是主 OSD。写入需要副本参与，所以它无法完成写入；风险在于读到过期数据。`,
      ],
    })

    const writing = await t.begin({ kind: 'write', client: ALICE, object: 'price', value: '20' })
    await t.wait(1000)
    const early = await t.read('price')
    t.chapter([ALICE, heir, BOB, stale], {
      en: [
        'The new primary waits',
        `Alice writes "20", and the write blocks: ${heir} honours the old lease and keeps the PG in the "wait" state. Meanwhile, Bob reads "${early.value}" from ${stale}, whose lease is valid for another ${leaseLeft()}. This value is still correct, because no newer write has been acknowledged.`,
      ],
      zh: [
        '新的主 OSD 在等待',
        `Alice 写入“20”，写入被阻塞：${heir} 遵守旧的租约，让 PG 保持 wait 状态。与此同时，Bob 从 ${stale} 读到“${early.value}”，它的租约还剩 ${leaseLeft()}。这个值仍然正确，因为还没有更新的写入得到确认。`,
      ],
    })

    await t.untilDone(writing)
    t.chapter([ALICE, heir, stale, pg], {
      en: [
        'The lease expires',
        `After ${t.since(writing.startMs)}, the write of "20" is finally acknowledged. ${stale} measured the lease from its request, and the replicas measured it from their later reply. So the old primary stops before the new one starts, without any message between them and without synchronised clocks.`,
      ],
      zh: [
        '租约到期',
        `${t.since(writing.startMs)} 后，“20”的写入终于得到确认。${stale} 从发出请求时起算租约，副本则从稍后的应答时起算。所以旧的主 OSD 一定先停止服务，新的主 OSD 才开始，两者既不需要通信，也不需要同步时钟。`,
      ],
    })

    const reading = await t.begin({ kind: 'read', client: BOB, object: 'price' })
    await t.wait(500)
    t.chapter([BOB, stale, pg], {
      en: [
        'No reply instead of a stale reply',
        `Bob reads again. ${stale} receives the request, has "10" on its disk, and has never seen "20". Without a lease, however, it marks the PG "laggy" and does not reply. During a partition, a store can be either consistent or available. RADOS chooses consistency.`,
      ],
      zh: [
        '宁可不应答，也不返回过期数据',
        `Bob 再次读取。${stale} 收到了请求，磁盘上是“10”，也从未收到过“20”。但它没有租约，于是把 PG 标记为 laggy，不作应答。网络分区期间，一致性和可用性不可兼得，RADOS 选择了一致性。`,
      ],
    })

    await t.act({ kind: 'heal' })
    const late = await t.untilDone(reading)
    await t.untilClean()
    t.chapter([BOB, stale, pg], {
      en: [
        'The network is restored',
        `The network is restored, and Bob's blocked read returns "${late.value}". ${stale} has learned from the new maps that it was marked down, and has rejoined and recovered. No client could read an outdated price at any time.`,
      ],
      zh: [
        '网络恢复',
        `网络已恢复，Bob 被阻塞的读取返回“${late.value}”。${stale} 从新的集群图得知自己曾被标记为 down，于是重新加入并完成恢复。整个过程中，没有客户端能读到过期的价格。`,
      ],
    })
  },
}
