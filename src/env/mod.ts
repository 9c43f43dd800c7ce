// Time, randomness, network and disk as every daemon and client sees them. `env/node` is the real environment, `env/sim` a simulated one.
export { KV_FILE } from './kv/files.ts'
export type * from './types.ts'
