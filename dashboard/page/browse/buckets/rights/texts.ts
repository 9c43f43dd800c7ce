// Texts that explain a user's permissions.
import { texts } from '../../../kit/mod.ts'

export const rightsText = texts(
  {
    verbs: { list: 'list', read: 'download', write: 'upload', delete: 'delete' },
    mayNot: (verbs: readonly string[]) =>
      `You do not have permission to ${new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(verbs)} objects here.`,
    noAccess: 'You do not have access to this folder.',
    onlyFolders: 'You have access to only some folders of this bucket.',
    yourFolders: 'Your folders',
    objectName: 'Open an object by its name',
    objectNameHint: 'Include its folders, as in reports/may.pdf.',
    open: 'Open',
    noBuckets: 'You do not have access to any bucket. Ask an administrator for access.',
  },
  {
    verbs: { list: '列出', read: '下载', write: '上传', delete: '删除' },
    mayNot: (verbs) => `你没有在此处${new Intl.ListFormat('zh', { type: 'disjunction' }).format(verbs)}对象的权限。`,
    noAccess: '你无权访问此文件夹。',
    onlyFolders: '你只能访问此存储桶中的部分文件夹。',
    yourFolders: '你的文件夹',
    objectName: '按名称打开对象',
    objectNameHint: '请包含所在的文件夹，例如 reports/may.pdf。',
    open: '打开',
    noBuckets: '你无权访问任何存储桶。请联系管理员授权。',
  },
)
