// A difference of every class that lists an omap.
import { errno } from '../../../../src/base/mod.ts'
import { isWriteStep } from '../draw.ts'
import type { ClassDifference } from '../types.ts'

export const unstoredOmap: ClassDifference = {
  methods: [],
  release: 20,
  difference: 'A method that lists the omap of an object that the same operation has created gets ENOENT instead of EIO',
  reason: 'Ceph 16 and 20 differ, and Sepiola follows Ceph 16',
  explains: ({ operation: { steps }, step, cephRval }) =>
    cephRval === -errno.EIO && step !== undefined && steps.slice(0, steps.indexOf(step)).some(isWriteStep),
}
