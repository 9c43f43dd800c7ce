// Workload names and links for `npm run sim` seeds. The dashboard and the CLI use them without loading the simulator.

import { queryOf } from './link.ts'
import type { LabOrigin } from './types.ts'

export const workloadNames = [
  'objects',
  'erasure',
  'rbd',
  'cephfs',
  's3',
  'replication',
  'space',
  'poolsnaps',
  'lostrecords',
  'states',
  'lostpgs',
  'fulldisk',
  'membership',
  'monrecovery',
  'grow',
  'upgrade',
  'manager',
  'ceph-objects',
  'ceph-erasure',
  'ceph-poolsnaps',
  'ceph-space',
  'ceph-garbage',
  'ceph-cephfs',
  'ceph-librados',
  'ceph-rbd',
  'ceph-s3',
] as const

/** The default listen address of `sepiola lab`. */
export const LAB_ADDRESS = { host: '127.0.0.1', port: 9284 } as const

/** Returns the URL of a run. @param trace the expected trace hash. The laboratory then runs to the end and reports whether it matches. */
export function labLink(origin?: LabOrigin, { at = `${LAB_ADDRESS.host}:${LAB_ADDRESS.port}`, trace = '' } = {}): string {
  return `http://${at}/#/lab${origin ? `?${queryOf({ origin, actions: [] })}` : ''}${trace && `&trace=${trace}`}`
}
