// Runs `sepiola` commands in the test's own process, for tests that type dozens: a process costs 0.2 s of CPU before it has asked anything.
// `npm run test:long` gives each command its process.
import { isLong } from './length.ts'
import { type Commands, sepiola } from './program.ts'
import { runCommandInside } from './run-command.ts'

/** The daemons that these start are to be the shipped program's. */
const OF_DAEMONS: ReadonlySet<string | undefined> = new Set(['up', 'down', 'cluster'])

export const commandsInside: Commands = (args) => (isLong || OF_DAEMONS.has(args[0]) ? sepiola(args) : runCommandInside(args))
