// Lets a test run one command or tool with its own output and connection, without the dispatcher.
import type { Session } from '../../src/cli/common/declaration.ts'
import type { CliIo, Connect } from '../../src/cli/common/io.ts'
import { takeGlobals } from '../../src/cli/top-level.ts'

const offline: Connect = () => Promise.reject(new Error('this command must not connect'))

/** @param io the part of CliIo that the command uses. */
export const sessionOf = (io: Partial<CliIo>, connect = offline): Session => ({
  globals: takeGlobals([], {}).globals,
  io: io as CliIo,
  connect,
})
