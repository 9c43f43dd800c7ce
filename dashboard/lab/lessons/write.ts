// The write lesson: from the client to the primary, to the replicas' disks, and back.
import { defaultShape } from '../../../src/lab-contract/types.ts'
import { and, andZh } from './phrases.ts'
import { ALICE, BOB, type Lesson } from './tutor.ts'

export const write: Lesson = {
  setup: defaultShape,
  challenge: {
    en: 'Go back to the third chapter and pause a replica before the write reaches it. How long does the write block, and what unblocks it?',
    zh: '回到第三节，在写入到达之前暂停一个副本。写入会阻塞多久？是什么解除了阻塞？',
  },
  async teach(t) {
    t.chapter([ALICE], {
      en: [
        'The parts of the cluster',
        'Four OSDs store the data, each on its own disk. Three monitors maintain the cluster map, which lists the OSDs. Objects are divided into four placement groups (PGs), and each PG is stored on three OSDs. The client Alice has a copy of the map and wants to write "hello" to the object "greeting".',
      ],
      zh: [
        '集群的组成',
        '四个 OSD 各用一块磁盘存储数据。三个监视器维护集群图，图中列出了所有 OSD。对象被分到四个归置组（PG）中，每个 PG 存放在三个 OSD 上。客户端 Alice 持有一份集群图，她要把“hello”写入对象“greeting”。',
      ],
    })

    const writing = await t.begin({ kind: 'write', client: ALICE, object: 'greeting', value: 'hello' })
    const { to: primary } = await t.untilSent('OsdOp')
    const { id: pg, acting } = t.pg(writing.pg)
    const replicas = acting.slice(1)
    t.chapter([ALICE, primary, pg], {
      en: [
        'Alice computes the location',
        `There is no table of object locations. Alice hashes the object name and gets PG ${pg}. From the PG and the map, the CRUSH algorithm computes the OSDs: ${and(acting)}. Every client with this map gets the same result. The first OSD, ${primary}, is the primary, and Alice sends the write only to it.`,
      ],
      zh: [
        'Alice 计算对象的位置',
        `没有哪张表记录对象的位置。Alice 对名称做哈希，得到 PG ${pg}；再由 CRUSH 函数根据集群图算出 ${andZh(acting)}。任何人用同一份图都会得到同样的结果。排在第一的 ${primary} 是主 OSD，她只把写请求发给它。`,
      ],
    })

    await t.until(() => t.sent('RepOp').length === replicas.length)
    const version = t.copy(pg, primary)?.version
    t.chapter([...acting, pg], {
      en: [
        'The primary assigns a version',
        `${primary} adds the write to the PG log as version ${version}: the map epoch, followed by a counter. Only the primary assigns versions, so all replicas apply writes in the same order. While writing to its own disk, it sends the write to the replicas, ${and(replicas)}. Select a RepOp message to see "hello" inside.`,
      ],
      zh: [
        '主 OSD 分配版本号',
        `${primary} 把这次写入记入 PG 日志，版本号为 ${version}：前面是集群图的版本，后面是计数器。只有主 OSD 能分配版本号，所以各副本按相同的顺序应用写入。它在写本地磁盘的同时，把写入发给副本 ${andZh(replicas)}。选择一条 RepOp 消息，就能看到其中的“hello”。`,
      ],
    })

    const { from: first } = await t.until(() => t.sent('RepOpReply').find(({ fate }) => fate === 'delivered'))
    const slower = replicas.filter((osd) => osd !== first)
    t.chapter([primary, ...slower, pg], {
      en: [
        'A majority is not enough',
        `${first} reports that the write is on its disk. With the primary, that would be two of three, but Alice gets no reply yet: ${primary} also waits for ${and(slower)}. So the slowest replica determines the latency. In return, any single surviving replica has every acknowledged write.`,
      ],
      zh: [
        '多数还不够',
        `${first} 报告写入已落盘。算上主 OSD 已是三个中的两个，但 Alice 还不会收到应答：${primary} 还要等待 ${andZh(slower)}。因此延迟取决于最慢的副本。好处是，任何一个幸存的副本都拥有全部已确认的写入。`,
      ],
    })

    await t.untilDone(writing)
    const took = t.since(writing.startMs)
    t.chapter([ALICE, ...acting, pg], {
      en: [
        'The write is durable',
        `All three replicas are at version ${version}, and Alice receives the acknowledgement after ${took}. "hello" would now survive a power failure of the whole cluster. The write took six messages, and none passed through a monitor. This is why write throughput grows with the number of OSDs.`,
      ],
      zh: [
        '写入已持久化',
        `三个副本都到了 ${version}，Alice 在 ${took} 后得到确认。此刻即使全部断电，“hello”也不会丢。这次写入用了六条消息，没有一条经过监视器。所以 OSD 越多，集群能承受的写入就越多。`,
      ],
    })

    const { value } = await t.read('greeting')
    t.chapter([BOB, primary, pg], {
      en: [
        'A read needs one OSD',
        `Bob computes the same location, sends a read to ${primary}, and gets "${value}". The replicas are not involved: every write passes through the primary, so it has the latest value. The lesson on leases explains how an OSD can be sure that it is still the primary.`,
      ],
      zh: [
        '读取只需一个 OSD',
        `Bob 算出同样的位置，向 ${primary} 发送读请求，读到“${value}”。读取不涉及副本：每次写入都经过主 OSD，所以它总有最新的值。至于 OSD 如何确定自己仍是主 OSD，请看关于租约的那一课。`,
      ],
    })
  },
}
