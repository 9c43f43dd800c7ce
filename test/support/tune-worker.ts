// Tunes V8 for a process that runs many tests. Its heap holds all modules, so each full collection is expensive, and most of its
// code is hot only during one test. The daemons and commands that tests start keep the product's own settings.
import { setFlagsFromString } from 'node:v8'
import { countBuffers } from '../../src/env/node/heap.ts'

countBuffers(200)
setFlagsFromString('--no-parallel-scavenge')
setFlagsFromString('--invocation-count-for-maglev=1000')
setFlagsFromString('--invocation-count-for-turbofan=30000')
