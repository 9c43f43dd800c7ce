// The messages between CephFS clients and an MDS.
export * from './caps.ts'
export * from './inode.ts'
export * from './realms.ts'
export * from './reply.ts'
export * from './request.ts'
export * from './session.ts'
