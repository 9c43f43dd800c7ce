// The `sepiola` command line, without the process that runs it (src/entry/program.ts).
export { main } from './command.ts'
export { FAILED } from './common/exit-code.ts'
export { type CliIo, pasteable } from './common/io.ts'
