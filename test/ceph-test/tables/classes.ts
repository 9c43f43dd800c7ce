// Tables of the programs that test object classes.
import type { Table } from './types.ts'

/** The tests expect holes that are exact to the byte, as the memory store's are, or none at all. */
export const WHOLE_BLOCKS = 'a sparse read on disk gives whole blocks of 4 KiB'

export const classTables: readonly Table[] = [
  // Its other tests sleep until locks expire.
  { name: 'cls_lock', inSuite: ['ClsLock.Test{MultiLocking,Meta,Cookie,MultipleLocks,AssertLocked,SetCookie}'] },
  { name: 'cls_rbd', failing: { [WHOLE_BLOCKS]: ['TestClsRbd.sparsify'] }, inSuite: ['*.!(mirror_image_status)'], inReleaseRun: ['*'] },
  { name: 'cls_journal', inSuite: ['*'] },
]
