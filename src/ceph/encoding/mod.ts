// Ceph's binary encoding. This module has its own entry point because object classes and RBD need it without the rest of the protocol.
export * from './addresses.ts'
export * from './codecs.ts'
export * from './identifiers.ts'
export * from './images/features.ts'
export * from './images/object-states.ts'
export * from './images/records.ts'
export * from './reader.ts'
export * from './writer.ts'
