// Texts of the first part of the data path, from a name to its objects.
import type { LookupStep } from '../../../contract/follow.ts'
import { formatBytes, texts } from '../../kit/mod.ts'

type Details = LookupStep['details']
const bytes = (value: unknown): string => formatBytes(Number(value))
const inode = (value: unknown): string => `0x${Number(value).toString(16)}`
const exact = (n: number): string => n.toLocaleString('en')
const cut = ({ object_size: size, stripe_count: count, stripe_unit: unit }: Details): string =>
  `objects of ${bytes(size)}${count === 1 ? '' : `, striped over ${count} objects in units of ${bytes(unit)}`}`
const cutZh = ({ object_size: size, stripe_count: count, stripe_unit: unit }: Details): string =>
  `每个对象 ${bytes(size)}${count === 1 ? '' : `，以 ${bytes(unit)} 为单位轮流写入 ${count} 个对象`}`

export const text = texts(
  {
    interface: 'Interface',
    interfaces: { s3: 'S3 key', cephfs: 'File', rbd: 'Image', rados: 'RADOS object' },
    nameOf: {
      s3: 'Name: s3://BUCKET/KEY',
      cephfs: 'Name: cephfs:/PATH',
      rbd: 'Name: rbd:POOL/IMAGE[@SNAPSHOT]',
      rados: 'Name: rados:POOL/OBJECT',
    },
    namespace: 'Namespace',
    byte: 'Byte',
    follow: 'Trace',
    suggestions: 'In this cluster:',
    noSuggestions: 'No names with this prefix were found.',
    chains: {
      s3: ['bucket', 'head', 'objects'],
      cephfs: ['directories', 'inode', 'objects'],
      rbd: ['id', 'header', 'objects'],
      rados: ['object', 'hash', 'placement group', 'CRUSH', 'OSDs'],
    },
    oneStore: 'Three interfaces, one object store',
    oneStoreWhy:
      'Each interface only translates your name into RADOS object names. From there, the data path is the same for all of them. There is no table of object locations: every client computes them.',
    makeSamples: 'Create a sample for each interface',
    samplesHint: 'Creates a bucket, a folder and an image named follow-sample, about 5 MiB in total.',
    add: { rgw: 'Add a gateway', mds: 'Add a metadata server' },
    stuck: 'The name cannot be resolved, because the monitors or the metadata server are not responding.',
    stuckAt: (oid: string, pool: string) => `The lookup is waiting for object ${oid} in pool ${pool}, whose PG is not responding.`,
    remembered: 'The first two sections show the last successful lookup. The other sections are live.',
    followsObstacle: 'The data path of that object is shown instead.',
    waitLonger: 'Wait longer',
    lookupTitle: {
      s3: 'The gateway resolves the key',
      cephfs: 'The metadata server finds the inode',
      rbd: 'The client reads the header',
      rados: 'The pool',
    },
    lookupWhy: {
      s3: 'The gateway is stateless. It derives the name of a head object from the bucket ID and the key. The head object records where the rest of the data is stored.',
      cephfs:
        'The metadata server resolves the path and returns the inode. It never handles file data: the client reads that directly from the OSDs.',
      rbd: 'An image needs no server. The client reads the image header once, and then computes the object name for any offset by division.',
      rados: 'No lookup is needed: the application specifies the pool and the object directly.',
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
      pool: ({ pool, pool_id: id }: Details) => `Pool ${pool} has ID ${id} in the cluster map. This ID is the prefix of its PG IDs.`,
      bucket: ({ bucket_id: id }: Details) =>
        `The bucket record contains the ID ${id}, which is part of the names of all its RADOS objects.`,
      index: ({ shard, listed }: Details) =>
        `Index shard ${shard} ${listed ? 'lists' : 'does not list'} the key. Listings use the index, but a GET bypasses it.`,
      versions: ({ version }: Details) => `The key’s version history points to version ${version}. Each version has its own head object.`,
      head: ({ size, parts }: Details) =>
        `The head object’s attributes contain the size (${bytes(size)}) and ${parts ? `a manifest of the ${parts} parts, which remain where they were uploaded` : 'the names of any further objects. The head object usually also stores the first bytes'}.`,
      name: ({ id }: Details) =>
        `The name maps to the image ID ${id}. Data objects are named after the ID, so renaming an image moves no data.`,
      header: (details: Details) => `The image is divided into ${cut(details)}, named ${details['block_name_prefix']}.N.`,
      snapshot: ({ snap_id: id }: Details) =>
        `The snapshot has ID ${id}. Reads include this ID, and the OSD returns the object as it was at that snapshot.`,
      'object map': (_: Details) => 'Two bits per object record whether it exists, so the client does not need to query OSDs about holes.',
      dentry: ({ name, ino, journaled }: Details) =>
        `The directory maps “${name}” to inode ${inode(ino)}.${journaled ? ' This entry is so far stored only in the metadata server’s journal.' : ''}`,
      layout: (details: Details) =>
        `The inode has no block list, only a layout: ${cut(details)}, named INODE.N, in pool ${details['pool']}.`,
    },
    objectsTitle: 'The data is stored in objects',
    objectsWhy: {
      s3: 'A large S3 object is split so that many disks share it. Select any RADOS object to trace it. The records above are RADOS objects too.',
      cephfs:
        'The inode number and the offset determine the object name. A range that was never written has no object. Select any object, or a directory above, to trace it.',
      rbd: 'Only objects that have been written exist, so a new image uses no space, and a clone reads unchanged data from its parent. Select any object to trace it.',
      rados: 'RADOS places each object as a whole. A name has a placement even if the object does not exist.',
    },
    cutInto: (size: string, count: number) => `${size} in ${exact(count)} ${count === 1 ? 'object' : 'objects'}.`,
    byteIsAt: (byte: number, offset: number) => `Byte ${exact(byte)} is at offset ${exact(offset)} of the marked object.`,
    byteInHole: (byte: number) => `Byte ${exact(byte)} is in a hole. The path below shows where it would be written.`,
    noBytes: 'There is no data under this name.',
    range: (size: string, at: string) => `${size} at offset ${at}`,
    theByte: (byte: number) => `byte ${exact(byte)}`,
    hole: 'hole: reads as zeros',
    askParent: 'not written: read from the parent',
    notThere: 'does not exist',
    ofParent: (image: string) => `in parent image ${image}`,
    earlier: 'Previous objects',
    later: 'Next objects',
  },
  {
    interface: '接口',
    interfaces: { s3: 'S3 键', cephfs: '文件', rbd: '映像', rados: 'RADOS 对象' },
    nameOf: {
      s3: '名称：s3://存储桶/键',
      cephfs: '名称：cephfs:/路径',
      rbd: '名称：rbd:存储池/映像[@快照]',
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
      rbd: ['ID', '映像头', '对象'],
      rados: ['对象', '哈希', '归置组', 'CRUSH', 'OSD'],
    },
    oneStore: '三种接口，同一个对象存储',
    oneStoreWhy: '各接口只负责把名称转换为 RADOS 对象名，此后的数据路径完全相同。没有任何表记录对象的位置：位置由每个客户端计算得出。',
    makeSamples: '为每种接口创建示例',
    samplesHint: '名为 follow-sample 的存储桶、目录和映像各一个，共约 5 MiB。',
    add: { rgw: '添加网关', mds: '添加元数据服务器' },
    stuck: '现在无法解析该名称：监视器或元数据服务器没有响应。',
    stuckAt: (oid, pool) => `解析正在等待存储池 ${pool} 的对象 ${oid}，它所在的 PG 没有响应。`,
    remembered: '前两部分显示上一次成功解析的结果，其余部分为实时状态。',
    followsObstacle: '下面改为显示该对象的路径。',
    waitLonger: '多等一会儿',
    lookupTitle: { s3: '网关解析键', cephfs: '元数据服务器找到 inode', rbd: '客户端读取映像头', rados: '存储池' },
    lookupWhy: {
      s3: '网关是无状态的。它根据存储桶 ID 和键得出头对象的名称，头对象记录了其余数据的存放位置。',
      cephfs: '元数据服务器解析路径并返回 inode。它不处理文件数据：客户端直接从 OSD 读取。',
      rbd: '映像不需要服务器。客户端只读一次映像头，之后用除法就能把任何偏移换算成对象名。',
      rados: '无需解析：应用程序直接指定存储池和对象。',
    },
    stepNames: {
      pool: '存储池',
      bucket: '存储桶',
      index: '索引',
      versions: '版本',
      head: '头对象',
      name: '名称',
      header: '映像头',
      snapshot: '快照',
      'object map': '对象位图',
      dentry: '目录项',
      layout: 'inode',
    },
    steps: {
      pool: ({ pool, pool_id: id }) => `集群图中 ${pool} 的 ID 是 ${id}，它的 PG 名称都以此开头。`,
      bucket: ({ bucket_id: id }) => `桶记录给出 ID ${id}，桶内所有对象的名称都包含它。`,
      index: ({ shard, listed }) => `索引分片 ${shard} ${listed ? '列有' : '未列出'}该键。列举需要索引，GET 则不经过它。`,
      versions: ({ version }) => `该键的历史指向版本 ${version}。每个版本都有自己的头对象。`,
      head: ({ size, parts }) =>
        `其属性给出大小（${bytes(size)}）和${parts ? ` ${parts} 个分段的清单，各分段留在上传时的位置` : '后续对象的名称。开头的字节通常就在头对象里'}。`,
      name: ({ id }) => `名称指向 ID ${id}。数据按 ID 命名，所以改名无需搬动数据。`,
      header: (details) => `映像被切成名为 ${details['block_name_prefix']}.N 的对象，${cutZh(details)}。`,
      snapshot: ({ snap_id: id }) => `快照 ID 是 ${id}。读请求带上它，OSD 就返回对象当时的内容。`,
      'object map': () => '每个对象用两个比特记录是否存在，遇到空洞就不必询问 OSD。',
      dentry: ({ name, ino, journaled }) =>
        `所在目录把“${name}”指向 inode ${inode(ino)}。${journaled ? '该目录项目前只在服务器的日志中。' : ''}`,
      layout: (details) => `没有块列表，只有布局：${cutZh(details)}，名为 INODE.N，位于存储池 ${details['pool']}。`,
    },
    objectsTitle: '数据存放在对象中',
    objectsWhy: {
      s3: '较大的内容会被切开，由多块磁盘分担。任选一个对象来追踪；上面的记录也是对象，同样可以选。',
      cephfs: 'inode 编号和偏移决定对象名，从未写过的部分没有对象。任选一个对象或上面的目录来追踪。',
      rbd: '只有写过的对象才存在，所以新映像不占空间，克隆未改动的部分则从父映像读取。任选一个对象来追踪。',
      rados: 'RADOS 以整个对象为单位放置。即使对象不存在，它的名称也有确定的位置。',
    },
    cutInto: (size, count) => `共 ${size}，分为 ${exact(count)} 个对象。`,
    byteIsAt: (byte, offset) => `字节 ${exact(byte)} 位于所标对象的偏移 ${exact(offset)} 处。`,
    byteInHole: (byte) => `字节 ${exact(byte)} 位于空洞中。下面显示它将被写到哪里。`,
    noBytes: '该名称下没有数据。',
    range: (size, at) => `从 ${at} 起的 ${size}`,
    theByte: (byte) => `字节 ${exact(byte)}`,
    hole: '空洞：读出全零',
    askParent: '未写入：从父映像读取',
    notThere: '不存在',
    ofParent: (image) => `属于父映像 ${image}`,
    earlier: '前面的对象',
    later: '后面的对象',
  },
)
