// The lesson of a split: pg_num divides PGs where they lie, and pgp_num then moves the new ones.
import { ADMIN } from '../machine/runs/sandbox.ts'
import { and, andZh } from './phrases.ts'
import { BOB, expected, type Lesson } from './tutor.ts'

const OBJECTS = 16
const PARENTS = ['1.0', '1.1']
const CHILDREN = ['1.2', '1.3']

export const split: Lesson = {
  setup: { mons: 3, osds: 6, pgs: 2, size: 2 },
  challenge: {
    en: 'Kill an OSD, split again, and start the OSD afterwards. It has missed the split: what does it do with its old PGs?',
    zh: '先终止一个 OSD，再分裂一次，然后启动它。它错过了这次分裂，会怎样处理手里的旧 PG？',
  },
  async teach(t) {
    const photos = await t.fill(OBJECTS)
    const used = (): string[] => [...new Set(t.scene.pgs.flatMap(({ up }) => up))].sort()
    const before = used()
    t.chapter(PARENTS, {
      en: [
        'Too few PGs',
        `This pool has ${OBJECTS} photos in two PGs, with two copies each. The last bit of a name's hash picks the PG: 0 is 1.0, and 1 is 1.1. Data is placed by whole PGs, so only ${before.length} of the six OSDs have any work. More disks would not help. More PGs would.`,
      ],
      zh: [
        'PG 太少',
        `这个存储池有 ${OBJECTS} 张照片，分在两个 PG 中，各存两份。名字哈希值的最后一位决定 PG：0 属于 1.0，1 属于 1.1。数据以整个 PG 为单位放置，所以六个 OSD 中只有 ${before.length} 个在干活。加磁盘没有用，得加 PG。`,
      ],
    })

    await t.act({ kind: 'split' })
    await t.until(() => t.scene.pgs.length === 4)
    t.chapter([ADMIN, ...CHILDREN], {
      en: [
        'One more bit',
        `The administrator asks for four, and map ${t.scene.epoch} has pg_num 4. Now the last two bits count. Of the objects in 1.0, those that end in 00 stay, and those in 10 belong to 1.2. Likewise 1.1 gives 1.3. Each new PG has one parent, and nothing is shuffled between the old ones.`,
      ],
      zh: [
        '多看一位',
        `管理员要求增加到四个，第 ${t.scene.epoch} 版集群图中 pg_num 变为 4。现在要看哈希值的最后两位：1.0 中以 00 结尾的对象留下，以 10 结尾的归 1.2；同理，1.1 分出 1.3。每个新 PG 只有一个父 PG，旧 PG 之间不交换任何对象。`,
      ],
    })

    await t.until(() => CHILDREN.every((id) => t.pg(id).copies.length >= 2))
    const { acting } = t.pg('1.0')
    t.chapter([...acting, '1.0', '1.2'], {
      en: [
        'Each OSD cuts its own copy',
        `On reading that map, ${and(acting)} have each cut 1.0 in two. No object has crossed the network, or even moved on a disk: a store keeps objects in an order in which a child is the second half of its parent. Only the log is divided, and a boundary is written.`,
      ],
      zh: [
        '各 OSD 就地切分',
        `读到这份图后，${andZh(acting)} 各自把 1.0 一分为二。没有对象经过网络，甚至不必在磁盘上挪动：按对象的存放顺序，子 PG 恰好是父 PG 的后一半。要做的只是拆分日志，再记下一条边界。`,
      ],
    })

    const { id: moved, up } = await t.until(() => t.scene.pgs.find((pg) => pg.up.some((osd) => !t.copy(pg.id, osd))))
    t.chapter([moved, ...up], {
      en: [
        'A place of their own',
        `So far the children lay with their parents, which spreads no load. A second number, pgp_num, says how many PGs CRUSH tells apart. The monitors have now raised it too, and by map ${t.scene.epoch}, ${moved} belongs on ${and(up)}.`,
      ],
      zh: [
        '各得其所',
        `到目前为止，子 PG 还和父 PG 在一起，负载并未分散。另一个数 pgp_num 决定 CRUSH 区分多少个 PG。现在监视器把它也调高了：按第 ${t.scene.epoch} 版集群图，${moved} 应当位于 ${andZh(up)}。`,
      ],
    })

    const { from, to, summary } = await t.untilSent('PgPush')
    const photo = expected(photos.find(({ object }) => summary.includes(` ${object} `)))
    t.chapter([from, to], {
      en: [
        'Only now does data move',
        `${from} sends ${photo.object} to ${to}: an ordinary backfill. That is why there are two numbers. Splitting is cheap and moving is not, so a large cluster raises pgp_num a little at a time. The parents do not move at all.`,
      ],
      zh: [
        '这时数据才搬家',
        `${from} 把 ${photo.object} 发给 ${to}，这就是一次普通的回填。之所以要有两个数，是因为分裂很便宜，搬数据却不便宜，所以大集群会一点一点地调高 pgp_num。父 PG 则完全不动。`,
      ],
    })

    await t.untilClean()
    await t.read(photo.object)
    // The first read may have begun under the old map.
    const { pg, value } = await t.read(photo.object)
    t.chapter([BOB, expected(pg)], {
      en: [
        'Same name, new place',
        `Four clean PGs lie on ${used().length} OSDs. Alice wrote ${photo.object} to ${photo.pg}. Bob hashes the same name, finds ${pg} by the new map, and reads "${value}". No index of objects had to be changed, because there is none.`,
      ],
      zh: [
        '名字没变，位置变了',
        `四个 clean 的 PG 分布在 ${used().length} 个 OSD 上。当初 Alice 把 ${photo.object} 写进了 ${photo.pg}；Bob 对同一个名字做哈希，按新图算出 ${pg}，读到“${value}”。不需要更新任何对象索引，因为根本就没有索引。`,
      ],
    })
  },
}
