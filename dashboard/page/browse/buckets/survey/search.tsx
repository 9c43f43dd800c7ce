// DeepSearch: extends a search by prefix to any part of a name, in all subfolders. It pauses after a limited number of names.
import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { type Entry, PAGE_ENTRIES } from '../../../../contract/browse.ts'
import type { SearchPage } from '../../../../contract/survey.ts'
import { formatNumber, get, href, Notice, Table } from '../../../kit/mod.ts'
import { changes } from '../../item.ts'
import { entryColumns } from '../../parts/listing.tsx'
import { Name } from '../../parts/name.tsx'
import { surveyText as text } from './texts.ts'

const READ_BEFORE_PAUSE = 50_000

interface Props {
  readonly bucket: string
  readonly prefix: string
  readonly search: string
}

function Results({ bucket, prefix, search }: Props) {
  const [found, setFound] = useState<SearchPage>({ entries: [], read: 0, skipped: 0, next: '' })
  const [isRunning, setRunning] = useState(true)
  const [error, setError] = useState<Error>()
  async function run(signal: AbortSignal): Promise<void> {
    setError(undefined)
    let all = found
    while (
      all.next !== undefined &&
      all.read - found.read < READ_BEFORE_PAUSE &&
      all.entries.length - found.entries.length < PAGE_ENTRIES
    ) {
      const { entries, read, skipped, next } = await get<SearchPage>(
        'browse/buckets/search',
        { bucket, prefix, search, cursor: all.next },
        signal,
      )
      all = { entries: [...all.entries, ...entries], read: all.read + read, skipped: all.skipped + skipped, next }
      setFound(all)
    }
  }
  useEffect(() => {
    if (!isRunning) return
    const attempt = new AbortController()
    void run(attempt.signal)
      .catch((failure: Error) => attempt.signal.aborted || setError(failure))
      .then(() => attempt.signal.aborted || setRunning(false))
    return () => attempt.abort()
  }, [isRunning])
  const { entries, read, skipped, next } = found
  const linkOf = ({ kind, name }: Entry): string => href('buckets', { bucket, [kind === 'folder' ? 'prefix' : 'key']: prefix + name })
  return (
    <>
      <div class="browse-line">
        <output class="muted">
          {(next === undefined ? text.searchedAll : text.searchedSome)(formatNumber(entries.length), formatNumber(read))}{' '}
          {next && <Name of={text.reached(next.slice(prefix.length))} />}
        </output>
        {next !== undefined && (
          <button type="button" class="small" onClick={() => setRunning(!isRunning)}>
            {isRunning ? text.stop : text.continue}
          </button>
        )}
      </div>
      {error && <Notice tone="error">{error.message}</Notice>}
      {skipped > 0 && <Notice>{text.skipped(formatNumber(skipped))}</Notice>}
      {entries.length > 0 && <Table label={text.results} columns={entryColumns(linkOf)} rows={entries} rowKey={({ name }) => name} />}
    </>
  )
}

/** @param children the listing, which has the names that start with the text. */
export function DeepSearch({ children, ...props }: Props & { children: ComponentChildren }) {
  const [isDeep, setDeep] = useState(false)
  const isSearching = props.search !== ''
  return (
    <>
      {isSearching && (
        <label>
          <input type="checkbox" checked={isDeep} onChange={(event) => setDeep(event.currentTarget.checked)} /> {text.deep}
        </label>
      )}
      {isSearching && isDeep ? <Results key={`${changes.value} ${props.search}`} {...props} /> : children}
    </>
  )
}
