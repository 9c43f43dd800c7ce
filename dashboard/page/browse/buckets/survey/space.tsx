// SpaceSection: measures a folder on request, and shows its largest subfolders, each of which can be measured in turn.
import { useEffect, useRef, useState } from 'preact/hooks'
import { type Amount, bytesOf, type Space, type SpaceReport, spaceKinds } from '../../../../contract/survey.ts'
import { type Column, Dialog, formatBytes, formatNumber, href, Meter, Notice, request, Table } from '../../../kit/mod.ts'
import { eventsOf } from '../../parts/events.ts'
import { EntryIcon, Name } from '../../parts/name.tsx'
import { text as common } from '../../texts.ts'
import { folderOf, s3Url } from '../s3.ts'
import { Setting } from '../setting.tsx'
import { surveyText as text } from './texts.ts'

interface Folder {
  readonly bucket: string
  readonly prefix: string
}
interface Row {
  readonly name: string
  readonly space: Space
  readonly isFolder?: boolean
}

const sumOf = (space: Space): Amount => ({ bytes: bytesOf(space), isPartial: spaceKinds.some((kind) => space[kind].isPartial) })

/** Ends with the component at the latest. `failure` is set if the measurement has stopped early. */
function useMeasurement(folder: Folder): { report?: SpaceReport; failure?: string; cancel(): void } {
  const [attempt] = useState(new AbortController())
  const [report, setReport] = useState<SpaceReport>()
  const [failure, setFailure] = useState<string>()
  async function measure(): Promise<string | undefined> {
    for await (const now of eventsOf<SpaceReport>(await request('browse/buckets/space', { ...folder }, { signal: attempt.signal }))) {
      setReport(now)
      if (now.isOver) return now.error
    }
    return text.interrupted
  }
  useEffect(() => {
    measure().then(setFailure, (error: Error) => setFailure(attempt.signal.aborted ? text.cancelled : error.message))
    return () => attempt.abort()
  }, [])
  return { report, failure, cancel: () => attempt.abort() }
}

function Breakdown({ report, isComplete, open }: { report: SpaceReport; isComplete: boolean; open(name: string): void }) {
  const { total, files, folders, others } = report
  function shown({ bytes, isPartial }: Amount) {
    if (isComplete && !isPartial) return formatBytes(bytes)
    return bytes > 0 ? `≥ ${formatBytes(bytes)}` : <small>{text.unknown}</small>
  }
  const rows: Row[] = [
    ...folders.map((one) => ({ ...one, isFolder: true })),
    ...(bytesOf(files) > 0 ? [{ name: text.files, space: files }] : []),
  ]
    .sort((a, b) => bytesOf(b.space) - bytesOf(a.space))
    .concat(others.count > 0 ? [{ name: text.others(formatNumber(others.count)), space: others.space }] : [])
  const nameOf = ({ name, space, isFolder }: Row) => (
    <>
      {isFolder ? (
        <button type="button" class="quiet browse-entry" data-kind="folder" onClick={() => open(name)}>
          <EntryIcon kind="folder" />
          <Name of={name} />
        </button>
      ) : (
        <span class="muted">{name}</span>
      )}
      <Meter value={bytesOf(space) / bytesOf(total)} label={name} />
    </>
  )
  const columns: Column<Row>[] = [
    { title: common.name, cell: nameOf },
    ...spaceKinds.map(
      (kind): Column<Row> => ({ title: text.kinds[kind], isNumber: true, isMinor: true, cell: ({ space }) => shown(space[kind]) }),
    ),
    { title: text.total, isNumber: true, cell: ({ space }) => shown(sumOf(space)) },
  ]
  return (
    <div class="stack browse-space">
      <dl>
        {[[text.total, sumOf(total)] as const, ...spaceKinds.map((kind) => [text.kinds[kind], total[kind]] as const)].map(
          ([name, amount]) => (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{shown(amount)}</dd>
            </div>
          ),
        )}
      </dl>
      {sumOf(total).isPartial && <Notice>{text.partial}</Notice>}
      {folders.length > 0 && <Table label={text.largest} columns={columns} rows={rows} rowKey={({ name }) => name} />}
    </div>
  )
}

function Measurement({ bucket, prefix, open, onLeave }: Folder & { open(prefix: string): void; onLeave(): void }) {
  const { report, failure, cancel } = useMeasurement({ bucket, prefix })
  const isRunning = !report?.isOver && failure === undefined
  const heading = useRef<HTMLHeadingElement>(null)
  // The button that led here has been removed.
  useEffect(() => heading.current?.focus(), [])
  return (
    <>
      <div class="browse-line">
        <h3 ref={heading} tabIndex={-1} class="browse-place">
          <Name of={s3Url({ bucket, key: prefix })} />
        </h3>
        {prefix !== '' && (
          <button type="button" class="small" onClick={() => open(folderOf(prefix.slice(0, -1)))}>
            {text.up}
          </button>
        )}
        <a class="button small" href={href('buckets', { bucket, prefix })} onClick={onLeave}>
          {text.openFolder}
        </a>
      </div>
      {isRunning && (
        <div class="browse-line">
          <output class="muted">{text.measuring(formatNumber(report?.read ?? 0))}</output>
          <button type="button" class="small" onClick={cancel}>
            {common.cancel}
          </button>
        </div>
      )}
      {failure !== undefined && <Notice tone="warn">{text.incomplete(failure)}</Notice>}
      {report && (
        <Breakdown report={report} isComplete={report.isOver && report.error === undefined} open={(name) => open(prefix + name)} />
      )}
    </>
  )
}

export function SpaceSection({ bucket, prefix }: Folder) {
  const [measured, setMeasured] = useState<string>()
  const close = (): void => setMeasured(undefined)
  const control = (
    <button type="button" class="small" aria-haspopup="dialog" onClick={() => setMeasured(prefix)}>
      {text.measure}
    </button>
  )
  return (
    <Setting title={text.space} control={control}>
      {measured !== undefined && (
        <Dialog title={text.space} isWide onClose={close}>
          <Measurement key={measured} bucket={bucket} prefix={measured} open={setMeasured} onLeave={close} />
        </Dialog>
      )}
    </Setting>
  )
}
