// What a failed test needs to show about its cluster, whose directory is removed afterwards.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { sepiola } from './program.ts'

const COMMANDS = ['cluster ls', 'status', 'health detail', 'log last 20', 'tell mds.0 session ls']
const COMMAND_MS_MAX = 10_000
const LOG_LINES = 30

/** Returns the state of a cluster with an MDS, and the end of each log. The cluster may be unable to answer. */
export async function clusterReport(dir: string): Promise<string> {
  const parts: string[] = []
  for (const line of COMMANDS) {
    const { stdout, stderr } = await sepiola([...line.split(' '), '--dir', dir], { timeoutMs: COMMAND_MS_MAX })
    parts.push(`$ sepiola ${line}\n${stdout}${stderr}`)
  }
  for (const name of readdirSync(join(dir, 'log')).filter((file) => file.endsWith('.log'))) {
    const lines = readFileSync(join(dir, 'log', name), 'utf8').split('\n')
    parts.push(`The end of ${name}:\n${lines.slice(-LOG_LINES).join('\n')}`)
  }
  return parts.join('\n')
}
