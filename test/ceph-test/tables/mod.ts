// Ceph's test programs by which Sepiola is judged.
import { cephfsTables } from './cephfs.ts'
import { classTables } from './classes.ts'
import { radosTables } from './rados.ts'
import { rbdTables } from './rbd.ts'
import type { Table } from './types.ts'

export const tables: readonly Table[] = [...radosTables, ...classTables, ...rbdTables, ...cephfsTables]
