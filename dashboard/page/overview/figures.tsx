// The four summary cards: monitors and their leader, OSDs, placement groups and data.
import { useMemo } from 'preact/hooks'
import type { Picture } from '../../contract/live.ts'
import { formatBytes, formatDuration, formatNumber, href, Meter, type Tone } from '../kit/mod.ts'
import { formatMoment } from '../live/time-bar.tsx'
import { text } from './texts.ts'

interface FigureProps {
  readonly view: string
  readonly title: string
  readonly part: number
  readonly whole: number
  /** Default: "part / whole". */
  readonly value?: string
  readonly unit: string
  readonly note: string
  /** Default: ok if `part` equals `whole`, otherwise warn. */
  readonly tone?: Tone
  /** The reason why the value is unavailable. */
  readonly lack: string | undefined
}

const Figure = ({ view, title, part, whole, value, unit, note, tone, lack }: FigureProps) => (
  <a class="card overview-figure" href={href(view)}>
    <span class="muted">{title}</span>
    <span>
      <strong>{lack ? '–' : (value ?? `${formatNumber(part)} / ${formatNumber(whole)}`)}</strong> {!lack && unit}
    </span>
    <Meter value={lack ? 0 : part / whole} label={title} tone={tone ?? (part < whole ? 'warn' : 'ok')} />
    <small>{lack ?? note}</small>
  </a>
)

export function Figures({ picture }: { picture: Picture }) {
  const { atMs, quorum, daemons, osds, pgs, pools, totals, silence, epoch } = picture
  const [clean, active] = useMemo(() => {
    const count = (word: RegExp): number => pgs.filter(({ state }) => word.test(state)).length
    return [count(/^(?!.*stale).*\bclean\b/), count(/^(?!.*stale).*\bactive\b/)] as const
  }, [pgs])
  const unanswered = epoch === 0 ? text.noAnswer : undefined
  const lack = picture.isFromMap ? text.notRecorded : unanswered
  const stale = silence && 'neutral'
  const copies = totals.degraded + totals.misplaced > 0 ? text.copies(totals.degraded, totals.misplaced) : text.inPools(pools.length)
  return (
    <div class="overview-figures">
      <Figure
        view="timeline"
        title={text.kinds.mon}
        part={quorum.members.length}
        whole={daemons.filter(({ kind }) => kind === 'mon').length}
        unit={text.inQuorum}
        note={text.leads(
          quorum.leader,
          formatMoment(quorum.sinceMs),
          formatDuration(1000 * Math.max(1, Math.round((atMs - quorum.sinceMs) / 1000))),
        )}
        lack={silence ? text.noAnswer : lack}
      />
      <Figure
        view="map"
        title={text.kinds.osd}
        part={osds.filter(({ isUp }) => isUp).length}
        whole={osds.length}
        unit={text.up}
        note={text.osdsIn(osds.filter(({ isIn }) => isIn).length, epoch)}
        tone={stale}
        lack={unanswered}
      />
      <Figure
        view="pgs"
        title={text.pgs}
        part={clean}
        whole={pgs.length}
        unit={text.clean}
        note={active < pgs.length ? text.inactive(pgs.length - active) : copies}
        tone={stale ?? (active < pgs.length ? 'error' : undefined)}
        lack={lack}
      />
      <Figure
        view="pools"
        title={text.data}
        part={totals.usedBytes}
        whole={totals.totalBytes}
        value={formatBytes(totals.storedBytes)}
        unit={text.objects(formatNumber(totals.objects))}
        note={text.disks(formatBytes(totals.usedBytes), formatBytes(totals.totalBytes))}
        tone={stale ?? 'accent'}
        lack={lack}
      />
    </div>
  )
}
