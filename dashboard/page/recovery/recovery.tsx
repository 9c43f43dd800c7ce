// Recovery: the remaining recovery work, and the flows between OSDs.
import type { Flow, Picture } from '../../contract/live.ts'
import { Badge, Card, formatBytes, formatNumber, href } from '../kit/mod.ts'
import { Arrows } from './arrows.tsx'
import { text } from './texts.ts'

const SHOWN_MAX = 8

function rateOf(flows: readonly Flow[]): string {
  const sum = (of: keyof Flow): number => flows.reduce((all, flow) => all + flow[of], 0)
  return text.rate(formatNumber(sum('objectsPerSecond')), formatBytes(sum('bytesPerSecond')))
}

const Ends = ({ flows, end }: { flows: readonly Flow[]; end: 'from' | 'to' }) => (
  <ul aria-label={text.ends[end]}>
    {[...Map.groupBy(flows, (flow) => flow[end])]
      .sort(([a], [b]) => a - b)
      .map(([osd, own]) => (
        <li key={osd} data-anchor={`${end}${osd}`}>
          <a href={href('map', { osd })}>osd.{osd}</a>
          {end === 'from' && <span class="unseen">{text.sendsTo(own.map(({ to }) => `osd.${to}`).join(', '))}</span>}
          <small>{rateOf(own)}</small>
        </li>
      ))}
  </ul>
)

export function Recovery({ shown: { flows, totals } }: { shown: Picture }) {
  const strongest = flows.slice(0, SHOWN_MAX)
  const left = (['degraded', 'misplaced', 'unfound'] as const).filter((what) => totals[what] > 0)
  const badges = left.map((what) => (
    <Badge key={what} tone={what === 'misplaced' ? 'info' : 'warn'}>
      {text.left[what](formatNumber(totals[what]))}
    </Badge>
  ))
  return (
    <Card title={text.recovery} actions={badges}>
      {flows.length === 0 ? (
        <p class="muted">{left.length > 0 ? text.waits : text.idle}</p>
      ) : (
        <div class="recovery-flows">
          <Ends flows={strongest} end="from" />
          <Ends flows={strongest} end="to" />
          <Arrows isLeftToRight links={strongest.map((flow) => ({ ...flow, from: `from${flow.from}`, to: `to${flow.to}` }))} />
        </div>
      )}
      {flows.length > SHOWN_MAX && <small>{text.strongest(SHOWN_MAX)}</small>}
    </Card>
  )
}
