// The public types of librados, with the names and semantics of Ceph's librados. Gateways and file systems are written against these types.
// `client.ts` and `pool/` implement them.
export * from './contract/calls.ts'
export type * from './contract/cluster.ts'
export type * from './contract/ioctx.ts'
export * from './contract/objects.ts'
export type * from './contract/operations.ts'
export type * from './contract/rados-ioctx.ts'
