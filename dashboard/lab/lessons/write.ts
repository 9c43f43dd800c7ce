// The lesson of a write: from the client to the primary, to the replicas' disks, and back.
import { defaultShape } from '../../../src/lab-contract/types.ts'
import { and, andZh } from './phrases.ts'
import { ALICE, BOB, type Lesson } from './tutor.ts'

export const write: Lesson = {
  setup: defaultShape,
  challenge: {
    en: 'Go back to the third chapter and pause a replica before the write reaches it. How long does Alice wait, and what ends the wait?',
    zh: '回到第三节，在写入到达之前暂停一个副本。Alice 要等多久？是什么结束了等待？',
  },
  async teach(t) {
    t.chapter([ALICE], {
      en: [
        'Who is who',
        'Four OSDs keep data, each on its own disk. Three monitors keep the map, which says what OSDs there are. Objects are sorted into four placement groups (PGs), and each PG lies on three OSDs. Alice has a copy of the map, and wants to store "hello" under the name "greeting".',
      ],
      zh: [
        '认识各个角色',
        '四个 OSD 各用一块磁盘保存数据。三个监视器维护集群图，图中记录着有哪些 OSD。对象被分到四个归置组（PG）里，每个 PG 存放在三个 OSD 上。Alice 手里有一份集群图，她想把“hello”存到名为“greeting”的对象中。',
      ],
    })

    const writing = await t.begin({ kind: 'write', client: ALICE, object: 'greeting', value: 'hello' })
    const { to: primary } = await t.untilSent('OsdOp')
    const { id: pg, acting } = t.pg(writing.pg)
    const replicas = acting.slice(1)
    t.chapter([ALICE, primary, pg], {
      en: [
        'Alice works out the place',
        `No table says where objects are. Alice hashes the name and gets PG ${pg}. From that and the map, a function called CRUSH gives ${and(acting)}. Everybody with this map gets the same answer. The first, ${primary}, is the primary, and she sends the write to it alone.`,
      ],
      zh: [
        'Alice 自己算出位置',
        `没有哪张表记录对象的位置。Alice 对名字做哈希，得到 PG ${pg}；再由 CRUSH 函数根据集群图算出 ${andZh(acting)}。任何人用同一份图都会得到同样的结果。排在第一的 ${primary} 是主 OSD，她只把写请求发给它。`,
      ],
    })

    await t.until(() => t.sent('RepOp').length === replicas.length)
    const version = t.copy(pg, primary)?.version
    t.chapter([...acting, pg], {
      en: [
        'The primary gives it a number',
        `${primary} enters the write in the PG's log as ${version}: the map's epoch, then a counter. Only the primary gives out numbers, so all copies have all writes in one order. While its own disk works, it sends the write to the replicas, ${and(replicas)}. Open a RepOp to find "hello" inside.`,
      ],
      zh: [
        '主 OSD 为它编号',
        `${primary} 把这次写入记入 PG 日志，编号 ${version}：前面是集群图的版本，后面是计数。只有主 OSD 能编号，所以各副本的写入顺序完全一致。它一边写自己的磁盘，一边把写入发给副本 ${andZh(replicas)}。点开一条 RepOp，就能看到里面的“hello”。`,
      ],
    })

    const { from: first } = await t.until(() => t.sent('RepOpReply').find(({ fate }) => fate === 'delivered'))
    const slower = replicas.filter((osd) => osd !== first)
    t.chapter([primary, ...slower, pg], {
      en: [
        'A majority is not enough',
        `${first} reports that the write is on its disk. With the primary that would be two of three, yet Alice hears nothing: ${primary} waits for ${and(slower)} too. So the slowest member sets the pace. In return, any single survivor has every write that was ever confirmed.`,
      ],
      zh: [
        '多数还不够',
        `${first} 报告写入已落盘。算上主 OSD 已是三个中的两个，但 Alice 还收不到回复：${primary} 还要等 ${andZh(slower)}。因此速度取决于最慢的成员；换来的是，任何一个幸存的成员都拥有全部已确认的写入。`,
      ],
    })

    await t.untilDone(writing)
    const took = t.since(writing.startMs)
    t.chapter([ALICE, ...acting, pg], {
      en: [
        'Now it is safe',
        `All three copies are at ${version}, and after ${took} Alice has her answer. The power could fail everywhere now, and "hello" would stay. The write took six messages, and none of them went through a monitor. That is why more OSDs carry more writes.`,
      ],
      zh: [
        '现在安全了',
        `三个副本都到了 ${version}，Alice 在 ${took} 后得到确认。此刻即使全部断电，“hello”也不会丢。这次写入用了六条消息，没有一条经过监视器。所以 OSD 越多，集群能承受的写入就越多。`,
      ],
    })

    const { value } = await t.read('greeting')
    t.chapter([BOB, primary, pg], {
      en: [
        'A read needs one OSD',
        `Bob does the same sum, asks ${primary}, and gets "${value}". No replica is asked: every write passes the primary, so it knows the newest. But how does it know that it still is the primary? The lesson on leases tells.`,
      ],
      zh: [
        '读取只需一个 OSD',
        `Bob 做同样的计算，向 ${primary} 请求，读到“${value}”。不必询问副本：每次写入都经过主 OSD，它自然知道最新的值。可它怎么知道自己仍然是主？请看关于租约的那一课。`,
      ],
    })
  },
}
