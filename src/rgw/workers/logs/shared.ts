// The access logs of a gateway. The first thread keeps them, so that a log object has the records of all threads.
import { threads } from '../../common/threads/mod.ts'
import { bucketOnFirst, bucketToFirst } from '../../storage/buckets/portable.ts'
import type { AccessLogs } from './batcher.ts'
import { targetOf } from './target.ts'

/** Records are sent without waiting, so some may still be on their way when a batch is to be written. */
const settled =
  <T>(write: (bucketId: string) => Promise<T>) =>
  async (bucketId: string): Promise<T> => {
    await threads.settle()
    return write(bucketId)
  }

export function sharedLogs(logs: AccessLogs): AccessLogs {
  const { journal } = logs
  const add = bucketToFirst('log record', logs.add.bind(logs))
  return {
    add: (source, record) => targetOf(source) && add(source, record),
    flush: threads.onFirst('flush log', settled(logs.flush.bind(logs))),
    roll: threads.onFirst('roll log', settled(logs.roll.bind(logs))),
    journal: {
      append: bucketOnFirst('journal record', journal.append.bind(journal)),
      flush: bucketOnFirst('flush journal', journal.flush.bind(journal)),
      roll: bucketOnFirst('roll journal', journal.roll.bind(journal)),
    },
  }
}
