// The OSD section: the stages from CRUSH's result to the acting set, each OSD's replica, and fault injection buttons.
import type { Copy, Placement } from '../../contract/follow.ts'
import { Action, Badge, Facts, formatBytes, hasFaults, href, Notice, type Tone } from '../kit/mod.ts'
import { latest } from '../live/store.ts'
import { type Changes, isActive, osdName, stateTone } from './placement.ts'
import { PathSection } from './section.tsx'
import { text } from './texts/placement.ts'

export const copyTone: Readonly<Record<Copy['state'], Tone>> = {
  ok: 'ok',
  absent: 'neutral',
  missing: 'warn',
  backfill: 'warn',
  'no pg': 'warn',
  down: 'error',
  'no answer': 'error',
}
const listed = (osds: readonly number[]): string => `[${osds.map((osd) => (osd < 0 ? '–' : osd)).join(', ')}]`

function verdictOf({ acting, minSize, size, state, copies }: Placement): [Tone, string] {
  const count = acting.filter((osd) => osd >= 0).length
  if (count < minSize) return ['error', text.belowMinSize(count, minSize)]
  if (copies.some((copy) => copy.state === 'no answer')) return ['warn', text.silent]
  if (!isActive(state)) return ['warn', text.peering]
  return count < size ? ['warn', text.undersized(count, size)] : ['ok', text.complete(count)]
}

export function Osds({ placement, changes }: { placement: Placement; changes: Changes }) {
  const { copies, erasure, crush } = placement
  const { first = placement, history } = changes
  const [tone, verdict] = verdictOf(placement)
  // OSDs that have left the PG stay visible, so that the user can bring them back.
  const osds = new Set([
    ...[first, ...history, placement].flatMap((one) => one.copies.map(({ osd }) => osd)),
    ...crush.descents.filter((one) => one.verdict === 'out').map(({ item }) => item),
  ])
  return (
    <PathSection
      id="osds"
      title={text.osdsTitle}
      why={
        erasure
          ? text.shardsWhy(erasure.k, placement.size - erasure.k, formatBytes(erasure.unit))
          : copies.length > 1
            ? text.osdsWhy
            : text.onlyCopy
      }
    >
      <Sets placement={placement} first={first} />
      <output>
        <Notice tone={tone}>{verdict}</Notice>
      </output>
      <div class="follow-osds columns">
        {[...osds].map((osd) => (
          <OsdCard
            key={osd}
            osd={osd}
            erasure={erasure}
            copy={copies.find((one) => one.osd === osd)}
            before={first.copies.find((one) => one.osd === osd)}
          />
        ))}
      </div>
      {history.length > 1 && <History {...changes} />}
    </PathSection>
  )
}

function Sets({ placement, first }: { placement: Placement; first: Placement }) {
  const { raw, upmapped, up, acting, primary } = placement
  const sets = [
    ['raw', 'CRUSH', text.sets.raw],
    ...(raw.join() === upmapped.join() ? [] : ([['upmapped', 'upmap', text.sets.upmapped]] as const)),
    ['up', 'up', text.sets.up],
    ['acting', 'acting', up.join() === acting.join() ? text.sets.acting : text.sets.temporary],
  ] as const
  const isPassedOn = up.join() === acting.join() && primary >= 0 && primary !== upmapped.find((osd) => osd >= 0 && up.includes(osd))
  return (
    <ol class="follow-steps">
      {sets.map(([set, name, why]) => (
        <li key={set} data-set={set}>
          <h3>
            {name} <code>{listed(placement[set])}</code>{' '}
            {first[set].join() !== placement[set].join() && <Badge tone="warn">{text.was(listed(first[set]))}</Badge>}
          </h3>
          <p class="muted">
            {why} {set === 'acting' && isPassedOn && text.sets.affinity}
          </p>
        </li>
      ))}
    </ol>
  )
}

function factsOf({ shard, version, need, size, clone, diskOffset }: Copy, erasure: Placement['erasure']) {
  const kind = erasure && shard !== undefined && (shard === erasure.shard ? 'byte' : shard < erasure.k ? 'data' : 'coding')
  return [
    [text.shard(shard ?? 0), kind ? text.shardKinds[kind] : undefined],
    [text.version, version],
    [text.needs, need],
    [text.size, size === undefined ? undefined : formatBytes(size)],
    [text.snapshot, clone === undefined ? undefined : text.inClone(clone)],
    [text.onDisk, diskOffset === undefined ? undefined : text.inBlockFile(diskOffset.toLocaleString('en'))],
  ] as const
}

function OsdCard({ osd, copy, before, erasure }: { osd: number; copy?: Copy; before?: Copy; erasure: Placement['erasure'] }) {
  const name = osdName(osd)
  const { daemons = [], osds = [] } = latest.value ?? {}
  const process = daemons.find((one) => one.name === name)?.state
  const verb = process === 'paused' ? 'resume' : process === 'dead' || process === 'stopped' ? 'start' : 'kill'
  const mark = osds.find(({ id }) => id === osd)?.isIn === false ? 'in' : 'out'
  const isChanged = copy?.role !== before?.role
  return (
    <fieldset class={`follow-osd stack tight tone-${copy ? copyTone[copy.state] : 'neutral'}`} aria-label={name} data-role={copy?.role}>
      <div class="row">
        <svg viewBox="0 0 24 24" class="icon" aria-hidden="true">
          <path d="M4 6c0-4 16-4 16 0S4 10 4 6v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0" />
        </svg>
        <h3>{hasFaults() ? <a href={href('faults', { daemon: name })}>{name}</a> : name}</h3>
        {copy && <Badge tone={copy.role === 'primary' ? 'accent' : 'neutral'}>{text.roles[copy.role]}</Badge>}
        {isChanged && <Badge tone="warn">{before ? text.was(text.roles[before.role]) : text.isNew}</Badge>}
      </div>
      <p>{copy ? text.states[copy.state] : text.gone}</p>
      {copy?.version || copy?.need || copy?.shard !== undefined ? <Facts items={factsOf(copy, erasure)} /> : null}
      <div class="follow-buttons stack tight">
        {process && (
          <Action label={text.verbs[verb]} subject={name} tone={verb === 'kill' ? 'danger' : 'primary'} words={['cluster', verb, name]} />
        )}
        <Action label={text.verbs[mark]} subject={name} words={['osd', mark, String(osd)]} />
      </div>
    </fieldset>
  )
}

const History = ({ history, forget }: Changes) => (
  <div class="stack tight">
    <div class="row">
      <h3>{text.history}</h3>
      <button type="button" class="small" onClick={forget}>
        {text.forget}
      </button>
    </div>
    {history.map(({ epoch, acting, state }, i) => (
      <div key={i} class="row">
        <small>{text.epoch(epoch)}</small>
        <code>{listed(acting)}</code>
        <Badge tone={stateTone(state)}>{state ?? text.noPrimary}</Badge>
      </div>
    ))}
  </div>
)
