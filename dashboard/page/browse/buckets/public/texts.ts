// Texts of a bucket's "Public" mark and its switch.
import { texts } from '../../../kit/mod.ts'

export const publicText = texts(
  {
    title: 'Public access',
    marks: { read: 'read', list: 'list', write: 'write' },
    public: (rights: string[]) => `Public: ${rights.join(', ')}`,
    partly: (rights: string[]) => `Partly public: ${rights.join(', ') || 'details'}`,
    inPart: (right: string) => `${right} in part`,
    unknown: 'Access unknown',
    can: {
      read: { all: 'Anyone can download every object.', part: 'Anyone can download some objects, or under a condition.' },
      list: { all: 'Anyone can list the names.', part: 'Anyone can list some names, or under a condition.' },
      write: { all: 'Anyone can upload or delete objects.', part: 'Anyone can make some changes, or under a condition.' },
    },
    readsDetails: 'Anyone can read some settings or details of objects.',
    openedBy: (flag: string) => `The cluster allows this with ${flag}. To close the bucket, turn that setting off.`,
    private: 'The bucket is private.',
    privateButAcls: 'The bucket is private. An object with a public ACL of its own is an exception.',
    makePublic: 'Make public',
    makePrivate: 'Make private',
    levels: { read: 'Download objects', list: 'Download and list objects', write: 'Download, list, upload and delete objects' },
    anyoneMay: 'Without credentials, anyone may',
    afterwards: 'After this change:',
    withdrawn: (count: number) =>
      `${count === 1 ? '1 statement' : `${count} statements`} of the policy will no longer admit everyone. The other statements stay.`,
    ignoresAcls: 'Public grants in the ACLs of the bucket and its objects will be ignored.',
    staysPrivate:
      'The bucket would stay private, because of a Deny in its policy, its public access block, Requester Pays or a suspended owner.',
    steps: { policy: 'Change the bucket policy', block: 'Ignore public ACLs' },
  },
  {
    title: '公开访问',
    marks: { read: '读取', list: '列举', write: '写入' },
    public: (rights) => `公开：${rights.join('、')}`,
    partly: (rights) => `部分公开：${rights.join('、') || '详情'}`,
    inPart: (right) => `部分${right}`,
    unknown: '访问权限未知',
    can: {
      read: { all: '任何人都可以下载所有对象。', part: '任何人都可以下载部分对象，或在特定条件下下载。' },
      list: { all: '任何人都可以列举名称。', part: '任何人都可以列举部分名称，或在特定条件下列举。' },
      write: { all: '任何人都可以上传或删除对象。', part: '任何人都可以进行部分更改，或在特定条件下更改。' },
    },
    readsDetails: '任何人都可以读取部分设置或对象详情。',
    openedBy: (flag) => `集群通过 ${flag} 允许这些操作。要关闭此存储桶的公开访问，请关闭该设置。`,
    private: '此存储桶是私有的。',
    privateButAcls: '此存储桶是私有的，但自身 ACL 为公开的对象除外。',
    makePublic: '设为公开',
    makePrivate: '设为私有',
    levels: { read: '下载对象', list: '下载和列举对象', write: '下载、列举、上传和删除对象' },
    anyoneMay: '无需凭据，任何人都可以',
    afterwards: '更改之后：',
    withdrawn: (count) => `策略中的 ${count} 条语句将不再对所有人生效，其他语句保持不变。`,
    ignoresAcls: '存储桶及其对象的 ACL 中的公开授权将被忽略。',
    staysPrivate: '由于策略中的 Deny 语句、阻止公共访问设置、请求者付费或所有者已停用，此存储桶仍将保持私有。',
    steps: { policy: '更改存储桶策略', block: '忽略公开的 ACL' },
  },
)
