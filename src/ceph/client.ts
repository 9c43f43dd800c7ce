// The parts of Ceph's wire protocol that only a client needs. They have their own entry point, so that daemons do not load them.
export { Credentials } from './auth/credentials.ts'
export { AuthMethod } from './auth/types.ts'
export { monMapTable } from './maps/monmap.ts'
export { applyIncremental, type ClientMap, readOsdMap } from './maps/read-osdmap.ts'
export { type ClientAddress, type ClientTerms, Refusal } from './messenger/client-handshake.ts'
export { Mode } from './messenger/control.ts'
export { type DialledSession, dial } from './messenger/dial.ts'
