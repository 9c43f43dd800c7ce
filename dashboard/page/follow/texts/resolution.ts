// The words of the way from a name to its objects.
import type { LookupStep } from '../../../contract/follow.ts'
import { formatBytes, texts } from '../../kit/mod.ts'

type Details = LookupStep['details']
const bytes = (value: unknown): string => formatBytes(Number(value))
const inode = (value: unknown): string => `0x${Number(value).toString(16)}`
const exact = (n: number): string => n.toLocaleString('en')
const cut = ({ object_size: size, stripe_count: count, stripe_unit: unit }: Details): string =>
  `objects of ${bytes(size)}${count === 1 ? '' : `, filled ${bytes(unit)} in turn over ${count}`}`
const cutZh = ({ object_size: size, stripe_count: count, stripe_unit: unit }: Details): string =>
  `每个对象 ${bytes(size)}${count === 1 ? '' : `，以 ${bytes(unit)} 为单位轮流写入 ${count} 个对象`}`

export const text = texts(
  {
    door: 'Door',
    doors: { s3: 'S3 key', cephfs: 'File', rbd: 'Image', rados: 'RADOS object' },
    nameOf: {
      s3: 'Name: s3://BUCKET/KEY',
      cephfs: 'Name: cephfs:/PATH',
      rbd: 'Name: rbd:POOL/IMAGE[@SNAPSHOT]',
      rados: 'Name: rados:POOL/OBJECT',
    },
    namespace: 'Namespace',
    byte: 'Byte',
    follow: 'Follow',
    suggestions: 'In this cluster:',
    noSuggestions: 'No name was found that begins like this.',
    chains: {
      s3: ['bucket', 'head', 'objects'],
      cephfs: ['directories', 'inode', 'objects'],
      rbd: ['id', 'header', 'objects'],
      rados: ['object', 'hash', 'placement group', 'CRUSH', 'OSDs'],
    },
    oneStore: 'Three doors, one store',
    oneStoreWhy:
      'A door only turns your name into names of RADOS objects. From there the way is the same for all, and no table says where an object is: every client computes it.',
    makeSamples: 'Make a sample for each door',
    samplesHint: 'A bucket, a folder and an image named follow-sample: about 5 MiB in all.',
    add: { rgw: 'Add a gateway', mds: 'Add a metadata server' },
    stuck: 'The name cannot be looked up now: the monitors or the metadata server do not answer.',
    stuckAt: (oid: string, pool: string) => `The lookup waits for object ${oid} of pool ${pool}, whose PG does not answer.`,
    remembered: 'The door and the objects are shown as they were last found; the rest is live.',
    followsObstacle: 'The way of that object is shown instead.',
    waitLonger: 'Wait longer',
    doorTitle: {
      s3: 'The gateway finds the key',
      cephfs: 'The metadata server finds the inode',
      rbd: 'The client reads the header',
      rados: 'The pool',
    },
    doorWhy: {
      s3: 'The gateway keeps nothing itself. The bucket’s id and the key make the name of a head object, and the head tells where the rest is.',
      cephfs:
        'The metadata server walks the path and hands out the inode. It never sees the file’s bytes: the client fetches them from the OSDs.',
      rbd: 'An image needs no server. The client reads its header once, and from then on turns every offset into an object’s name by division.',
      rados: 'No door is needed: a program names the pool and the object itself.',
    },
    stepNames: {
      pool: 'Pool',
      bucket: 'Bucket',
      index: 'Index',
      versions: 'Versions',
      head: 'Head',
      name: 'Name',
      header: 'Header',
      snapshot: 'Snapshot',
      'object map': 'Object map',
      dentry: 'Directory entry',
      layout: 'Inode',
    },
    steps: {
      pool: ({ pool, pool_id: id }: Details) => `The cluster’s map gives ${pool} the id ${id}, with which the names of its PGs begin.`,
      bucket: ({ bucket_id: id }: Details) => `Its record gives the id ${id}, which is part of the names of all its objects.`,
      index: ({ shard, listed }: Details) =>
        `Shard ${shard} of the index ${listed ? 'lists' : 'does not list'} the key. Listings need the index; a GET goes past it.`,
      versions: ({ version }: Details) => `The key’s history names version ${version}. Each version has a head of its own.`,
      head: ({ size, parts }: Details) =>
        `Its attributes give the size, ${bytes(size)}, and ${parts ? `a manifest of the ${parts} parts, which stay where they were uploaded` : 'the names of any further objects. As a rule the head holds the first bytes itself'}.`,
      name: ({ id }: Details) => `The name leads to the id ${id}. Data is named by the id, so renaming moves nothing.`,
      header: (details: Details) => `The image is cut into ${cut(details)}, named ${details['block_name_prefix']}.N.`,
      snapshot: ({ snap_id: id }: Details) => `It has the id ${id}. Reads carry it, and the OSD answers with the object as it was then.`,
      'object map': (_: Details) => 'Two bits for each object tell whether it exists, which spares asking OSDs about holes.',
      dentry: ({ name, ino, journaled }: Details) =>
        `Its directory leads from “${name}” to inode ${inode(ino)}.${journaled ? ' So far the entry is only in the server’s journal.' : ''}`,
      layout: (details: Details) => `It has no list of blocks, only a layout: ${cut(details)}, named INODE.N, in pool ${details['pool']}.`,
    },
    objectsTitle: 'The bytes lie in objects',
    objectsWhy: {
      s3: 'A large value is cut up, so that many disks share it. Choose any object to follow it, or one of the records above: they are objects too.',
      cephfs:
        'The inode’s number and the offset give an object’s name. What was never written has no object. Choose any to follow it, or a directory above.',
      rbd: 'Only what was written exists, so a new image takes no space, and a clone reads from its parent what it has not changed. Choose any object to follow it.',
      rados: 'RADOS places an object as a whole. Even a name that does not exist has its place.',
    },
    cutInto: (size: string, count: number) => `${size} in ${exact(count)} ${count === 1 ? 'object' : 'objects'}.`,
    byteIsAt: (byte: number, offset: number) => `Byte ${exact(byte)} lies at offset ${exact(offset)} of the marked one.`,
    byteInHole: (byte: number) => `Byte ${exact(byte)} lies in a hole. The way shows where it would be written.`,
    noBytes: 'There are no bytes behind this name.',
    range: (size: string, at: string) => `${size} from ${at}`,
    theByte: (byte: number) => `byte ${exact(byte)}`,
    hole: 'a hole: reads as zeros',
    askParent: 'not written: its parent is asked',
    notThere: 'does not exist',
    ofParent: (image: string) => `of the parent ${image}`,
    earlier: 'Earlier objects',
    later: 'Later objects',
  },
  {
    door: '入口',
    doors: { s3: 'S3 键', cephfs: '文件', rbd: '镜像', rados: 'RADOS 对象' },
    nameOf: {
      s3: '名称：s3://存储桶/键',
      cephfs: '名称：cephfs:/路径',
      rbd: '名称：rbd:存储池/镜像[@快照]',
      rados: '名称：rados:存储池/对象',
    },
    namespace: '命名空间',
    byte: '字节',
    follow: '追踪',
    suggestions: '集群中已有：',
    noSuggestions: '没有找到以此开头的名称。',
    chains: {
      s3: ['存储桶', '头对象', '对象'],
      cephfs: ['目录', 'inode', '对象'],
      rbd: ['ID', '镜像头', '对象'],
      rados: ['对象', '哈希', '归置组', 'CRUSH', 'OSD'],
    },
    oneStore: '三个入口，同一个存储',
    oneStoreWhy: '入口只负责把你给的名称换成 RADOS 对象名。此后的路径完全相同，而且没有任何表记录对象在哪里：位置由每个客户端自己算出。',
    makeSamples: '为每个入口创建示例',
    samplesHint: '名为 follow-sample 的存储桶、目录和镜像各一个，共约 5 MiB。',
    add: { rgw: '添加网关', mds: '添加元数据服务器' },
    stuck: '现在无法解析该名称：监视器或元数据服务器没有响应。',
    stuckAt: (oid, pool) => `解析正在等待存储池 ${pool} 的对象 ${oid}，它所在的 PG 没有响应。`,
    remembered: '入口和对象按上次的结果显示，其余为实时状态。',
    followsObstacle: '下面改为显示该对象的路径。',
    waitLonger: '多等一会儿',
    doorTitle: { s3: '网关找到键', cephfs: '元数据服务器找到 inode', rbd: '客户端读取镜像头', rados: '存储池' },
    doorWhy: {
      s3: '网关自己不保存任何东西。存储桶 ID 加上键就是头对象的名字，头对象再指出其余数据在哪里。',
      cephfs: '元数据服务器沿路径查找并交出 inode。它从不经手文件内容：客户端直接向 OSD 读取。',
      rbd: '镜像不需要服务器。客户端只读一次镜像头，之后用除法就能把任何偏移换算成对象名。',
      rados: '无需入口：程序直接指定存储池和对象。',
    },
    stepNames: {
      pool: '存储池',
      bucket: '存储桶',
      index: '索引',
      versions: '版本',
      head: '头对象',
      name: '名称',
      header: '镜像头',
      snapshot: '快照',
      'object map': '对象位图',
      dentry: '目录项',
      layout: 'inode',
    },
    steps: {
      pool: ({ pool, pool_id: id }) => `集群图中 ${pool} 的 ID 是 ${id}，它的 PG 名称都以此开头。`,
      bucket: ({ bucket_id: id }) => `桶记录给出 ID ${id}，桶内所有对象的名字都包含它。`,
      index: ({ shard, listed }) => `索引分片 ${shard} ${listed ? '列有' : '未列出'}该键。列举需要索引，GET 则不经过它。`,
      versions: ({ version }) => `该键的历史指向版本 ${version}。每个版本都有自己的头对象。`,
      head: ({ size, parts }) =>
        `其属性给出大小（${bytes(size)}）和${parts ? ` ${parts} 个分段的清单，各分段留在上传时的位置` : '后续对象的名字。开头的字节通常就在头对象里'}。`,
      name: ({ id }) => `名称指向 ID ${id}。数据按 ID 命名，所以改名无需搬动数据。`,
      header: (details) => `镜像被切成名为 ${details['block_name_prefix']}.N 的对象，${cutZh(details)}。`,
      snapshot: ({ snap_id: id }) => `快照 ID 是 ${id}。读请求带上它，OSD 就返回对象当时的内容。`,
      'object map': () => '每个对象用两个比特记录是否存在，遇到空洞就不必询问 OSD。',
      dentry: ({ name, ino, journaled }) =>
        `所在目录把“${name}”指向 inode ${inode(ino)}。${journaled ? '该目录项目前只在服务器的日志中。' : ''}`,
      layout: (details) => `没有块列表，只有布局：${cutZh(details)}，名为 INODE.N，位于存储池 ${details['pool']}。`,
    },
    objectsTitle: '字节存放在对象中',
    objectsWhy: {
      s3: '较大的内容会被切开，由多块磁盘分担。任选一个对象来追踪；上面的记录也是对象，同样可以选。',
      cephfs: 'inode 编号和偏移决定对象名，从未写过的部分没有对象。任选一个对象或上面的目录来追踪。',
      rbd: '只有写过的对象才存在，所以新镜像不占空间，克隆未改动的部分则从父镜像读取。任选一个对象来追踪。',
      rados: 'RADOS 以整个对象为单位放置。即使对象不存在，它的名字也有确定的位置。',
    },
    cutInto: (size, count) => `共 ${size}，分为 ${exact(count)} 个对象。`,
    byteIsAt: (byte, offset) => `字节 ${exact(byte)} 位于所标对象的偏移 ${exact(offset)} 处。`,
    byteInHole: (byte) => `字节 ${exact(byte)} 位于空洞中。下面显示它将被写到哪里。`,
    noBytes: '该名称下没有任何字节。',
    range: (size, at) => `从 ${at} 起的 ${size}`,
    theByte: (byte) => `字节 ${exact(byte)}`,
    hole: '空洞：读出全零',
    askParent: '未写入：转向父镜像',
    notThere: '不存在',
    ofParent: (image) => `属于父镜像 ${image}`,
    earlier: '前面的对象',
    later: '后面的对象',
  },
)
