// Runs the commands of the dashboard's buttons with the code of the `sepiola` program, so a button does exactly what its command does.
import { allEnded } from '../../../src/base/mod.ts'
import type { RequestNotes } from '../../../src/rgw/for-request-log.ts'
import { isRead } from '../../../src/rgw/for-request-log.ts'
import { ruleOf } from '../../contract/allowed-commands.ts'
import { type CommandOutcome, type CommandRequest, shellLine } from '../../contract/commands.ts'
import { checkFaultsOffered } from '../faults/offered.ts'
import type { ClusterHost } from '../host.ts'
import { type Call, HttpError, jsonBody, type Routes } from '../http/route.ts'
import { reported } from '../s3/report.ts'
import { answerWithin, WRITE_MS } from '../timeouts.ts'

const RUNNING_MAX = 32
const NAME_WORDS_MAX = 5
const NO_MDS = 'the command has not finished, and continues in the background; the metadata server may not be responding'

/** Returns the words before `--`. All later words are operands. */
const beforeNames = (words: readonly string[]): readonly string[] => (words.includes('--') ? words.slice(0, words.indexOf('--')) : words)

/** @throws HttpError 400, 403. */
async function requestOf(host: ClusterHost, call: Call): Promise<CommandRequest> {
  const { words, input = '' } = await jsonBody(call)
  if (!Array.isArray(words) || !words.every((word) => typeof word === 'string') || typeof input !== 'string')
    throw new HttpError(400, "invalid command: 'words' must be a list of strings and 'input' a string")
  const rule = ruleOf(words)
  if (!rule) throw new HttpError(403, `the dashboard cannot run '${shellLine(words.slice(0, 3))}'; run it in a terminal`)
  if (rule.isFault) checkFaultsOffered(host)
  // Any other global flag could select another cluster or a local file.
  if (host.commands.hasGlobalOptions(words) || beforeNames(words).some((word) => word.startsWith('--format=')))
    throw new HttpError(
      400,
      'the dashboard cannot run this command: one of its arguments looks like a global option, such as --dir; run it in a terminal',
    )
  return { words, input }
}

/** Describes a command for the request log. Queries and the commands on the data of other interfaces than S3 are not reported. */
function describe(words: readonly string[], { code, err }: CommandOutcome): Partial<RequestNotes> {
  const flagAt = words.findIndex((word) => word.startsWith('-'))
  const name = words.slice(0, Math.min(NAME_WORDS_MAX, flagAt < 0 ? words.length : flagAt)).join(' ')
  if (words.includes('--format') || isRead('command', '', name) || ['fs', 'rbd', 'rados'].includes(words[0] ?? '')) return {}
  const parameters = words.flatMap((word, at): [string, string | undefined][] => {
    const [, flag, value = words[at + 1]] = /^--([\w-]+)(?:=(.*))?$/s.exec(word) ?? []
    return flag === undefined ? [] : [[flag, value]]
  })
  return { name, parameters, failure: code === 0 ? undefined : { code: 'Failed', reason: err } }
}

export function routes(host: ClusterHost): Routes {
  const running = new Set<Promise<unknown>>()
  host.onStop(() => allEnded(running))
  return {
    'POST run': async (call) => {
      const request = await requestOf(host, call)
      // `cluster` commands clear faults, so blocked commands must not hold them up.
      if (running.size >= RUNNING_MAX && request.words[0] !== 'cluster')
        throw new HttpError(429, `${RUNNING_MAX} commands are already waiting for the cluster; try again later`)
      // A query is cancelled with its request. A change runs to completion even if the tab is closed.
      const isQuestion = beforeNames(request.words).includes('--format')
      const ran = reported(host, call, async (notes) => {
        const ended = await host.commands.runCommand(host, request, isQuestion ? call.signal : host.signal)
        Object.assign(notes, describe(request.words, ended))
        return ended
      })
      running.add(ran)
      const ended = ran.finally(() => running.delete(ran))
      // A command limits its own waits for monitors and OSDs, but not those for a metadata server.
      const outcome = await (request.words[0] === 'fs' ? answerWithin(WRITE_MS, NO_MDS, undefined, () => ended) : ended)
      if (!isQuestion && outcome.code === 0) host.changed(request.words)
      return outcome
    },
  }
}
