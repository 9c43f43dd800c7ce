// Node's globals for a worker. They are set before the program's chunks load, which ask `process` for Node's modules.
import { Buffer } from './buffer.ts'
import { setImmediate } from './immediate.ts'
import { getBuiltinModule } from './modules.ts'
import { process } from './process.ts'

Object.assign(globalThis, { Buffer, setImmediate, process: { ...process, getBuiltinModule }, SEPIOLA_LABORATORY: true })
