// Node's modules for a worker, limited to what simulated runs use. Any other export throws an error with its name when used.

import * as buffer from './buffer.ts'
import * as crypto from './crypto.ts'
import * as events from './events.ts'
import { unsupported } from './unsupported.ts'
import * as zlib from './zlib.ts'

const standIns: Readonly<Record<string, Readonly<Record<string, unknown>>>> = {
  'node:buffer': buffer,
  'node:crypto': crypto,
  'node:events': events,
  'node:module': { createRequire: () => getBuiltinModule },
  'node:zlib': zlib,
}

export function getBuiltinModule(module: string): object {
  return new Proxy({}, { get: (_, name: string) => standIns[module]?.[name] ?? unsupported(`${name} of ${module}`) })
}
