// PastView: a folder or one key as it was at a time, with the way to restore that state. #/buckets?bucket=B&prefix=P&at=MS, or &key=K
import { useState } from 'preact/hooks'
import type { Versioning } from '../../../../contract/browse.ts'
import type { PastEntry } from '../../../../contract/restore.ts'
import { Action, Badge, type Column, Field, formatBytes, formatDate, go, href, Loaded, Notice, session, Table } from '../../../kit/mod.ts'
import { changed, useBrowseQuery } from '../../item.ts'
import { Browser } from '../../layout.tsx'
import { entryColumns, Searchable } from '../../parts/listing.tsx'
import { Paged } from '../../parts/paged.tsx'
import { text } from '../../texts.ts'
import { crumbsOf } from '../crumbs.ts'
import { can } from '../rights/rights.tsx'
import { setVersioning } from '../s3.ts'
import { s3Text } from '../texts.ts'
import { RestoreDialog } from './dialog.tsx'
import { restoreText } from './texts.ts'

const AGO_MS = [600_000, 3_600_000, 86_400_000]

interface Place {
  readonly bucket: string
  readonly prefix: string
  /** Set if only this key is shown. */
  readonly chosen?: string | undefined
}

/** The field omits zero seconds. Any other spelling would reset it while the user types. */
const fieldValueOf = (ms: number): string => formatDate(ms).replace(' ', 'T').replace(/:00$/, '')
const queryOf = ({ bucket, prefix, chosen }: Place) => (chosen ? { bucket, key: chosen } : { bucket, prefix })

/** The control that opens the view. It starts at the present, where the user sees a familiar state. */
export const PastButton = (place: Place) => (
  <button type="button" class="small" onClick={() => go('buckets', { ...queryOf(place), at: Date.now() })}>
    {restoreText.open}
  </button>
)

const EnableVersioning = ({ bucket }: { bucket: string }) =>
  can('versioning') && <Action label={s3Text.enable} tone="primary" {...setVersioning(bucket, 'Enabled')} onDone={changed} />

const WithoutVersioning = ({ bucket }: { bucket: string }) => (
  <>
    <Notice tone="warn">{restoreText.noVersioning}</Notice>
    <EnableVersioning bucket={bucket} />
    <p>
      {session.value?.s3User ? (
        restoreText.askForBackups
      ) : (
        <>
          {restoreText.seeBackups} <a href={href('backups')}>{restoreText.backups}</a>
        </>
      )}
    </p>
  </>
)

function TimeBar({ place, atMs }: { place: Place; atMs: number | undefined }) {
  const [isRestoring, setRestoring] = useState(false)
  const { bucket, prefix, chosen } = place
  const show = (at: number): void => go('buckets', { ...queryOf(place), at }, { replace: true })
  // The field has whole seconds, and a second includes everything that was written in it.
  const pick = ({ value }: HTMLInputElement): unknown => new Date(value).getTime() >= 0 && show(new Date(value).getTime() + 999)
  function close(hasRestored: boolean): void {
    setRestoring(false)
    if (hasRestored) go('buckets', { bucket, prefix })
  }
  return (
    <div class="row restore-time">
      <Field label={restoreText.time}>
        <input
          type="datetime-local"
          step={1}
          max="9999-12-31T23:59:59"
          value={atMs === undefined ? '' : fieldValueOf(atMs)}
          onChange={(event) => pick(event.currentTarget)}
        />
      </Field>
      <div class="row">
        {AGO_MS.map((ms, at) => (
          <button key={ms} type="button" class="small" onClick={() => show(Date.now() - ms)}>
            {restoreText.ago[at]}
          </button>
        ))}
      </div>
      {can('read', 'write') && (
        <button type="button" class="primary" aria-haspopup="dialog" disabled={atMs === undefined} onClick={() => setRestoring(true)}>
          {restoreText.preview}
        </button>
      )}
      {isRestoring && (
        <RestoreDialog
          name={`${bucket}/${chosen ?? prefix}`}
          scope={chosen ? { bucket, key: chosen } : { bucket, prefix, names: 'all' }}
          atMs={atMs}
          onClose={close}
        />
      )}
    </div>
  )
}

function PastContents({ place: { bucket, prefix, chosen }, atMs }: { place: Place; atMs: number }) {
  const linkOf = ({ kind, name, versionId }: PastEntry): string =>
    href('buckets', kind === 'folder' ? { bucket, prefix: prefix + name, at: atMs } : { bucket, key: prefix + name, version: versionId })
  const sizeOf = ({ gap, size }: PastEntry) => (
    <span title={gap && restoreText.gaps[gap]}>
      {gap && <Badge tone="warn">{restoreText.uncertain}</Badge>} {size !== undefined && formatBytes(size)}
    </span>
  )
  const columns: Column<PastEntry>[] = entryColumns(linkOf).with(1, { title: text.size, isNumber: true, cell: sizeOf })
  const listing = (search: string) => (
    <Paged<PastEntry> route="buckets/past" query={{ bucket, prefix, key: chosen, search, at: atMs }}>
      {(entries) => (
        <Table
          label={text.contents}
          columns={columns}
          rows={entries.toSorted((a, b) => Number(b.kind === 'folder') - Number(a.kind === 'folder'))}
          rowKey={({ name }) => name}
          empty={search ? text.noMatch : chosen ? restoreText.wasAbsent : restoreText.wasEmpty}
        />
      )}
    </Paged>
  )
  return chosen ? listing('') : <Searchable>{listing}</Searchable>
}

export function PastView({ at, ...place }: Place & { at: string }) {
  const { bucket, prefix, chosen } = place
  const versioning = useBrowseQuery<Versioning>('buckets/versioning', { bucket })
  const atMs = /^\d{1,14}$/.test(at) ? Number(at) : undefined
  const crumbs = crumbsOf(bucket, prefix, { at })
  if (chosen) crumbs.push([chosen.slice(prefix.length), href('buckets', { ...queryOf(place), at })])
  const back = (
    <a class="button" href={href('buckets', queryOf(place))}>
      {restoreText.present}
    </a>
  )
  return (
    <Browser crumbs={crumbs} tools={back}>
      <Loaded from={versioning}>
        {(state) =>
          state === 'Off' ? (
            <WithoutVersioning bucket={bucket} />
          ) : (
            <>
              <TimeBar place={place} atMs={atMs} />
              {state === 'Suspended' && <Notice tone="warn">{restoreText.warnings.suspended}</Notice>}
              {state === 'Suspended' && <EnableVersioning bucket={bucket} />}
              {atMs === undefined ? (
                <Notice tone="error">{restoreText.invalidTime(at)}</Notice>
              ) : (
                <PastContents place={place} atMs={atMs} />
              )}
            </>
          )
        }
      </Loaded>
    </Browser>
  )
}
