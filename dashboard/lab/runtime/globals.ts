// Node's globals for a worker. They must be set before the program's chunks load, because these get Node's modules from `process`.
import { Buffer } from './buffer.ts'
import { setImmediate } from './immediate.ts'
import { getBuiltinModule } from './modules.ts'
import { process } from './process.ts'

Object.assign(globalThis, { Buffer, setImmediate, process: { ...process, getBuiltinModule } })
