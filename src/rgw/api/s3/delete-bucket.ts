// DeleteBucket: DELETE /bucket

import { deleteBucket as remove } from '../../service/buckets/delete.ts'
import type { Operation } from '../../service/calls/call.ts'

export const deleteBucket: Operation = async (call) => {
  await remove(call)
  return { status: 204 }
}
