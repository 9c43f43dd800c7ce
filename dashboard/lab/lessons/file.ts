// The file lesson: from a path to an inode through the metadata server, and from the inode and an offset to an OSD.
import { defaultShape } from '../../../src/lab-contract/types.ts'
import { and, andZh } from './phrases.ts'
import { ALICE, BOB, type Lesson } from './tutor.ts'

const MDS = 'mds.a'
const PATH = '/notes.txt'

export const file: Lesson = {
  setup: { ...defaultShape, service: async () => (await import('../machine/runs/services/file-system.ts')).fileSystemService },
  challenge: {
    en: `In this lesson, an object name is a path with an optional offset. Read "${PATH}+5M", which was never written. Then pause ${MDS}. Can Bob still read the file? Can Alice create another?`,
    zh: `在本课中，对象名是路径，可附带偏移量。读取从未写入过的“${PATH}+5M”。然后暂停 ${MDS}。Bob 还能读这个文件吗？Alice 还能创建新文件吗？`,
  },
  async teach(t) {
    t.chapter([ALICE, MDS], {
      en: [
        'Names and data take different paths',
        `Alice and Bob have mounted a file system. The metadata server ${MDS} manages its names, directories and inodes, and keeps them in pool 1. File data is in pool 2. Alice wants to write "hello" to the new file "${PATH}".`,
      ],
      zh: [
        '名称与数据走不同的路径',
        `Alice 和 Bob 挂载了同一个文件系统。元数据服务器 ${MDS} 管理名称、目录和 inode，并把它们存放在存储池 1 中。文件数据在存储池 2 中。Alice 要把“hello”写入新文件“${PATH}”。`,
      ],
    })

    const writing = await t.begin({ kind: 'write', client: ALICE, object: PATH, value: 'hello' })
    await t.untilSent('ClientReply')
    t.chapter([ALICE, MDS], {
      en: [
        'The path gives an inode',
        `${MDS} creates the file. Its reply has an inode number, a layout with an object size of 4 MiB, and capabilities that allow Alice to write. The reply has no list of blocks or OSDs, because the metadata server does not track where data is stored.`,
      ],
      zh: [
        '由路径得到 inode',
        `${MDS} 创建了文件。它的应答包含 inode 号、对象大小为 4 MiB 的布局，以及允许 Alice 写入的权能。应答中没有块或 OSD 的列表，因为元数据服务器并不记录数据存放在哪里。`,
      ],
    })

    const first = await t.untilRequest(ALICE, '.')
    const [inode] = first.object.split('.')
    const { acting } = t.pg(first.pg)
    t.chapter([ALICE, ...acting, first.pg], {
      en: [
        'The inode and the offset name an object',
        `The inode number is 0x${inode}, and byte 0 is in the file's first object, so the object's name is "${first.object}". It hashes to PG ${first.pg}, which CRUSH maps to ${and(acting)}. Alice sends the data directly to ${first.osd}. The path is not part of the name, so renaming a file moves no data.`,
      ],
      zh: [
        'inode 与偏移量组成对象名',
        `inode 号是 0x${inode}，第 0 字节位于文件的第一个对象中，所以对象名是“${first.object}”。它哈希到 PG ${first.pg}，CRUSH 再把该 PG 映射到 ${andZh(acting)}。Alice 把数据直接发给 ${first.osd}。路径不是对象名的一部分，所以重命名文件不会移动数据。`,
      ],
    })

    const journal = await t.untilRequest(MDS, '200.')
    t.chapter([MDS, journal.osd, journal.pg], {
      en: [
        'Metadata is stored in RADOS too',
        `${MDS} has no disk of its own. It appends the new name to its journal, the object "${journal.object}" in PG ${journal.pg} on ${journal.osd}. Alice's fsync waits for this write. If the metadata server fails, its successor replays the journal.`,
      ],
      zh: [
        '元数据同样存放在 RADOS 中',
        `${MDS} 没有自己的磁盘。它把新名称追加到日志中，即 ${journal.osd} 上 PG ${journal.pg} 里的对象“${journal.object}”。Alice 的 fsync 要等待这次写入。如果元数据服务器发生故障，接替者会重放日志。`,
      ],
    })

    await t.untilDone(writing)
    const further = await t.begin({ kind: 'write', client: ALICE, object: `${PATH}+9M`, value: 'far away' })
    const third = await t.untilRequest(ALICE, `${inode}.`)
    t.chapter([ALICE, third.osd, third.pg], {
      en: [
        'Another offset, another object',
        `Alice writes at 9 MiB. Divided by 4 MiB, that is 1 MiB into object number 2: "${third.object}". This name is hashed separately, to PG ${third.pg} with the primary ${third.osd}. Object number 1 is not created. It is a hole, which takes no space and reads as zeros.`,
      ],
      zh: [
        '不同的偏移量，不同的对象',
        `Alice 在 9 MiB 处写入。除以 4 MiB，即 2 号对象“${third.object}”内的 1 MiB 处。这个名称单独哈希，得到 PG ${third.pg}，主 OSD 是 ${third.osd}。1 号对象不会被创建。它是一个空洞，不占空间，读出来全是零。`,
      ],
    })

    await t.untilDone(further)
    const { value } = await t.read(`${PATH}+9M`)
    t.chapter([BOB, MDS, third.osd, third.pg], {
      en: [
        'A reader takes the same steps',
        `Bob gets the inode from ${MDS}, computes the same object name, and reads "${value}" from ${third.osd}. File data never passes through the metadata server, so throughput grows with the number of OSDs.`,
      ],
      zh: [
        '读取者经过同样的步骤',
        `Bob 从 ${MDS} 得到 inode，算出同样的对象名，从 ${third.osd} 读到“${value}”。文件数据从不经过元数据服务器，所以吞吐量随 OSD 的数量增长。`,
      ],
    })
  },
}
