// The seeds of `npm run sim` as the page and the command line know them, without loading the simulator: their workloads and their links.

import { queryOf } from './link.ts'
import type { LabOrigin } from './types.ts'

export const workloadNames = [
  'objects',
  'erasure',
  'rbd',
  'cephfs',
  's3',
  'space',
  'poolsnaps',
  'lostrecords',
  'states',
  'lostpgs',
  'fulldisk',
  'membership',
  'ceph-objects',
  'ceph-erasure',
  'ceph-poolsnaps',
  'ceph-space',
  'ceph-garbage',
] as const

/** Where `sepiola lab` listens unless it is told otherwise. */
export const LAB_ADDRESS = { host: '127.0.0.1', port: 9284 } as const

/** @param trace the hash that the run had. The page then runs it to its end at once, and says whether it took the same path. */
export function labLink(origin?: LabOrigin, { at = `${LAB_ADDRESS.host}:${LAB_ADDRESS.port}`, trace = '' } = {}): string {
  return `http://${at}/#/lab${origin ? `?${queryOf({ origin, actions: [] })}` : ''}${trace && `&trace=${trace}`}`
}
