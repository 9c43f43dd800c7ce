// `sepiola -w`: prints the status, then follows the cluster log and recovery progress until Ctrl-C.
import { ask } from '../../base/commands/ask.ts'
import type { Status } from '../../base/commands/replies.ts'
import { isInterruption, logFailure, processLog, stamp } from '../../base/mod.ts'
import type { Rados } from '../../librados/mod.ts'
import type { Globals } from '../common/globals.ts'
import type { CliIo, Connect } from '../common/io.ts'
import { runMonCommand } from './mon-command.ts'

/** In order of increasing severity. */
const levels = ['debug', 'info', 'sec', 'warn', 'error']
const PROGRESS_EVERY_MS = 2000

export async function runWatch(globals: Globals, io: CliIo, connect: Connect): Promise<number> {
  const { channel, level } = globals.watch ?? { channel: 'cluster', level: 'info' }
  await runMonCommand(['status'], globals, io, connect)
  const rados = await connect()
  const timer = globals.format === 'plain' ? watchProgress(rados, io) : undefined
  try {
    for await (const entry of rados.watchClusterLog({ signal: io.signal })) {
      if (channel !== '*' && entry.channel !== channel) continue
      if (levels.indexOf(entry.level) < levels.indexOf(level)) continue
      io.out(
        globals.format === 'plain'
          ? `${stamp(entry.stampMs)} ${entry.who} [${entry.level.slice(0, 3).toUpperCase()}] ${entry.text}\n`
          : `${JSON.stringify(entry)}\n`,
      )
    }
  } finally {
    clearInterval(timer)
  }
  return 0
}

/** Prints a line for each progress event whenever it changes, with the recovery rate. */
function watchProgress(rados: Rados, io: CliIo): NodeJS.Timeout {
  let shown = ''
  let asking = false
  const look = async (): Promise<void> => {
    const lines = recoveryLines(await ask(rados, { prefix: 'status' }))
    const text = lines.join('\n')
    if (text === shown) return
    shown = text
    for (const line of lines) io.out(`${stamp(Date.now())} progress: ${line}\n`)
  }
  return setInterval(() => {
    if (asking) return
    asking = true
    look()
      .catch(logFailure(processLog, 'cannot read the progress; retrying', isInterruption)) // the next tick retries
      .finally(() => {
        asking = false
      })
  }, PROGRESS_EVERY_MS)
}

function recoveryLines({ progress_events = {}, pgmap }: Status): string[] {
  const whole = (name: keyof Status['pgmap']): number => Number(pgmap[name] ?? 0)
  const ratio = (name: keyof Status['pgmap'], word: string): string =>
    whole(name) > 0 ? `; ${(100 * whole(name)).toFixed(3)}% ${word}` : ''
  const rate = `${(whole('recovering_bytes_per_sec') / 2 ** 20).toFixed(1)} MiB/s, ${whole('recovering_objects_per_sec')} objects/s`
  const shares = `${ratio('degraded_ratio', 'degraded')}${ratio('misplaced_ratio', 'misplaced')}`
  return Object.values(progress_events).map(({ message }) => `${message.replace(/\n\s*/g, ' ')}; ${rate}${shares}`)
}
