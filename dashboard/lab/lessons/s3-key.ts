// The S3 lesson: from a bucket and a key to the bucket record, the head, the index and the stripes.
import { defaultShape } from '../../../src/lab-contract/types.ts'
import { BUCKET, LARGE, STRIPE_BYTES } from '../machine/runs/services/contents.ts'
import { and, andZh } from './phrases.ts'
import { ALICE, BOB, type Lesson } from './tutor.ts'

const KEY = 'cat.jpg'

export const s3Key: Lesson = {
  setup: { ...defaultShape, service: async () => (await import('../machine/runs/services/bucket.ts')).bucketService },
  challenge: {
    en: `In this lesson, an object name is a key in the bucket "${BUCKET}". Write two keys that differ in one letter. Do they share a PG? Then kill the primary of one, and read it.`,
    zh: `在本课中，对象名就是存储桶“${BUCKET}”中的对象键。写入两个只差一个字母的键，它们在同一个 PG 吗？然后终止其中一个的主 OSD，再读取它。`,
  },
  async teach(t) {
    t.chapter([ALICE, BOB], {
      en: [
        'Two gateways and their pools',
        `Alice and Bob are S3 gateways. A gateway stores nothing itself: it turns each S3 request into requests for RADOS objects. Separate pools hold the bucket records, the bucket indexes and the data. Alice receives a PUT for the key "${KEY}" in the bucket "${BUCKET}".`,
      ],
      zh: [
        '两个网关及其存储池',
        `Alice 和 Bob 是 S3 网关。网关本身不存储任何数据，它把每个 S3 请求转换为对 RADOS 对象的请求。存储桶记录、存储桶索引和数据分别存放在不同的存储池中。Alice 收到一个 PUT 请求，要写入存储桶“${BUCKET}”中的键“${KEY}”。`,
      ],
    })

    const writing = await t.begin({ kind: 'write', client: ALICE, object: KEY, value: 'meow' })
    const record = await t.untilRequest(ALICE, BUCKET)
    t.chapter([ALICE, record.osd, record.pg], {
      en: [
        'The bucket name gives an ID',
        `The bucket's record is a RADOS object named "${record.object}". That name hashes to PG ${record.pg}, so Alice reads it from ${record.osd}. The record holds the owner, the settings and a unique bucket ID. Alice caches it for a few seconds.`,
      ],
      zh: [
        '由存储桶名称得到 ID',
        `存储桶的记录是名为“${record.object}”的 RADOS 对象。该名称哈希到 PG ${record.pg}，所以 Alice 从 ${record.osd} 读取它。记录中有所有者、各项设置和唯一的存储桶 ID。Alice 会把它缓存几秒钟。`,
      ],
    })

    const head = await t.untilRequest(ALICE, `_${KEY}`)
    const { acting } = t.pg(head.pg)
    t.chapter([ALICE, ...acting, head.pg], {
      en: [
        'The ID and the key name the head',
        `Alice has read the owner's quota, and has noted the pending change in the index pool. She now builds the name of the head object from the bucket ID and the key: "${head.object}". It hashes to PG ${head.pg}, which CRUSH maps to ${and(acting)}. One atomic write stores the data and its metadata there.`,
      ],
      zh: [
        'ID 与键组成头对象的名称',
        `Alice 已读取所有者的配额，并在索引池中登记了这项待完成的更改。现在她把存储桶 ID 和键拼成头对象的名称：“${head.object}”。它哈希到 PG ${head.pg}，CRUSH 再把该 PG 映射到 ${andZh(acting)}。一次原子写入就把数据和元数据存到那里。`,
      ],
    })

    await t.untilDone(writing)
    const shard = await t.until(() =>
      t.requests(ALICE, '.dir.').find(({ object }) => !object.endsWith('.pending') && !object.endsWith('.shards')),
    )
    t.chapter([ALICE, shard.osd, shard.pg], {
      en: [
        'The index is only for listings',
        `Hashing scatters the keys of a bucket over the cluster, so a listing needs an index. After the PUT has succeeded, Alice adds the key to the index shard "${shard.object}" on ${shard.osd}. Until then, a listing finds the key through the pending change.`,
      ],
      zh: [
        '索引只用于列举',
        `哈希把一个存储桶的键分散到整个集群，所以列举需要索引。PUT 成功之后，Alice 把这个键加入 ${shard.osd} 上的索引分片“${shard.object}”。在此之前，列举会通过待完成的更改找到它。`,
      ],
    })

    await t.wait(100)
    const { value } = await t.read(KEY)
    t.chapter([BOB, head.osd, head.pg], {
      en: [
        'Another gateway computes the same name',
        `Bob receives a GET for "${KEY}". He reads the bucket record, computes the same head name, and gets "${value}" from ${head.osd}. He contacts neither Alice nor the index. With the record in his cache, a small GET costs one request, however many keys the bucket has.`,
      ],
      zh: [
        '另一个网关算出同样的名称',
        `Bob 收到对“${KEY}”的 GET 请求。他读取存储桶记录，算出同样的头对象名称，从 ${head.osd} 读到“${value}”。他既不联系 Alice，也不查索引。记录被缓存后，无论存储桶中有多少个键，读取小对象都只需一个请求。`,
      ],
    })

    await t.read(LARGE.key)
    const stripes = t.requests(BOB, '_shadow_')
    const pgs = stripes.map(({ pg }) => pg)
    t.chapter([BOB, ...stripes.map(({ osd }) => osd), ...pgs], {
      en: [
        'A large object has stripes',
        `"${LARGE.key}" has ${LARGE.bytes >> 10} KiB. Its head holds the first ${STRIPE_BYTES >> 10} KiB (4 MiB in a real cluster) and a tag. From the tag, Bob computes the names of ${stripes.length} stripes. Each name is hashed separately, here to PG ${and(pgs)}, and Bob reads the stripes in parallel. A large object thus spreads over many disks.`,
      ],
      zh: [
        '大对象分为多个条带',
        `“${LARGE.key}”有 ${LARGE.bytes >> 10} KiB。它的头对象存放前 ${STRIPE_BYTES >> 10} KiB（真实集群中为 4 MiB）和一个标记。Bob 根据标记算出 ${stripes.length} 个条带的名称。每个名称单独哈希，这里得到 PG ${andZh(pgs)}，Bob 并行读取这些条带。大对象就这样分散到许多磁盘上。`,
      ],
    })
  },
}
