// `node:events` for a worker: an open file of the file system is an emitter.
export { EventEmitter } from 'events'
