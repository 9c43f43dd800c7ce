// DeleteBucket: DELETE /bucket

import { deleteBucket as remove } from '../../service/buckets/delete.ts'
import type { Operation } from './operation.ts'

export const deleteBucket: Operation = {
  name: 'DeleteBucket',
  request: 'DELETE /bucket',
  action: 's3:DeleteBucket',
  async run(call) {
    await remove(call)
    return { status: 204 }
  },
}
