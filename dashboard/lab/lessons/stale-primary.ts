// The lesson of the read lease: a primary that is cut off stops answering before its successor begins.
import { defaultShape } from '../../../src/lab-contract/types.ts'
import { and, andZh, duration } from './phrases.ts'
import { ALICE, BOB, expected, type Lesson } from './tutor.ts'

/** Longer than the heartbeats' grace, so that the new primary has to wait for it. */
const LEASE_MS = 6000

export const stalePrimary: Lesson = {
  setup: { ...defaultShape, options: { osd_read_lease_ms: LEASE_MS } },
  challenge: {
    en: 'Try to make Bob read "10" after Alice was told that "20" is safe. Pause the old primary while its lease holds, and resume it later: is it fooled?',
    zh: '试着让 Bob 在 Alice 得知“20”已写入之后仍读到“10”。比如趁租约有效时暂停旧的主 OSD，过后再恢复：它会上当吗？',
  },
  async teach(t) {
    const { id: pg, acting, primary } = t.pg((await t.write('price', '10')).pg)
    const stale = expected(primary)
    const replicas = acting.slice(1)
    const leaseLeft = (): string => duration(expected(t.copy(pg, stale)?.leaseUntilMs) - t.scene.timeMs)
    await t.read('price')
    t.chapter([stale, BOB, pg], {
      en: [
        'A promise with an end',
        `Bob reads the price, "10", from ${stale} alone. That is safe because ${and(replicas)} keep promising it: for the next ${duration(LEASE_MS)} nobody else will serve PG ${pg}. The promise is its lease. (It is longer here than usual, so that you can watch it.)`,
      ],
      zh: [
        '有期限的承诺',
        `Bob 只问 ${stale} 一个，就读到价格“10”。这之所以安全，是因为 ${andZh(replicas)} 不断向它承诺：接下来 ${duration(LEASE_MS)} 内不会有别人服务 PG ${pg}。这个承诺就是租约。（为便于观察，这里的租约比平时长。）`,
      ],
    })

    const cutMs = await t.isolate([stale, BOB])
    await t.wait(1000)
    t.chapter([stale, BOB], {
      en: [
        'Cut off',
        `The network breaks, and leaves ${stale} alone with Bob. Neither side can tell whether the other is dead or only out of reach. No renewal gets through, so the lease runs down: ${leaseLeft()} are left.`,
      ],
      zh: [
        '被隔离',
        `网络断开，${stale} 和 Bob 被隔在一边。双方都无法判断对方是宕机了还是仅仅联系不上。续租消息过不去，租约开始倒数：还剩 ${leaseLeft()}。`,
      ],
    })

    const { osd: heir } = await t.until(() => t.pg(pg).copies.find(({ osd, phase }) => osd !== stale && phase === 'active'))
    const [newer, older] = [t.node(heir).epoch, t.node(stale).epoch]
    t.chapter([stale, heir, pg], {
      en: [
        'Two primaries',
        `After ${t.since(cutMs)} of silence the others have given ${stale} up. By map ${newer}, ${heir} is the primary. But ${stale} still has map ${older}, and believes the same of itself. It can finish no write, for that needs the replicas. Reads are the danger.`,
      ],
      zh: [
        '两个主 OSD',
        `沉默 ${t.since(cutMs)} 之后，其他成员放弃了 ${stale}。按第 ${newer} 版集群图，主 OSD 是 ${heir}；可 ${stale} 手里还是第 ${older} 版，仍自认为是主。写入需要副本配合，它完成不了；危险在于读取。`,
      ],
    })

    const writing = await t.begin({ kind: 'write', client: ALICE, object: 'price', value: '20' })
    await t.wait(1000)
    const early = await t.read('price')
    t.chapter([ALICE, heir, BOB, stale], {
      en: [
        'The new primary waits',
        `Alice writes "20", and gets no answer: ${heir} remembers the promise, and keeps the PG in the state "wait". Meanwhile Bob reads "${early.value}" from ${stale}, whose lease holds for another ${leaseLeft()}. That is still the truth, because nobody has been told otherwise.`,
      ],
      zh: [
        '新的主 OSD 在等待',
        `Alice 写入“20”，却得不到回复：${heir} 记得那个承诺，让 PG 停在 wait 状态。与此同时，Bob 从 ${stale} 读到“${early.value}”，它的租约还剩 ${leaseLeft()}。这个值仍然正确，因为还没有任何人被告知价格已变。`,
      ],
    })

    await t.untilDone(writing)
    t.chapter([ALICE, heir, stale, pg], {
      en: [
        'The lease ends',
        `Only now, after ${t.since(writing.startMs)}, is Alice told that "20" is safe. ${stale} counted its lease from when it asked, the replicas from when they answered. So the old primary stops before the new one begins, without a message between them, and without clocks that show the same time.`,
      ],
      zh: [
        '租约到期',
        `等了 ${t.since(writing.startMs)}，Alice 才得知“20”已安全写入。${stale} 从发出请求时起算租约，副本则从答复时起算。所以旧主一定先停，新主才开始：既不需要互通消息，也不需要对准时钟。`,
      ],
    })

    const reading = await t.begin({ kind: 'read', client: BOB, object: 'price' })
    await t.wait(500)
    t.chapter([BOB, stale, pg], {
      en: [
        'No answer, rather than a wrong one',
        `Bob asks again. ${stale} has his request, has "10" on its disk, and has never heard of "20". But without a lease it calls itself "laggy" and keeps silent. In a partition a store can be right or always answer. This one chooses to be right.`,
      ],
      zh: [
        '宁可不答，也不答错',
        `Bob 再次读取。${stale} 收到了请求，磁盘上有“10”，也从未听说过“20”。但没有租约，它便进入 laggy 状态，保持沉默。网络分区时，“总是正确”和“总有应答”不可兼得，这里选择了正确。`,
      ],
    })

    await t.act({ kind: 'heal' })
    const late = await t.untilDone(reading)
    await t.untilClean()
    t.chapter([BOB, stale, pg], {
      en: [
        'Healed',
        `The network is back. Bob's read, which has waited all this time, returns "${late.value}". ${stale} has learnt from the new maps that it was given up, has joined again and caught up. At no moment could anybody read a price that had been replaced.`,
      ],
      zh: [
        '网络恢复',
        `网络恢复了。Bob 一直在等的那次读取返回“${late.value}”。${stale} 从新的集群图得知自己曾被放弃，于是重新加入并补齐数据。自始至终，没有人能读到已被取代的价格。`,
      ],
    })
  },
}
