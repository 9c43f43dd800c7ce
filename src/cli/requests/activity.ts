// `sepiola activity`: prints the activity history, newest first.
import { createNodeEnv } from '../../env/node/mod.ts'
import type { RequestKind } from '../../rgw/for-request-log.ts'
import { ACTIVITY_KINDS, activityState, readActivity } from '../../rgw/for-request-log.ts'
import { openStore } from '../../rgw/mod.ts'
import type { ActivityEvent, ActivityGap } from '../../rgw/workers/activity/events.ts'
import { command } from '../common/declaration.ts'
import { UsageError } from '../common/io.ts'
import { counted } from '../common/text.ts'
import { failureText, isoTime, lineOf, senderText, subjectText } from './lines.ts'

const DEFAULT_LIMIT = 100

const EFFECTS = {
  deleted: 'deleted',
  replaced: 'replaced',
  restored: 'restored a version of',
  'version-deleted': 'deleted a version of',
  'marker-deleted': 'removed a delete marker of',
}

function gapText({ cause, stream, lost = 0 }: ActivityGap): string {
  if (cause === 'killed') return 'a gateway stopped unexpectedly before this time, so the last changes before that may be missing'
  if (cause === 'evicted') return `earlier ${stream} have been removed, because the history is full; rgw_activity_max_bytes sets its size`
  if (cause !== 'dropped') return `the history was turned ${cause}`
  return lost > 0 ? `${counted(lost, 'event')} from this time on could not be recorded (${stream})` : 'some events could not be recorded'
}

function eventLine(event: ActivityEvent): string {
  const { api, operation, effect, versionId } = event
  const who = api === 'lifecycle' ? 'a lifecycle rule' : senderText(event)
  const what = `${effect ? EFFECTS[effect] : operation} ${subjectText(event)}`.trimEnd()
  return lineOf(isoTime(event.timeMs), who, what, effect?.endsWith('-deleted') ? `version ${versionId}` : '', failureText(event))
}

function kindsIn(text: string | undefined): RequestKind[] | undefined {
  const kinds = text?.split(',') as RequestKind[] | undefined
  const unknown = kinds?.find((kind) => !ACTIVITY_KINDS.includes(kind))
  if (unknown !== undefined) throw new UsageError(`invalid kind '${unknown}': expected ${ACTIVITY_KINDS.join(', ')}`)
  return kinds
}

export const activityCommand = command({
  name: 'activity',
  summary: 'Lists who has deleted or replaced S3 objects, changed settings or rights, or signed in. The newest event is first.',
  flags: {
    bucket: { value: 'NAME', help: 'only events in this bucket, or in an earlier bucket with its name' },
    prefix: { value: 'TEXT', help: 'only objects whose keys begin with this text' },
    who: { value: 'NAME', help: 'only events of this user, access key or IP address' },
    kind: { value: 'KIND,...', help: `only these kinds: ${ACTIVITY_KINDS.join(', ')}` },
    search: { value: 'TEXT', help: 'only events with this text in a name, in any letter case' },
    limit: { value: 'N', help: `the most events to print; 0 prints all (default: ${DEFAULT_LIMIT})` },
    format: { value: 'json', isGlobal: true, help: 'print each event as one line of JSON' },
  },
  notes: ["An event appears about a second after its request. A line with 'gap' marks a place where events are missing, or may be."],
  async run({ flags: { bucket, prefix, who, kind, search, limit = String(DEFAULT_LIMIT) }, io, connect }) {
    if (!/^\d{1,15}$/.test(limit)) throw new UsageError(`invalid value '${limit}' for --limit: expected a whole number`)
    const filter = { bucket, prefix, who, kinds: kindsIn(kind), text: search }
    const rados = await connect()
    rados.limitWaits()
    const { context } = await openStore(createNodeEnv(), rados)
    const { state, keepsDays } = await activityState(context)
    if (state === 'off') io.err("warning: the history is off; 'sepiola config rm global rgw_activity_history' turns it on")
    if (state === 'not-finalized') io.err("warning: the history begins after 'sepiola upgrade finalize'")
    let events = 0
    for await (const item of readActivity(context, filter)) {
      io.signal.throwIfAborted()
      if (item.kind !== 'gap' && ++events > (Number(limit) || Number.POSITIVE_INFINITY)) {
        io.err('there are earlier events; --limit 0 prints all')
        return 0
      }
      if (io.format !== 'plain') io.out(`${JSON.stringify({ time: new Date(item.timeMs), ...item })}\n`)
      else io.out(item.kind === 'gap' ? lineOf(isoTime(item.timeMs), `gap: ${gapText(item)}`) : eventLine(item))
    }
    if (events === 0) io.err(`no such event is recorded; the history keeps ${counted(keepsDays, 'day')}`)
    return 0
  },
})
