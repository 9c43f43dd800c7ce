// The `sepiola` program. It connects the process's arguments, files and terminal to the command. Exit codes are in common/exit-code.ts.
import { writeSync } from 'node:fs'
import { open, readFile, writeFile } from 'node:fs/promises'
import { addAbortSignal } from 'node:stream'
import { setTimeout } from 'node:timers'
import { logFailure, unless } from '../base/expected-errors.ts'
import { processLog } from '../base/log.ts'
import { textOrBytes } from '../base/text/byte-names.ts'
import { type CliIo, FAILED, main, pasteable } from '../cli/mod.ts'
import { isStartedByNpm } from '../env/node/invocation.ts'
import { restartWithMemorySettings } from '../env/node/process/memory-settings.ts'
import { onInterrupt, typedArguments } from '../env/node/program.ts'
import { installDashboard } from './dashboard.ts'

/** The first words that are neither flags nor the values of flags. This is only a guess, because a few global flags have no value. */
const [command, subcommand] = process.argv.slice(2).filter((word, n, all) => !word.startsWith('-') && !/^-[^=]*$/.test(all[n - 1] ?? ''))
const isServer = command === 'server'
if (isServer || (command === 'service' && subcommand === 'run')) restartWithMemorySettings()

installDashboard()

const interrupted = new AbortController()
const { stdin, stdout, stderr } = process

/** Standard input. An interrupt makes the read fail, so that partial input is not mistaken for complete input. */
const input = (): AsyncIterable<Uint8Array> =>
  addAbortSignal(
    interrupted.signal,
    stdin.on('error', () => {}),
  )

async function readAll(): Promise<Uint8Array> {
  const chunks: Uint8Array[] = []
  for await (const chunk of input()) chunks.push(chunk)
  return Buffer.concat(chunks)
}
const writeOut = (data: string | Uint8Array): Promise<void> =>
  new Promise((resolve, reject) => stdout.write(data, (error) => (error ? reject(error) : resolve())))

/** An existing file is restricted before the secret is written. The path may also be a device or a pipe. */
async function writeSecret(path: string | Buffer, data: Uint8Array): Promise<void> {
  await using file = await open(path, 'w', 0o600)
  // Some file systems have no modes.
  if ((await file.stat()).isFile()) await unless(file.chmod(0o600), 'EPERM', 'EACCES', 'ENOTSUP', 'ENOSYS', 'EINVAL')
  await file.writeFile(data)
}

const isDaemon = process.argv[2] === 'daemon'
/** A daemon writes to its log. An argument that looks like a command may be a name, which a message must quote unchanged. */
const needsNpx = !isDaemon && !process.argv.slice(2).some((word) => word.includes('sepiola ')) && isStartedByNpm()

const makeIo = (format: CliIo['format']): CliIo => ({
  format,
  printsOnTerminal: stdout.isTTY === true,
  interactive: stderr.isTTY === true,
  ownsProcess: true,
  needsNpx,
  signal: interrupted.signal,
  out: (text) => void stdout.write(typeof text === 'string' ? textOrBytes(text) : text),
  err: (text) => void stderr.write(textOrBytes(`${text.startsWith('{') ? text : pasteable({ needsNpx }, text)}\n`)),
  progress: (text) => void stderr.write(`\r\u001b[K${text.slice(0, (stderr.columns || 80) - 1)}`),
  readStream: input,
  readFile: (path) => (path === '-' ? readAll() : readFile(textOrBytes(path))),
  writeFile: (path, data, options) =>
    path === '-' ? writeOut(data) : options?.isSecret ? writeSecret(textOrBytes(path), data) : writeFile(textOrBytes(path), data),
})

function cannotAnswer(error: NodeJS.ErrnoException): void {
  if (interrupted.signal.aborted) return
  // The reader has closed the pipe, as in `sepiola osd dump | head -1`.
  if (error.code === 'EPIPE') process.exit()
  writeSync(2, `sepiola: cannot write to standard output: ${error.message}\n`)
  process.exit(FAILED)
}
stdout.on('error', cannotAnswer)
stderr.on('error', () => {})
if (!isDaemon) {
  onInterrupt(() => interrupted.abort())
  // Only long-running commands need this. `server` does it after its startup, which the changed V8 flags would slow down.
  const tune = async (): Promise<void> => (await import('../env/node/mod.ts')).countBuffers()
  if (!isServer) setTimeout(() => tune().catch(logFailure(processLog, 'cannot tune the garbage collector')), 500).unref()
}
// Keep the process alive until the command finishes. It may be waiting only for unreferenced timers.
const alive = setInterval(() => {}, 2 ** 30)
void main(typedArguments(process.argv.slice(2)), process.env, makeIo).then((code) => {
  clearInterval(alive)
  process.exitCode = code
  stdout.write('', (error) => {
    if (error) cannotAnswer(error)
    process.exit(code)
  })
})
