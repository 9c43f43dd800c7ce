// Texts of the selection in a bucket, and of the actions on it.
import type { Selection } from '../../../../contract/browse.ts'
import { texts } from '../../../kit/mod.ts'

const NAMES_SHOWN = 5

export const selectionText = texts(
  {
    selection: 'Selection',
    select: (name: string) => `Select ${name}`,
    selectPage: 'Select all on this page',
    selectAll: 'Select all pages',
    selected: (count: number) => `${count} selected`,
    everything: 'All pages selected',
    everythingIn: (path: string) => `Everything in ${path}`,
    andMore: (count: number) => ` and ${count} more`,
    clear: 'Clear',
    preparing: 'Preparing…',
    actions: { copy: 'Copy', move: 'Move', delete: 'Delete' },
    askDelete: 'Delete this selection, including everything in its folders? This cannot be undone.',
    askMark:
      'Delete this selection, including everything in its folders? Delete markers will hide the objects, and their versions will be kept.',
    destination: 'Destination',
    destinationHint: 'Choose below, or type bucket/folder. A new folder is created if necessary.',
    folders: 'Buckets and folders',
    up: 'Up one level',
    moreFolders: 'There may be more folders. Type the start of a name to find one.',
    nameHint: 'The name at the destination.',
    replace: 'Replace existing objects instead of skipping them',
    busy: 'Another copy, move or deletion is still running. Wait for it, or cancel it.',
    states: { running: 'In progress', complete: 'Complete', incomplete: 'Incomplete' },
    done: {
      copy: (count: string) => `${count} copied`,
      move: (count: string) => `${count} moved`,
      delete: (count: string) => `${count} deleted`,
    },
    skipped: (count: string) => `${count} skipped`,
    failed: (count: string) => `${count} failed`,
    exists: 'Already exists at the destination',
    interrupted:
      'The operation was cancelled or lost its connection. Its changes remain, and may include more objects than are counted here.',
  },
  {
    selection: '所选内容',
    select: (name) => `选择 ${name}`,
    selectPage: '全选本页',
    selectAll: '选择所有页',
    selected: (count) => `已选择 ${count} 项`,
    everything: '已选择所有页',
    everythingIn: (path) => `${path} 中的全部内容`,
    andMore: (count) => ` 及另外 ${count} 项`,
    clear: '取消选择',
    preparing: '准备中…',
    actions: { copy: '复制', move: '移动', delete: '删除' },
    askDelete: '要删除所选内容（包括文件夹中的全部内容）吗？此操作无法撤销。',
    askMark: '要删除所选内容（包括文件夹中的全部内容）吗？删除标记会隐藏这些对象，各版本仍会保留。',
    destination: '目标位置',
    destinationHint: '在下方选择，或输入“存储桶/文件夹”。文件夹不存在时会自动创建。',
    folders: '存储桶和文件夹',
    up: '返回上一级',
    moreFolders: '可能还有更多文件夹。输入名称的开头即可查找。',
    nameHint: '在目标位置使用的名称。',
    replace: '替换已存在的对象，而不是跳过',
    busy: '另一项复制、移动或删除操作仍在进行。请等待其完成，或将其取消。',
    states: { running: '进行中', complete: '已完成', incomplete: '未全部完成' },
    done: { copy: (count) => `已复制 ${count} 个`, move: (count) => `已移动 ${count} 个`, delete: (count) => `已删除 ${count} 个` },
    skipped: (count) => `已跳过 ${count} 个`,
    failed: (count) => `${count} 个失败`,
    exists: '目标位置已存在',
    interrupted: '操作已取消或连接已断开。已完成的更改会保留，实际处理的对象可能多于此处的计数。',
  },
)

export function summaryOf({ bucket, prefix, names }: Selection): string {
  if (names === 'all') return selectionText.everythingIn(`${bucket}/${prefix}`)
  return names.slice(0, NAMES_SHOWN).join(', ') + (names.length > NAMES_SHOWN ? selectionText.andMore(names.length - NAMES_SHOWN) : '')
}
