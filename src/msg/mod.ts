// The messenger: typed messages over authenticated sessions, keyrings and tickets, and the monitor client.

export * from './auth/ceph-key.ts'
export * from './auth/keyring.ts'
export * from './auth/sealing.ts'
export * from './byte-queue.ts'
export * from './deprecated.ts'
export { LargeData } from './large-data.ts'
export { createMessenger, type MessengerOptions, randomNonce } from './messenger.ts'
export * from './monclient/api.ts'
export { MonClient } from './monclient/monclient.ts'
export { requestOnce, type SingleRequest } from './request-once.ts'
export { decodeEncoded, encodeMessage } from './session.ts'
export * from './types.ts'
