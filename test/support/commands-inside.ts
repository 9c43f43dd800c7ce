// Runs `sepiola` commands in the test's own process, for tests that run dozens of them: starting a process costs 0.2 s of CPU.
import { type Commands, sepiola } from './program.ts'
import { runCommandInside } from './run-command.ts'

/** These commands start or stop daemons, which must run the shipped program. */
const OF_DAEMONS: ReadonlySet<string | undefined> = new Set(['up', 'down', 'cluster'])

export const commandsInside: Commands = (args) => (OF_DAEMONS.has(args[0]) ? sepiola(args) : runCommandInside(args))
