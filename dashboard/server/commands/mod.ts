// Runs the commands of the page's buttons, by the code of the `sepiola` program: a click does what the command beside it does.
import { type CommandRequest, shellLine } from '../../contract/commands.ts'
import type { ClusterHost } from '../host.ts'
import { type Call, HttpError, jsonBody, type Routes } from '../http/route.ts'
import { isAllowed } from './allowed.ts'

const RUNNING_MAX = 32

/** Behind `--` every word is a name. */
const beforeNames = (words: readonly string[]): readonly string[] => (words.includes('--') ? words.slice(0, words.indexOf('--')) : words)

/** @throws HttpError 400, 403. */
async function requestOf(host: ClusterHost, call: Call): Promise<CommandRequest> {
  const { words, input = '' } = await jsonBody(call)
  if (!Array.isArray(words) || !words.every((word) => typeof word === 'string') || typeof input !== 'string')
    throw new HttpError(400, 'a command is a list of words, and its input is text')
  if (!isAllowed(words)) throw new HttpError(403, `the page does not run '${shellLine(words.slice(0, 3))}': a terminal does`)
  // Any other flag of the program could lead to another cluster, or to a file.
  if (host.commands.hasGlobalOptions(words) || beforeNames(words).some((word) => word.startsWith('--format=')))
    throw new HttpError(400, "a word of the command would be taken for one of the program's options, such as --dir")
  return { words, input }
}

export function routes(host: ClusterHost): Routes {
  const running = new Set<Promise<unknown>>()
  host.onStop(() => Promise.allSettled(running))
  return {
    'POST run': async (call) => {
      const request = await requestOf(host, call)
      // Those that heal a cluster do not queue behind those that wait for it.
      if (running.size >= RUNNING_MAX && request.words[0] !== 'cluster')
        throw new HttpError(429, `${RUNNING_MAX} commands still wait for the cluster`)
      // A question is given up with its caller; a change is not left half done when the page is closed.
      const isQuestion = beforeNames(request.words).includes('--format')
      const ran = host.commands.runCommand(host, request, isQuestion ? call.signal : host.signal)
      running.add(ran)
      const outcome = await ran.finally(() => running.delete(ran))
      if (!isQuestion && outcome.code === 0) host.changed(request.words)
      return outcome
    },
  }
}
