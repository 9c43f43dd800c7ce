// Tracks what has been sent to one viewer. Nothing is queued: when the viewer can receive more, one update brings it up to date.
import type { Picture } from '../../contract/live.ts'
import { diff } from '../../contract/patch.ts'
import type { Sample, Update } from '../../contract/recording.ts'
import type { Recorder } from './recorder.ts'

/** @returns a function that returns the next update, or undefined if nothing has changed. */
export function updatesOf(recorder: Pick<Recorder, 'picture' | 'lines' | 'events' | 'series'>): () => Update | undefined {
  let sent: { picture?: Picture; sample?: Sample; line: number; event: number } = { line: 0, event: 0 }
  return () => {
    const { picture, lines, events, series } = recorder
    const update = {
      picture: diff(sent.picture, picture),
      lines: lines.after(sent.line),
      events: events.after(sent.event),
      sample: series.last === sent.sample ? undefined : series.last,
    }
    sent = { picture, sample: series.last, line: lines.seq, event: events.seq }
    return update.picture || update.sample || update.lines.length + update.events.length > 0 ? update : undefined
  }
}
