// Runs the commands of the page's buttons, by the code of the `sepiola` program: a click does what the command beside it does.
import { SepiolaError } from '../../../src/base/mod.ts'
import { type CliIo, main, takeGlobals } from '../../../src/cli/mod.ts'
import { type CommandOutcome, type CommandRequest, shellLine } from '../../contract/commands.ts'
import type { ClusterHost } from '../host.ts'
import { type Call, HttpError, jsonBody, type Routes } from '../http/route.ts'
import { isAllowed } from './allowed.ts'

const CONNECT_SECONDS = 5
const RUNNING_MAX = 32

/** Behind `--` every word is a name. */
const beforeNames = (words: readonly string[]): readonly string[] => (words.includes('--') ? words.slice(0, words.indexOf('--')) : words)

/** @throws HttpError 400, 403. */
async function requestOf(call: Call): Promise<CommandRequest> {
  const { words, input = '' } = await jsonBody(call)
  if (!Array.isArray(words) || !words.every((word) => typeof word === 'string') || typeof input !== 'string')
    throw new HttpError(400, 'a command is a list of words, and its input is text')
  if (!isAllowed(words)) throw new HttpError(403, `the page does not run '${shellLine(words.slice(0, 3))}': a terminal does`)
  const { globals, rest } = takeGlobals(words, {})
  // Any other flag of the program could lead to another cluster, or to a file.
  if (
    words.length - rest.length !== (globals.format === 'plain' ? 0 : 2) ||
    beforeNames(words).some((word) => word.startsWith('--format='))
  )
    throw new HttpError(400, "a word of the command would be taken for one of the program's options, such as --dir")
  return { words, input }
}

async function run(host: ClusterHost, { words, input = '' }: CommandRequest, signal: AbortSignal): Promise<CommandOutcome> {
  const out: Uint8Array[] = []
  const err: string[] = []
  const noFile = (path: string) => Promise.reject(new SepiolaError('EPERM', `the page has no files of this machine, such as '${path}'`))
  const makeIo = (format: CliIo['format']): CliIo => ({
    format,
    signal,
    cutOff: signal,
    runner: host.runner,
    printsOnTerminal: false,
    interactive: false,
    out: (data) => void out.push(Buffer.from(data)),
    err: (line) => void err.push(line),
    progress: () => {},
    readFile: async (path) => (path === '-' ? Buffer.from(input) : noFile(path)),
    async *readStream() {
      yield Buffer.from(input)
    },
    writeFile: noFile,
  })
  const code = await main([`--connect-timeout=${CONNECT_SECONDS}`, ...words], { SEPIOLA_DIR: host.dir }, makeIo)
  return { code, out: Buffer.concat(out).toString(), err: err.join('\n') }
}

export function routes(host: ClusterHost): Routes {
  const running = new Set<Promise<unknown>>()
  host.onStop(() => Promise.allSettled(running))
  return {
    'POST run': async (call) => {
      const request = await requestOf(call)
      // Those that heal a cluster do not queue behind those that wait for it.
      if (running.size >= RUNNING_MAX && request.words[0] !== 'cluster')
        throw new HttpError(429, `${RUNNING_MAX} commands still wait for the cluster`)
      // A question is given up with its caller; a change is not left half done when the page is closed.
      const isQuestion = beforeNames(request.words).includes('--format')
      const ran = run(host, request, isQuestion ? call.signal : host.signal)
      running.add(ran)
      const outcome = await ran.finally(() => running.delete(ran))
      if (!isQuestion && outcome.code === 0) host.changed(request.words)
      return outcome
    },
  }
}
