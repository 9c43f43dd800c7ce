// The interfaces to time, randomness, network and disk that all daemons and clients use. `env/node` is the real environment, and `env/sim`
// is the simulated environment.
export { KV_FILE } from './kv/files.ts'
/** @internal */
export { MixedFiles } from './kv/mixed-files.ts'
export { LocalNetwork } from './local/network.ts'
export type * from './types.ts'
