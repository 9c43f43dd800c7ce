// RedundancyEditor: sliders for a pool's size and min_size, and the effect of each number of lost replicas. Changes take effect on Apply.
import './redundancy.css'
import { useState } from 'preact/hooks'
import { type Loss, losses, POOL_SIZE_MAX, type Redundancy } from '../../contract/follow.ts'
import type { Pool } from '../../contract/live.ts'
import { Action, Badge, Empty, Field, formatBytes, formatNumber, get, Notice, Table, type Tone, useFetched } from '../kit/mod.ts'
import { latest } from '../live/store.ts'
import { text } from './texts/redundancy.ts'

/** @param serving the current number of replicas of the displayed PG, whose row is highlighted. */
export function RedundancyEditor({ pool: name, serving }: { pool: string; serving?: number }) {
  const pool = latest.value?.pools.find((one) => one.name === name)
  return pool ? <Sliders key={pool.id} pool={pool} serving={serving} /> : <Empty />
}

/** Setting size also resets min_size, so min_size is always set afterwards. */
function commandsFor({ name, size }: Pool, wanted: Redundancy): [string[], ...string[][]] {
  const set = (variable: string, value: number, ...flags: string[]): string[] => {
    const words = [name, variable, String(value)]
    return ['osd', 'pool', 'set', ...(name.startsWith('-') ? [...flags, '--', ...words] : [...words, ...flags])]
  }
  const last = set('min_size', wanted.minSize)
  return wanted.size === size ? [last] : [set('size', wanted.size, ...(wanted.size === 1 ? ['--yes-i-really-mean-it'] : [])), last]
}

function Sliders({ pool, serving }: { pool: Pool; serving?: number }) {
  const [draft, setDraft] = useState<{ size: number; minSize: number }>()
  const { size, minSize } = draft ?? pool
  const isPreview = size !== pool.size || minSize !== pool.minSize
  if (draft && !isPreview) setDraft(undefined)
  const needed = pool.erasure?.k ?? 1
  const wanted = { size, minSize, needed }
  const { value: byRule = size } = useFetched(
    (signal) => get<number>('follow/places', { pool: pool.name }, signal),
    [],
    latest.value?.epoch,
  )
  // With pg_temp, a PG can keep more replicas than the rule can currently place.
  const places = Math.max(byRule, serving ?? 0)
  const [words, ...andThen] = commandsFor(pool, wanted)
  const factor = Math.min(size, places) / needed
  const dial = (value: number, min: number, max: number, turn: (to: number) => void) => (
    <input
      type="range"
      min={min}
      max={max}
      value={value}
      disabled={min === max}
      onInput={({ currentTarget }) => turn(currentTarget.valueAsNumber)}
    />
  )
  return (
    <div class="follow-copies stack">
      <div class="columns">
        {pool.erasure ? (
          <FixedField label={`N = size = k + m = ${size}`} hint={text.fixedSize(needed, size - needed)} />
        ) : (
          <Field label={`N = size = ${size}`} hint={text.size}>
            {dial(size, 1, POOL_SIZE_MAX, (to) => setDraft({ size: to, minSize: Math.min(minSize, to) }))}
          </Field>
        )}
        <Field label={`W ≥ min_size = ${minSize}`} hint={text.minSize}>
          {dial(minSize, needed, size, (to) => setDraft({ size, minSize: to }))}
        </Field>
        <FixedField label={pool.erasure ? `R ≤ k = ${needed}` : 'R = 1'} hint={pool.erasure ? text.readShards : text.readOne} />
      </div>
      <Losses rows={losses(wanted, places)} needed={needed} serving={isPreview ? undefined : serving} />
      <p>{text.space(formatNumber(factor), formatBytes(pool.storedBytes), formatBytes(pool.storedBytes * factor))}</p>
      {places < minSize && <Notice tone="error">{text.neverActive(places)}</Notice>}
      {places < size && places >= minSize && <Notice tone="warn">{text.fewPlaces(places)}</Notice>}
      {minSize === needed && <Notice tone="warn">{text.noSpare}</Notice>}
      {minSize === size && size > needed && <Notice tone="warn">{text.noSlack}</Notice>}
      {isPreview && (
        <div class="row">
          <Badge tone="info">{text.preview(pool.size, pool.minSize)}</Badge>
          <button type="button" class="small" onClick={() => setDraft(undefined)}>
            {text.reset}
          </button>
        </div>
      )}
      <Action
        label={text.apply}
        tone="primary"
        disabled={!isPreview}
        words={words}
        andThen={andThen}
        confirm={places < minSize ? text.neverActive(places) : size < pool.size ? text.fewer(size) : undefined}
      />
    </div>
  )
}

const FixedField = ({ label, hint }: { label: string; hint: string }) => (
  <div class="field">
    <b>{label}</b>
    <small>{hint}</small>
  </div>
)

const Outcome = ({ tone, children }: { tone: Tone; children: string }) => <span class={`follow-said tone-${tone}`}>{children}</span>

function Losses({ rows, needed, serving }: { rows: readonly Loss[]; needed: number; serving?: number }) {
  const lostCell = ({ lost, left }: Loss) => (
    <>
      <b>{lost}</b>{' '}
      <span class="follow-dots" aria-hidden="true">
        {'●'.repeat(left) + '○'.repeat(lost)}
      </span>{' '}
      {left === serving && <small>{text.now}</small>}
    </>
  )
  const served = ({ serves }: Loss, how: string) => (
    <Outcome tone={serves ? 'ok' : 'error'}>{serves ? `✓ ${how}` : `✕ ${text.wait}`}</Outcome>
  )
  const dataCell = ({ keepsData, spare }: Loss) =>
    keepsData ? (
      <Outcome tone={spare > 0 ? 'ok' : 'warn'}>{spare > 0 ? `✓ ${text.safe(spare)}` : `! ${text.atRisk}`}</Outcome>
    ) : (
      <Outcome tone="error">{`✕ ${text.gone}`}</Outcome>
    )
  return (
    <Table
      label={text.table}
      rows={rows}
      rowKey={({ lost }) => lost}
      isCurrent={({ left }) => left === serving}
      columns={[
        { title: text.lost, cell: lostCell },
        { title: text.reads, cell: (row) => served(row, text.readFrom(needed)) },
        { title: text.writes, cell: (row) => served(row, text.writtenTo(row.left)) },
        { title: text.data, cell: dataCell },
      ]}
    />
  )
}
