// Texts of the file browser.
import { texts } from '../../kit/mod.ts'

export const fsText = texts(
  {
    root: 'File system',
    none: 'This cluster has no file system. Adding the first metadata server creates one.',
    addMds: 'Add a metadata server',
    newLink: 'New link',
    target: 'Points to',
    openTarget: 'Open target',
    dangling: 'The target of this link does not exist.',
    mode: 'Permissions',
    inode: 'Inode',
    links: 'Hard links',
    rename: 'Rename',
    renameHint: 'To move it, enter a path, such as ../old/notes.txt',
    taken: (path: string) => `“${path}” already exists. Choose another name, or delete it first.`,
    snapshotHint: 'A snapshot preserves the current state of this folder and everything in it.',
  },
  {
    root: '文件系统',
    none: '此集群没有文件系统。添加第一个元数据服务器时会自动创建。',
    addMds: '添加元数据服务器',
    newLink: '新建链接',
    target: '指向',
    openTarget: '打开目标',
    dangling: '此链接的目标不存在。',
    mode: '权限',
    inode: 'inode',
    links: '硬链接数',
    rename: '重命名',
    renameHint: '输入路径即可移动，例如 ../old/notes.txt',
    taken: (path) => `“${path}”已存在。请换一个名称，或先将其删除。`,
    snapshotHint: '快照会保留此文件夹及其下全部内容此刻的状态。',
  },
)
