// Node's globals for a worker. The bundler puts them wherever the code names them.
export { Buffer } from './buffer.ts'
export { setImmediate } from './immediate.ts'
export { process } from './process.ts'
