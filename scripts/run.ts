// `npm run GROUP -- [NAME] [ARGUMENTS]`: runs tasks of scripts/tasks.ts. A group that runs all its tasks continues after a failure.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { generateCodecs } from './gen-proto.ts'
import { GROUPS, type Task } from './tasks.ts'

const [groupName = '', ...args] = process.argv.slice(2)
const { byDefault, tasks } = GROUPS[groupName]!
const usage = [
  `usage: npm run ${groupName} -- NAME [ARGUMENTS]${byDefault ? ` (default: ${byDefault})` : ''}\n`,
  ...Object.entries(tasks).map(([name, { about }]) => `  ${name.padEnd(18)}${about}`),
].join('\n')

async function runCommand([program = '', ...words]: string[]): Promise<number> {
  // On Windows, npm and the programs that it installs are batch files.
  const child = spawn(program, words, { stdio: 'inherit', shell: process.platform === 'win32' && program !== 'node' })
  let isInterrupted = false
  // The terminal sends Ctrl-C to the command as well. This process waits until the command has stopped its daemons.
  const onSignal = (signal: NodeJS.Signals): void => {
    isInterrupted = true
    if (signal === 'SIGTERM') child.kill(signal)
  }
  process.on('SIGINT', onSignal).on('SIGTERM', onSignal)
  const [status] = (await once(child, 'exit')) as [number | null]
  process.off('SIGINT', onSignal).off('SIGTERM', onSignal)
  if (isInterrupted) process.exit(130)
  return status ?? 1
}

async function runTask({ commands }: Task, extra: readonly string[]): Promise<number> {
  for (const command of commands) {
    const status = await runCommand([...command.split(' '), ...(command === commands.at(-1) ? extra : [])])
    if (status !== 0) return status
  }
  return 0
}

async function runAll(): Promise<number> {
  const failed: string[] = []
  for (const [name, task] of Object.entries(tasks)) {
    console.log(`== ${groupName} ${name}: ${task.about}`)
    if ((await runTask(task, [])) !== 0) failed.push(name)
  }
  for (const name of failed) console.error(`failed: npm run ${groupName} -- ${name}`)
  return failed.length === 0 ? 0 : 1
}

async function main(): Promise<number> {
  const isNamed = args[0]?.startsWith('-') === false
  const name = isNamed ? args[0] : byDefault
  const extra = args.slice(Number(isNamed))
  if (args[0] === '--help' || (name === undefined && extra.length === 0)) {
    console.log(usage)
    return 0
  }
  if (name !== undefined && Object.hasOwn(tasks, name)) return runTask(tasks[name]!, extra)
  if (name === byDefault && extra.length === 0) return runAll()
  console.error(`'${args.join(' ')}' names no task\n\n${usage}`)
  return 2
}

await generateCodecs()
process.exitCode = await main()
