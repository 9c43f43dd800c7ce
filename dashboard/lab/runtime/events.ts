// `node:events` for a worker. CephFS file handles are event emitters.
export { EventEmitter } from 'events'
