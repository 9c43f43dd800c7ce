// The CephFS metadata server (MDS). `startMds` runs a daemon, and `dentryPlace` locates a directory entry in the metadata pool.
export { dentryPlace } from './core/format/frag.ts'
export { MdsDaemon } from './daemon.ts'
export { type Mds, type StartMdsOptions, startMds } from './start.ts'
