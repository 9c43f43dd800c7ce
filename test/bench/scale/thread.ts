// Measures the followers in a separate thread, whose heap holds no simulated cluster and whose code has not run for another cluster size.
import { parentPort, workerData } from 'node:worker_threads'
import { measureFollowers } from './followers.ts'

parentPort?.postMessage(measureFollowers(workerData as Uint8Array))
