// The access logs of a gateway. The first thread keeps them, so that a log object has the records of all threads.
import type { Threads } from '../../common/threads/mod.ts'
import { bucketOnFirst, bucketToFirst } from '../../storage/buckets/portable.ts'
import type { AccessLogs } from './batcher.ts'
import { targetOf } from './target.ts'

/** Records are sent without waiting, so some may still be on their way when a batch is to be written. */
const settled =
  <T>(threads: Threads, write: (bucketId: string) => Promise<T>) =>
  async (bucketId: string): Promise<T> => {
    await threads.settle()
    return write(bucketId)
  }

export function sharedLogs(threads: Threads, logs: AccessLogs): AccessLogs {
  const { journal } = logs
  const add = bucketToFirst(threads, 'log record', logs.add.bind(logs))
  return {
    add: (source, record) => targetOf(source) && add(source, record),
    flush: threads.onFirst('flush log', settled(threads, logs.flush.bind(logs))),
    roll: threads.onFirst('roll log', settled(threads, logs.roll.bind(logs))),
    journal: {
      append: bucketOnFirst(threads, 'journal record', journal.append.bind(journal)),
      flush: bucketOnFirst(threads, 'flush journal', journal.flush.bind(journal)),
      roll: bucketOnFirst(threads, 'roll journal', journal.roll.bind(journal)),
    },
  }
}
