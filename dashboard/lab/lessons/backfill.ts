// The lesson of a backfill: a new OSD is filled while the old members go on serving.
import { and, andZh } from './phrases.ts'
import { ALICE, expected, type Lesson } from './tutor.ts'

const OBJECTS = 24
const NEW = 'osd.3'

export const backfill: Lesson = {
  // One PG and one object at a time can be followed by eye.
  setup: { mons: 3, osds: 3, pgs: 4, size: 3, options: { osd_max_backfills: 1, osd_recovery_max_active: 1 } },
  challenge: {
    en: `Kill ${NEW} in the middle of the backfill. Is any object short of a copy? Or go the other way: mark an OSD out, and watch it drain.`,
    zh: `在回填中途终止 ${NEW}：有对象因此少了副本吗？也可以反过来，把一个 OSD 标记为 out，看它如何被腾空。`,
  },
  async teach(t) {
    const photos = await t.fill(OBJECTS)
    const old = t.pg(photos[0]?.pg).acting.toSorted()
    t.chapter(old, {
      en: [
        'Everything everywhere',
        `Alice has stored ${OBJECTS} photos in four PGs. With three copies on three OSDs, each OSD holds everything. We add a fourth with an empty disk. Nobody will tell it what to fetch: the map alone sets the data moving.`,
      ],
      zh: [
        '每块盘上都有全部数据',
        `Alice 在四个 PG 中存了 ${OBJECTS} 张照片。三个副本、三个 OSD，所以每个 OSD 都存着全部数据。我们再加入一个带空盘的 OSD。没有人告诉它该取什么：仅凭集群图，数据就会动起来。`,
      ],
    })

    await t.act({ kind: 'add-osd' })
    const gained = (): string[] => t.scene.pgs.filter(({ up }) => up.includes(NEW)).map(({ id }) => id)
    await t.until(() => gained().length > 0)
    const moving = gained()
    t.chapter([NEW, ...moving], {
      en: [
        'CRUSH gives it a share',
        `${NEW} is in map ${t.scene.epoch}, and CRUSH now names it for ${and(moving)}. It takes the place of one old member there. So ${moving.length} of the 12 copies of PGs must move, and all others stay. The members that CRUSH wants are called the up set.`,
      ],
      zh: [
        'CRUSH 分给它一份',
        `${NEW} 出现在第 ${t.scene.epoch} 版集群图中，CRUSH 把 ${andZh(moving)} 分给了它，各顶替一个旧成员。于是 12 份 PG 副本中有 ${moving.length} 份要搬家，其余原地不动。CRUSH 选出的这组成员叫 up 集合。`,
      ],
    })

    await t.until(() => moving.every((id) => !t.pg(id).acting.includes(NEW)))
    t.chapter([...old, ...moving], {
      en: [
        'The old members stay on duty',
        `An empty OSD is no copy. Peering has found that out, and asked the monitors for an exception in the map (pg_temp): ${and(old)} go on serving. They are the acting set. A PG whose two sets differ is "remapped". It still has three whole copies.`,
      ],
      zh: [
        '旧成员继续值班',
        `空的 OSD 算不上副本。peering 发现了这一点，便请监视器在集群图中加一条例外（pg_temp）：仍由 ${andZh(old)} 提供服务，它们叫 acting 集合。两个集合不一致的 PG 处于 remapped 状态，但依然有三份完整的副本。`,
      ],
    })

    const { from: primary, summary } = await t.untilSent('PgPush')
    const photo = expected(photos.find(({ pg, object }) => summary.startsWith(`${pg} ${object} `)))
    const { id: pg, up } = t.pg(photo.pg)
    const leaving = expected(old.find((osd) => !up.includes(osd)))
    t.chapter([primary, NEW, pg], {
      en: [
        'Object by object',
        `A log holds only the latest writes, so it is no way to fill an empty disk. ${primary} walks through all of ${pg} in the order of the hashes, and pushes each object, ${photo.object} first. This is backfill. It has reserved its turn before: here ${NEW} takes one PG at a time.`,
      ],
      zh: [
        '逐个对象复制',
        `日志只保留最近的写入，靠它填不满一块空盘。${primary} 按哈希顺序遍历整个 ${pg}，逐个推送对象，第一个是 ${photo.object}。这就是回填。开始前它已预约了名额：这里 ${NEW} 一次只接收一个 PG。`,
      ],
    })

    const writing = await t.begin({ kind: 'write', client: ALICE, object: photo.object, value: 'retouched' })
    await t.untilDone(writing)
    t.chapter([ALICE, NEW, pg], {
      en: [
        'Clients go on',
        `Alice changes that very photo, and has her answer in ${t.since(writing.startMs)}. The write has gone to ${NEW} too. The rule is simple: an object that the walk has passed is changed there at once. For any other the write is only logged, since the walk will bring the newest anyway.`,
      ],
      zh: [
        '客户端照常工作',
        `Alice 偏偏修改了这张照片，${t.since(writing.startMs)} 后就得到确认。这次写入也发给了 ${NEW}。规则很简单：已遍历过的对象，在那里立即修改；还没轮到的只记日志，反正遍历到时会带去最新的内容。`,
      ],
    })

    await t.until(() => t.pg(pg).acting.includes(NEW))
    t.chapter([NEW, leaving, pg], {
      en: [
        'The change of guard',
        `${NEW} has all of ${pg}. The exception is gone from map ${t.scene.epoch}, and ${and(up)} take over. ${leaving} is no member any more, yet it keeps its copy until the new members have peered and are clean.`,
      ],
      zh: [
        '换岗',
        `${NEW} 已拥有 ${pg} 的全部对象。第 ${t.scene.epoch} 版集群图撤销了例外，由 ${andZh(up)} 接手。${leaving} 不再是成员，但它会保留副本，直到新成员完成 peering 并达到 clean。`,
      ],
    })

    await t.untilClean()
    const held = moving.reduce((sum, id) => sum + expected(t.copy(id, NEW)).objects, 0)
    t.chapter([NEW, ...moving], {
      en: [
        'Copy first, delete last',
        `All PGs are active+clean, and the spare copies are deleted (PgRemove). ${NEW} holds ${held} of the ${OBJECTS} photos. At no moment did a photo have fewer than three copies. The same steps replace a disk that is lost for good.`,
      ],
      zh: [
        '先复制，后删除',
        `所有 PG 都回到 active+clean，多余的副本已被删除（PgRemove）。${OBJECTS} 张照片中有 ${held} 张存到了 ${NEW} 上。整个过程中，每张照片始终不少于三份。替换一块彻底损坏的磁盘，用的也是这套步骤。`,
      ],
    })
  },
}
