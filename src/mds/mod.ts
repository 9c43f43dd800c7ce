// The metadata server (MDS) of CephFS: startMds runs one; dentryPlace says where a name is stored.
export { dentryPlace } from './core/format/frag.ts'
export { MdsDaemon } from './daemon.ts'
export { type Mds, type StartMdsOptions, startMds } from './start.ts'
