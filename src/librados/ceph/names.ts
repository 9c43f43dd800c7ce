// The names of Ceph's entities, such as client.4123 and mon.a.
import { EntityKind } from '../../ceph/encoding/mod.ts'

const TYPES = new Map<number, string>(Object.entries(EntityKind).map(([type, kind]) => [kind, type]))

/** @param kind an EntityKind. */
export const entityName = (kind: number, id: string | number): string => `${TYPES.get(kind) ?? 'unknown'}.${id}`
