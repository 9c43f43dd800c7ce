// The parts of the `sepiola` program that the dashboard runs, too.
export { main } from './command.ts'
export { takeGlobals } from './common/globals.ts'
export type { CliIo } from './common/io.ts'
export { unmountOnAbort } from './common/unmount.ts'
export { type Located, locate, type ObjectRange, openDoor, type Step } from './locate/resolve.ts'
export { locateUsage } from './locate/target.ts'
