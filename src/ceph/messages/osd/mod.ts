// Messages between Ceph's clients and OSDs, and what their operations carry.
export * from './codes.ts'
export * from './events.ts'
export * from './inconsistencies.ts'
export * from './object-ids.ts'
export * from './op.ts'
export * from './op-reply.ts'
export * from './outputs.ts'
