// The image lesson: from an image name to its ID and header, and from an offset to a data object.
import { defaultShape } from '../../../src/lab-contract/types.ts'
import { IMAGE } from '../machine/runs/services/contents.ts'
import { and, andZh } from './phrases.ts'
import { ALICE, BOB, expected, type Lesson } from './tutor.ts'

export const imageBlock: Lesson = {
  setup: { ...defaultShape, service: async () => (await import('../machine/runs/services/image.ts')).imageService },
  challenge: {
    en: 'In this lesson, an object name is an offset, such as 512, 4K or 9M. Write "hello" at 4194302, two bytes before the end of the first object. How many requests does that take?',
    zh: '在本课中，对象名是偏移量，例如 512、4K 或 9M。在 4194302 处（第一个对象结束前两个字节）写入“hello”。这需要几个请求？',
  },
  async teach(t) {
    t.chapter([ALICE], {
      en: [
        'A disk without a server',
        `The pool holds an empty block image of 1 GiB, named "${IMAGE}". No daemon manages images: the client library turns reads and writes of blocks into requests for RADOS objects. Alice wants to write "hello" at an offset of 9 MiB.`,
      ],
      zh: [
        '没有服务器的磁盘',
        `存储池中有一个名为“${IMAGE}”的空白块映像，大小为 1 GiB。没有任何守护进程管理映像：客户端库把对块的读写转换为对 RADOS 对象的请求。Alice 要在 9 MiB 的偏移处写入“hello”。`,
      ],
    })

    const writing = await t.begin({ kind: 'write', client: ALICE, object: '9M', value: 'hello' })
    const named = await t.untilRequest(ALICE, 'rbd_id.')
    t.chapter([ALICE, named.osd, named.pg], {
      en: [
        'The name gives an ID',
        `To open the image, Alice reads "${named.object}", which hashes to PG ${named.pg} on ${named.osd}. This object contains the image's ID. The header and the data objects are named after the ID, so renaming an image moves no data.`,
      ],
      zh: [
        '由名称得到 ID',
        `为了打开映像，Alice 读取“${named.object}”，它哈希到 ${named.osd} 上的 PG ${named.pg}。这个对象存放映像的 ID。头对象和数据对象都以 ID 命名，所以重命名映像不会移动数据。`,
      ],
    })

    const header = await t.untilRequest(ALICE, 'rbd_header.')
    t.chapter([ALICE, header.osd, header.pg], {
      en: [
        'The header gives the layout',
        `"${header.object}" on ${header.osd} records the image's size, its snapshots and its object size of 4 MiB. It has no table of blocks. Alice keeps the header in memory and watches the object, so that she is notified of a resize or a snapshot.`,
      ],
      zh: [
        '由头对象得到布局',
        `${header.osd} 上的“${header.object}”记录了映像的大小、快照和 4 MiB 的对象大小。其中没有块映射表。Alice 把头对象保存在内存中并监视它，这样在调整大小或创建快照时就会收到通知。`,
      ],
    })

    const data = await t.untilRequest(ALICE, 'rbd_data.')
    const { acting } = t.pg(data.pg)
    t.chapter([ALICE, ...acting, data.pg], {
      en: [
        'A division finds the object',
        `9 MiB divided by 4 MiB is object number 2, with a remainder of 1 MiB. Alice writes at that position in "${data.object}". The name hashes to PG ${data.pg}, which CRUSH maps to ${and(acting)}. This write creates the object.`,
      ],
      zh: [
        '一次除法即可找到对象',
        `9 MiB 除以 4 MiB，得到 2 号对象，余 1 MiB。Alice 在“${data.object}”的这个位置写入。该名称哈希到 PG ${data.pg}，CRUSH 再把该 PG 映射到 ${andZh(acting)}。这次写入会创建该对象。`,
      ],
    })

    await t.untilDone(writing)
    const { value } = await t.read('9M')
    t.chapter([BOB, data.osd, data.pg], {
      en: [
        'Any client can find the block',
        `Bob opens the image in the same way, computes the same name, and reads "${value}" from ${data.osd}. The object ends before the requested range does, so the library checks once that the image has not been shrunk or removed. While the image stays open, reading a block costs one request. A virtual machine can therefore move to another host without copying its disk.`,
      ],
      zh: [
        '任何客户端都能找到这个块',
        `Bob 以同样的方式打开映像，算出同样的名称，从 ${data.osd} 读到“${value}”。该对象在请求的范围内就已结束，所以客户端库检查一次映像是否已被缩小或删除。只要映像保持打开，读取一个块就只需一个请求。因此虚拟机迁移到另一台主机时无需复制磁盘。`,
      ],
    })

    await t.read('500M')
    const hole = expected(t.requests(BOB, 'rbd_data.')[0])
    t.chapter([BOB, hole.osd, hole.pg], {
      en: [
        'Unwritten blocks take no space',
        `Bob reads at 500 MiB, which is in "${hole.object}". ${hole.osd} replies ENOENT. Bob's watch proves that the image has not been removed since that check, so the library returns zeros. Only one of the image's 256 data objects exists. Most images also have an object map that lists the existing objects, which can save this request.`,
      ],
      zh: [
        '未写入的块不占空间',
        `Bob 读取 500 MiB 处，它位于“${hole.object}”中。${hole.osd} 回复 ENOENT。Bob 的监视证明映像在那次检查之后未被删除，所以客户端库返回全零。映像的 256 个数据对象中只有一个真正存在。多数映像还有一张对象图，记录哪些对象存在，可以省去这个请求。`,
      ],
    })
  },
}
