// The list of `sepiola damage ls`, shown while a health check reports data that cannot be read.
import type { CommandOutcome } from '../../contract/commands.ts'
import type { Picture } from '../../contract/live.ts'
import { Card, type Column, formatBytes, Loaded, Notice, post, Table, useFetched } from '../kit/mod.ts'
import { isPast } from '../live/store.ts'
import { text } from './texts.ts'

/** The fields of the command's output that the card shows. */
interface Entry {
  readonly name: string
  readonly state: 'unreadable' | 'unfound'
  readonly part?: string
  readonly ranges: readonly { readonly offset: number; readonly length: number }[]
}
interface DamageList {
  readonly damage: readonly Entry[]
  readonly more: boolean
  readonly warnings: readonly string[]
}

const CODES = ['OBJECT_UNREADABLE', 'OBJECT_UNFOUND']
const RANGES_SHOWN = 4

/** The command also prints a list if it fails because the list is incomplete. */
async function load(signal: AbortSignal): Promise<DamageList> {
  const { out, err } = await post<CommandOutcome>('commands/run', { words: ['damage', 'ls', '--format', 'json'] }, signal)
  if (out === '') throw new Error(err)
  return JSON.parse(out)
}

function extentOf({ part, ranges }: Entry): string {
  const shown = ranges.slice(0, RANGES_SHOWN).map(({ offset, length }) => `${offset}–${offset + length - 1} (${formatBytes(length)})`)
  return [...(part === undefined ? [] : [part]), ...shown, ...(ranges.length > RANGES_SHOWN ? ['…'] : [])].join(', ') || text.damage.whole
}

function List({ version }: { version: string }) {
  const list = useFetched(load, [], version)
  const columns: Column<Entry>[] = [
    { title: text.damage.name, cell: ({ name }) => <code>{name}</code> },
    { title: text.damage.state, cell: ({ state }) => text.damage[state] },
    { title: text.damage.extent, cell: extentOf },
  ]
  const refresh = (
    <button type="button" class="small" disabled={list.isLoading} onClick={list.reload}>
      {text.damage.refresh}
    </button>
  )
  return (
    <Card title={text.damage.title} actions={refresh}>
      <Loaded from={list}>
        {({ damage, more, warnings }) => (
          <>
            <Table
              label={text.damage.title}
              columns={columns}
              rows={damage}
              rowKey={({ name, part }) => `${name} ${part}`}
              empty={text.damage.none}
            />
            {more && <Notice tone="warn">{text.damage.more}</Notice>}
            {warnings.map((warning) => (
              <Notice key={warning} tone="warn">
                <span lang="en">{warning}</span>
              </Notice>
            ))}
          </>
        )}
      </Loaded>
    </Card>
  )
}

export function DamageCard({ picture }: { picture: Picture }) {
  const checks = picture.health.checks.filter(({ code }) => CODES.includes(code))
  if (checks.length === 0 || isPast.value) return null
  // The summary of OBJECT_UNFOUND also has the number of all objects, which changes with every upload.
  return <List version={checks.map(({ summary, detail }) => [summary.split('/')[0], ...detail].join()).join()} />
}
