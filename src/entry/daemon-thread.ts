// The script of the worker thread on which `sepiola server` runs a gateway.
import { parentPort, workerData } from 'node:worker_threads'
import { threadMain } from '../../cluster/daemons/thread/main.ts'

if (parentPort) threadMain(parentPort, workerData)
