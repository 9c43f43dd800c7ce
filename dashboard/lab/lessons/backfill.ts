// The backfill lesson: a new OSD is filled while the existing OSDs continue to serve.
import { and, andZh } from './phrases.ts'
import { ALICE, expected, type Lesson } from './tutor.ts'

const OBJECTS = 24
const NEW = 'osd.3'

export const backfill: Lesson = {
  // One PG and one object at a time, so that the user can follow the backfill.
  setup: { mons: 3, osds: 3, pgs: 4, size: 3, options: { osd_max_backfills: 1, osd_recovery_max_active: 1 } },
  challenge: {
    en: `Kill ${NEW} during the backfill. Does any object lose a replica? Then try the reverse: mark an OSD out and watch it drain.`,
    zh: `在回填过程中终止 ${NEW}，会有对象缺少副本吗？再试试相反的操作：把一个 OSD 标记为 out，观察它的数据如何迁出。`,
  },
  async teach(t) {
    const photos = await t.fill(OBJECTS)
    const old = t.pg(photos[0]?.pg).acting.toSorted()
    t.chapter(old, {
      en: [
        'Every OSD holds all the data',
        `Alice has stored ${OBJECTS} photos in four PGs. With three replicas on three OSDs, each OSD holds all of them. We now add a fourth OSD with an empty disk. No command is needed: the map change alone starts the data movement.`,
      ],
      zh: [
        '每个 OSD 都存有全部数据',
        `Alice 在四个 PG 中存了 ${OBJECTS} 张照片。三个副本分布在三个 OSD 上，所以每个 OSD 都存有全部照片。现在添加第四个 OSD，它的磁盘是空的。不需要任何命令告诉它该取哪些数据：集群图一变更，数据就会开始迁移。`,
      ],
    })

    await t.act({ kind: 'add-osd' })
    const gained = (): string[] => t.scene.pgs.filter(({ up }) => up.includes(NEW)).map(({ id }) => id)
    await t.until(() => gained().length > 0)
    const moving = gained()
    t.chapter([NEW, ...moving], {
      en: [
        'CRUSH assigns PGs to the new OSD',
        `${NEW} joins in map epoch ${t.scene.epoch}, and CRUSH now maps ${and(moving)} to it. In each of these PGs it replaces one existing OSD. So ${moving.length} of the 12 PG replicas must move, and the rest stay in place. The OSDs that CRUSH chooses for a PG are called its up set.`,
      ],
      zh: [
        'CRUSH 为新 OSD 分配 PG',
        `${NEW} 在第 ${t.scene.epoch} 版集群图中加入，CRUSH 把 ${andZh(moving)} 映射到它，在每个 PG 中替换一个原有的 OSD。因此 12 个 PG 副本中有 ${moving.length} 个需要迁移，其余保持不动。CRUSH 为一个 PG 选出的 OSD 称为 up 集合。`,
      ],
    })

    await t.until(() => moving.every((id) => !t.pg(id).acting.includes(NEW)))
    t.chapter([...old, ...moving], {
      en: [
        'The existing OSDs keep serving',
        `An empty OSD cannot serve data. The primary detects this during peering and asks the monitors for a temporary mapping (pg_temp), so ${and(old)} continue to serve. They are the acting set. A PG whose up set and acting set differ is "remapped". It still has three complete replicas.`,
      ],
      zh: [
        '原有的 OSD 继续提供服务',
        `空的 OSD 无法提供数据。主 OSD 在互联（peering）时发现这一点，便向监视器申请临时映射（pg_temp），由 ${andZh(old)} 继续提供服务，它们称为 acting 集合。up 集合与 acting 集合不同的 PG 处于 remapped 状态，但仍有三个完整的副本。`,
      ],
    })

    const { from: primary, summary } = await t.untilSent('PgPush')
    const photo = expected(photos.find(({ pg, object }) => summary.startsWith(`${pg} ${object} `)))
    const { id: pg, up } = t.pg(photo.pg)
    const leaving = expected(old.find((osd) => !up.includes(osd)))
    t.chapter([primary, NEW, pg], {
      en: [
        'Backfill copies every object',
        `The PG log holds only recent writes, so it cannot fill an empty disk. Instead, ${primary} scans all of PG ${pg} in hash order and pushes each object, starting with ${photo.object}. This is backfill. It needs a reservation first: in this lesson, ${NEW} accepts one PG at a time.`,
      ],
      zh: [
        '回填会复制每个对象',
        `PG 日志只保留最近的写入，无法用来填充空盘。因此 ${primary} 按哈希顺序扫描整个 PG ${pg}，从 ${photo.object} 开始逐个推送对象，这就是回填（backfill）。回填需要先预留名额：在本课中，${NEW} 一次只接收一个 PG。`,
      ],
    })

    const writing = await t.begin({ kind: 'write', client: ALICE, object: photo.object, value: 'retouched' })
    await t.untilDone(writing)
    t.chapter([ALICE, NEW, pg], {
      en: [
        'Client I/O continues',
        `Alice overwrites that same photo, and the write completes in ${t.since(writing.startMs)}. The write is also sent to ${NEW}. If backfill has already copied an object, ${NEW} applies the write immediately. Otherwise it only logs the write, because backfill will copy the latest version later.`,
      ],
      zh: [
        '客户端读写不受影响',
        `Alice 覆盖写入同一张照片，用时 ${t.since(writing.startMs)}。这次写入也发给了 ${NEW}。如果对象已经回填，${NEW} 会立即应用写入；否则只记录日志，因为回填稍后会复制最新版本。`,
      ],
    })

    await t.until(() => t.pg(pg).acting.includes(NEW))
    t.chapter([NEW, leaving, pg], {
      en: [
        'The new acting set takes over',
        `${NEW} now has all of PG ${pg}. Map epoch ${t.scene.epoch} removes the temporary mapping, and ${and(up)} take over. ${leaving} has left the acting set, but keeps its replica until the new acting set has peered and is clean.`,
      ],
      zh: [
        '新的 acting 集合接管',
        `${NEW} 已拥有 PG ${pg} 的全部对象。第 ${t.scene.epoch} 版集群图取消了临时映射，由 ${andZh(up)} 接管。${leaving} 已离开 acting 集合，但会保留副本，直到新的 acting 集合完成互联并达到 clean 状态。`,
      ],
    })

    await t.untilClean()
    const held = moving.reduce((sum, id) => sum + expected(t.copy(id, NEW)).objects, 0)
    t.chapter([NEW, ...moving], {
      en: [
        'Copy first, delete last',
        `All PGs are active+clean, and the surplus replicas have been deleted (PgRemove). ${NEW} holds ${held} of the ${OBJECTS} photos. No photo ever had fewer than three replicas. The cluster uses the same steps to replace a failed disk.`,
      ],
      zh: [
        '先复制，后删除',
        `所有 PG 都已恢复为 active+clean，多余的副本已删除（PgRemove）。${OBJECTS} 张照片中有 ${held} 张存放在 ${NEW} 上。整个过程中，每张照片的副本始终不少于三个。更换故障磁盘时，集群执行的也是这些步骤。`,
      ],
    })
  },
}
