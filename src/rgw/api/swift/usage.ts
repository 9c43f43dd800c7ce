// Container usage: the object and byte counts that Swift sends with every listing. They cover only current versions.
import type { Store } from '../../service/store.ts'
import { readTotals } from '../../storage/buckets/index/totals.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'

export interface Usage {
  readonly objects: number
  readonly bytes: number
}

export async function usageOf({ context, index }: Store, bucket: Bucket): Promise<Usage> {
  const { currentObjects, currentSize } = await readTotals(context, index, bucket)
  return { objects: currentObjects, bytes: currentSize }
}
