// The PG split lesson: pg_num splits PGs in place, and pgp_num then moves the new PGs.
import { ADMIN } from '../machine/runs/sandbox.ts'
import { and, andZh } from './phrases.ts'
import { BOB, expected, type Lesson } from './tutor.ts'

const OBJECTS = 16
const PARENTS = ['1.0', '1.1']
const CHILDREN = ['1.2', '1.3']

export const split: Lesson = {
  setup: { mons: 3, osds: 6, pgs: 2, size: 2 },
  challenge: {
    en: 'Kill an OSD, split the PGs again, and then start the OSD. It has missed the split. What does it do with its old PGs?',
    zh: '先终止一个 OSD，再次分裂 PG，然后启动该 OSD。它错过了这次分裂，会怎样处理原有的 PG？',
  },
  async teach(t) {
    const photos = await t.fill(OBJECTS)
    const used = (): string[] => [...new Set(t.scene.pgs.flatMap(({ up }) => up))].sort()
    const before = used()
    t.chapter(PARENTS, {
      en: [
        'Too few PGs',
        `This pool stores ${OBJECTS} photos in two PGs, with two replicas each. The last bit of the name's hash selects the PG: 0 means 1.0, and 1 means 1.1. CRUSH places whole PGs, so only ${before.length} of the six OSDs hold data. The pool needs more PGs, not more disks.`,
      ],
      zh: [
        'PG 太少',
        `这个存储池的 ${OBJECTS} 张照片存放在两个 PG 中，各有两个副本。名称哈希值的最后一位决定 PG：0 对应 1.0，1 对应 1.1。CRUSH 以整个 PG 为单位放置数据，所以六个 OSD 中只有 ${before.length} 个存有数据。这个存储池需要的是更多 PG，而不是更多磁盘。`,
      ],
    })

    await t.act({ kind: 'split' })
    await t.until(() => t.scene.pgs.length === 4)
    t.chapter([ADMIN, ...CHILDREN], {
      en: [
        'One more bit',
        `The administrator requests four PGs, and map epoch ${t.scene.epoch} sets pg_num to 4. The last two bits of the hash now select the PG. Objects in 1.0 stay there if their hash ends in 00, and belong to 1.2 if it ends in 10. Likewise, 1.3 splits from 1.1. Each new PG has one parent, and no object moves between the old PGs.`,
      ],
      zh: [
        '多取一位',
        `管理员要求增加到四个，第 ${t.scene.epoch} 版集群图中 pg_num 变为 4。现在要看哈希值的最后两位：1.0 中以 00 结尾的对象留下，以 10 结尾的归 1.2；同理，1.1 分出 1.3。每个新 PG 只有一个父 PG，旧 PG 之间不交换任何对象。`,
      ],
    })

    await t.until(() => CHILDREN.every((id) => t.pg(id).copies.length >= 2))
    const { acting } = t.pg('1.0')
    t.chapter([...acting, '1.0', '1.2'], {
      en: [
        'Each OSD splits its own replica',
        `On receiving this map, ${and(acting)} have each split PG 1.0 in two. No object has crossed the network or moved on disk, because the store sorts objects so that a child PG is the second half of its parent. The OSD only splits the log and records the boundary.`,
      ],
      zh: [
        '各 OSD 就地切分',
        `读到这份图后，${andZh(acting)} 各自把 1.0 一分为二。没有对象经过网络，甚至不必在磁盘上挪动：按对象的存放顺序，子 PG 恰好是父 PG 的后一半。要做的只是拆分日志，再记下一条边界。`,
      ],
    })

    const { id: moved, up } = await t.until(() => t.scene.pgs.find((pg) => pg.up.some((osd) => !t.copy(pg.id, osd))))
    t.chapter([moved, ...up], {
      en: [
        'The new PGs get their own OSDs',
        `So far, the child PGs share their parents' OSDs, which does not spread the load. A second setting, pgp_num, is the number of PGs that CRUSH places separately. The monitors have now raised it too, and map epoch ${t.scene.epoch} places PG ${moved} on ${and(up)}.`,
      ],
      zh: [
        '新的 PG 分配到各自的 OSD',
        `到目前为止，子 PG 与父 PG 使用相同的 OSD，负载并未分散。另一个参数 pgp_num 表示 CRUSH 单独放置的 PG 数量。现在监视器把它也调高了，第 ${t.scene.epoch} 版集群图把 PG ${moved} 放到 ${andZh(up)} 上。`,
      ],
    })

    const { from, to, summary } = await t.untilSent('PgPush')
    const photo = expected(photos.find(({ object }) => summary.includes(` ${object} `)))
    t.chapter([from, to], {
      en: [
        'The data moves',
        `${from} sends ${photo.object} to ${to} in an ordinary backfill. This is why there are two settings: splitting is cheap, but moving data is expensive, so a large cluster raises pgp_num gradually. The parent PGs do not move.`,
      ],
      zh: [
        '数据开始迁移',
        `${from} 通过普通的回填把 ${photo.object} 发给 ${to}。之所以有两个参数，是因为分裂的开销很小，迁移数据的开销却很大，所以大集群会逐步调高 pgp_num。父 PG 不会迁移。`,
      ],
    })

    await t.untilClean()
    await t.read(photo.object)
    // The first read may have begun under the old map.
    const { pg, value } = await t.read(photo.object)
    t.chapter([BOB, expected(pg)], {
      en: [
        'Same name, new location',
        `Four clean PGs are now spread over ${used().length} OSDs. Alice wrote ${photo.object} to PG ${photo.pg}. Bob hashes the same name, gets PG ${pg} from the new map, and reads "${value}". No object index had to be updated, because RADOS does not have one.`,
      ],
      zh: [
        '名称不变，位置改变',
        `四个 clean 的 PG 分布在 ${used().length} 个 OSD 上。当初 Alice 把 ${photo.object} 写进了 ${photo.pg}；Bob 对同一个名称做哈希，按新图算出 ${pg}，读到“${value}”。不需要更新任何对象索引，因为根本就没有索引。`,
      ],
    })
  },
}
