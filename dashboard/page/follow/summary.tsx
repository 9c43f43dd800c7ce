// Summary: the whole data path in one sticky line. Each item links to its section.
import type { ComponentChildren } from 'preact'
import type { DataPath, ObjectPosition, Placement } from '../../contract/follow.ts'
import { Badge } from '../kit/mod.ts'
import { copyTone } from './osds.tsx'
import { type Changes, hex, osdName, stateTone } from './placement.ts'
import { type SectionId, showSection } from './section.tsx'
import { text } from './texts/placement.ts'
import { text as lookupText } from './texts/resolution.ts'

const Stop = ({ to, label, isChanged, children }: { to: SectionId; label: string; isChanged?: boolean; children: ComponentChildren }) => (
  <li data-to={to}>
    <button type="button" class={isChanged ? 'follow-changed' : undefined} onClick={() => showSection(to)}>
      <small>
        {label}
        {isChanged && ` · ${text.changed}`}
      </small>
      {children}
    </button>
  </li>
)

export function Summary({
  dataPath,
  spot,
  placement,
  changes: { first },
}: {
  dataPath?: DataPath
  spot: ObjectPosition
  placement?: Placement
  changes: Changes
}) {
  return (
    <ol class="follow-summary" aria-label={text.summary}>
      {dataPath && dataPath.door !== 'rados' && (
        <Stop to="lookup" label={lookupText.interfaces[dataPath.door]}>
          <code>{dataPath.name}</code>
        </Stop>
      )}
      <Stop to="objects" label={lookupText.interfaces.rados}>
        <code>{spot.oid}</code>
      </Stop>
      {placement && (
        <>
          <Stop to="hash" label={text.hash}>
            <code>{hex(placement.hash)}</code>
          </Stop>
          <Stop to="crush" label={`PG ${placement.pg}`} isChanged={first?.state !== placement.state || first?.pg !== placement.pg}>
            <Badge tone={stateTone(placement.state)}>{placement.state ?? text.noPrimary}</Badge>
          </Stop>
          <Stop to="osds" label={text.byCrush} isChanged={first?.acting.join() !== placement.acting.join()}>
            <span class="row">
              {placement.copies.map((copy) => (
                <Badge key={copy.osd} tone={copyTone[copy.state]}>
                  {osdName(copy.osd)}
                  {copy.role !== 'replica' && ` ${text.roles[copy.role]}`}
                </Badge>
              ))}
            </span>
          </Stop>
        </>
      )}
    </ol>
  )
}
