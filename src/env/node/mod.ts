// The real environment: this machine's clock, timers, randomness, sockets, files and LevelDB.
export { anchor, createNodeEnv } from './env.ts'
export { countBuffers, shrinkAfterStart } from './heap.ts'
export { createPinoLogger } from './logger.ts'
export { type ProcessIdentity, processIdentity } from './process.ts'
export type { TlsSettings } from './tls.ts'
