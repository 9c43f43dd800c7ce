// The parts of a cluster that `sepiola service` needs. Other commands do not load them.

export { BoundedLog } from '../daemons/bounded-log.ts'
export { entryPoint } from '../daemons/processes.ts'
export { awaitAddressesAndDisks } from './boot.ts'
export { supervise } from './supervise.ts'
