// The first two sections: the metadata records that an interface reads, and the data objects. Any of them can be selected for tracing.
import type { DataObject, DataPath, ObjectPosition } from '../../contract/follow.ts'
import { Badge, Equivalent, formatBytes, formatDuration, href } from '../kit/mod.ts'
import { PathSection } from './section.tsx'
import { text } from './texts/resolution.ts'

interface Choice {
  readonly dataPath: DataPath
  readonly chosen: ObjectPosition | undefined
  onChoose(spot: ObjectPosition): void
}
const isSame = (a: ObjectPosition, b: ObjectPosition | undefined): boolean =>
  a.oid === b?.oid && a.pool === b.pool && a.namespace === b.namespace

function locateWords({ door, name, byte, objects }: DataPath): string[] {
  if (door !== 'rados') return ['locate', byte > 0 ? `${name}+${byte}` : name, '--trace']
  const namespace = objects[0]?.spot.namespace
  return ['locate', name, ...(namespace ? [`--namespace=${namespace}`] : []), '--trace']
}

export const LookupSteps = ({ dataPath, chosen, onChoose }: Choice) => (
  <PathSection id="lookup" title={text.lookupTitle[dataPath.door]} why={text.lookupWhy[dataPath.door]}>
    <ol class="follow-steps">
      {dataPath.steps.map(({ what, details, spot, ms }, i) => (
        <li key={i}>
          <h3>
            {text.stepNames[what]} {ms !== undefined && <small>{formatDuration(ms)}</small>}
          </h3>
          <p class="name">{text.steps[what](details)}</p>
          {spot && (
            <button type="button" class="follow-object" aria-pressed={isSame(spot, chosen)} onClick={() => onChoose(spot)}>
              <code class="name">{spot.oid}</code>
              <small class="name">{spot.pool}</small>
            </button>
          )}
        </li>
      ))}
    </ol>
    <Equivalent to={[{ words: locateWords(dataPath) }]} />
  </PathSection>
)

function absence(object: DataObject, { door, objects }: DataPath): string {
  if (door === 'rados') return text.notThere
  const next = objects[objects.indexOf(object) + 1]
  return next?.parent && next.parent !== object.parent ? text.askParent : text.hole
}

export function Objects({ dataPath, chosen, onChoose }: Choice) {
  const { name, size, byte, objects, count, earlier, later } = dataPath
  const holder = objects.find(({ hasByte, isAbsent }) => hasByte && !isAbsent)
  const where = holder ? text.byteIsAt(byte, holder.spot.offset) : text.byteInHole(byte)
  return (
    <PathSection id="objects" title={text.objectsTitle} why={text.objectsWhy[dataPath.door]}>
      <p>{size === 0 || count === 0 ? text.noBytes : `${text.cutInto(formatBytes(size), count)} ${where}`}</p>
      <div class="follow-objects">
        {objects.map((object) => (
          <button
            key={`${object.spot.pool}/${object.spot.oid}`}
            type="button"
            class={`follow-object ${object.isAbsent ? 'follow-absent' : ''}`}
            aria-pressed={isSame(object.spot, chosen)}
            onClick={() => onChoose(object.spot)}
          >
            <span>{text.range(formatBytes(object.bytes), formatBytes(object.at))}</span>
            <code class="name">{object.spot.oid}</code>
            {object.parent && <small class="name">{text.ofParent(object.parent)}</small>}
            {object.isAbsent && <small>{absence(object, dataPath)}</small>}
            {object.hasByte && <Badge tone="info">▲ {text.theByte(byte)}</Badge>}
          </button>
        ))}
      </div>
      {(earlier ?? later) !== undefined && (
        <div class="row">
          {earlier !== undefined && <a href={href('follow', { name, byte: earlier })}>← {text.earlier}</a>}
          {later !== undefined && <a href={href('follow', { name, byte: later })}>{text.later} →</a>}
        </div>
      )}
    </PathSection>
  )
}
