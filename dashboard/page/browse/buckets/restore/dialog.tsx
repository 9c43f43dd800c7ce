// RestoreDialog: previews a restore, and then carries it out.
import './restore.css'
import { useEffect, useState } from 'preact/hooks'
import { CHANGES, NAMED_MAX, OUTCOMES, type Outcome, PROBLEMS, type RestoreProgress } from '../../../../contract/restore.ts'
import {
  Badge,
  Dialog,
  Equivalent,
  formatBytes,
  formatDate,
  formatNumber,
  Notice,
  type Query,
  session,
  type Tone,
} from '../../../kit/mod.ts'
import { changed, option } from '../../item.ts'
import { Name } from '../../parts/name.tsx'
import { text } from '../../texts.ts'
import { folderOf } from '../s3.ts'
import { type Scope, useRun } from './run.ts'
import { restoreText } from './texts.ts'

const TONES: Partial<Record<Outcome, Tone>> = { returned: 'ok', changed: 'info', removed: 'error', failed: 'error' }

interface Props {
  readonly scope: Scope
  /** Describes the scope. */
  readonly name: string
  /** Without a time, the deleted files of the scope return. */
  readonly atMs?: number
  /** @param hasRestored whether a restore has finished. */
  onClose(hasRestored: boolean): void
}
interface Choices {
  readonly includesUncertain: boolean
  readonly onlyDeleted: boolean
  /** The number of files that were deleted earlier, if they are included. */
  readonly earlier: number
}

const folderIn = (scope: Scope): string => ('key' in scope ? folderOf(scope.key) : scope.prefix)

function Outcomes({ scope, of: { counts, keys }, isPreview }: { scope: Scope; of: RestoreProgress; isPreview: boolean }) {
  const titles = { ...restoreText.outcomes, ...(isPreview && restoreText.planned) }
  return (
    <>
      {OUTCOMES.filter((outcome) => counts[outcome] > 0).map((outcome) => (
        <details key={outcome} open={isPreview || PROBLEMS.some((problem) => problem === outcome)}>
          <summary>
            {titles[outcome]} <Badge tone={TONES[outcome] ?? 'warn'}>{formatNumber(counts[outcome])}</Badge>
          </summary>
          {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard scrolls it */}
          <ul class="restore-keys" tabIndex={0} aria-label={titles[outcome]}>
            {keys
              .filter((one) => one.outcome === outcome)
              .map(({ key, gap, error }) => (
                <li key={key}>
                  <Name of={key.slice(folderIn(scope).length) || key} />
                  {(error || gap) && <small>{error ?? (gap && restoreText.gaps[gap])}</small>}
                </li>
              ))}
            {counts[outcome] > NAMED_MAX && <li class="muted">{restoreText.more(formatNumber(counts[outcome] - NAMED_MAX))}</li>}
          </ul>
        </details>
      ))}
    </>
  )
}

const Choice = ({ label, isOn, onChange }: { label: string; isOn: boolean; onChange(isOn: boolean): void }) => (
  <label>
    <input type="checkbox" checked={isOn} onChange={(event) => onChange(event.currentTarget.checked)} /> {label}
  </label>
)

function Preview(props: { scope: Scope; options: Query; choices: Choices; choose(choices: Choices): void; onConfirm(id: string): void }) {
  const { scope, choices, choose } = props
  const progress = useRun(scope, props.options)
  const { counts, summary, error } = progress
  const earlier = choices.earlier || (summary?.deletedEarlier ?? 0)
  const hasChanges = CHANGES.some((change) => counts[change] > 0)
  return (
    <>
      {!summary && !error && <output aria-busy>{restoreText.comparing}</output>}
      <Outcomes scope={scope} of={progress} isPreview />
      {error && <Notice tone="error">{error}</Notice>}
      {summary?.warnings.map((warning) => (
        <Notice key={warning} tone="warn">
          {restoreText.warnings[warning]}
        </Notice>
      ))}
      {((counts.returned > 0 && counts.changed + counts.removed > 0) || choices.onlyDeleted) && (
        <Choice
          label={restoreText.onlyDeleted}
          isOn={choices.onlyDeleted}
          onChange={(onlyDeleted) => choose({ ...choices, onlyDeleted })}
        />
      )}
      {earlier > 0 && (
        <Choice
          label={restoreText.includeEarlier(formatNumber(earlier))}
          isOn={choices.earlier > 0}
          onChange={(isOn) => choose({ ...choices, earlier: isOn ? earlier : 0 })}
        />
      )}
      {(counts.uncertain > 0 || choices.includesUncertain) && (
        <Choice
          label={restoreText.includeUncertain}
          isOn={choices.includesUncertain}
          onChange={(includesUncertain) => choose({ ...choices, includesUncertain })}
        />
      )}
      {summary && <output class="muted">{hasChanges ? restoreText.onlyAdds(formatBytes(summary.bytes)) : restoreText.nothing}</output>}
      {summary && <p class="muted">{restoreText.limits}</p>}
      {summary && hasChanges && !summary.warnings.includes('suspended') && (
        <div class="row">
          <button type="button" class="primary" onClick={() => props.onConfirm(summary.previewId)}>
            {restoreText.restore}
          </button>
        </div>
      )}
    </>
  )
}

function Restore(
  props: Pick<Props, 'scope' | 'onClose'> & { options: Query; onResume(): void; onPreview(): void; onUndo(atMs: number): void },
) {
  const progress = useRun(props.scope, props.options)
  const { counts, summary, error } = progress
  const isRunning = !summary && !error
  const isComplete = PROBLEMS.every((problem) => counts[problem] === 0)
  const undoMs = summary?.undoMs
  useEffect(() => {
    if (!isRunning) return
    const ask = (event: Event): void => event.preventDefault()
    addEventListener('beforeunload', ask)
    return () => {
      removeEventListener('beforeunload', ask)
    }
  }, [isRunning])
  const button = (label: string, onClick: () => void, tone = '') => (
    <button type="button" class={tone} onClick={onClick}>
      {label}
    </button>
  )
  return (
    <>
      <output aria-busy={isRunning}>
        {isRunning && restoreText.restoring}
        {summary && (
          <Notice tone={isComplete ? 'ok' : 'warn'}>
            {isComplete ? restoreText.complete : counts.failed > 0 ? restoreText.hasFailures : restoreText.incomplete}
          </Notice>
        )}
      </output>
      <Outcomes scope={props.scope} of={progress} isPreview={false} />
      {error && <Notice tone="error">{error}</Notice>}
      <div class="row">
        {isRunning && button(text.cancel, () => props.onClose(false))}
        {summary && button(restoreText.done, () => props.onClose(true), 'primary')}
        {undoMs !== undefined && button(restoreText.undo, () => props.onUndo(undoMs))}
        {error && button(restoreText.resume, props.onResume, 'primary')}
        {error && button(restoreText.previewAgain, props.onPreview)}
      </div>
    </>
  )
}

/** Returns the command that previews the same restore, if there is one. It needs the server's folder, which an S3 user lacks. */
function commandOf(scope: Scope, atMs: number | undefined, { includesUncertain, onlyDeleted }: Choices): string[] | undefined {
  if (atMs === undefined || onlyDeleted || session.value?.s3User || ('names' in scope && scope.names !== 'all')) return undefined
  const root = 'key' in scope ? option('object', scope.key) : option('prefix', scope.prefix)
  const words = ['bucket', 'restore', '--bucket', scope.bucket, ...root, '--at', new Date(atMs).toISOString()]
  return includesUncertain ? [...words, '--include-uncertain'] : words
}

export function RestoreDialog({ scope, name, onClose, ...props }: Props) {
  const [atMs, setAtMs] = useState(props.atMs)
  const [choices, choose] = useState<Choices>({ includesUncertain: false, onlyDeleted: false, earlier: 0 })
  const [confirmed, setConfirmed] = useState<{ readonly id: string; readonly attempt: number }>()
  // The folder behind the dialog is reloaded only now, because a reload can remove the button that holds the dialog.
  useEffect(() => changed, [])
  const goal = atMs === undefined ? { deleted: choices.earlier > 0 ? 'all' : 'latest' } : { at: atMs, onlyDeleted: choices.onlyDeleted }
  const options = { ...goal, uncertain: choices.includesUncertain }
  const words = commandOf(scope, atMs, choices)
  function undo(undoMs: number): void {
    setAtMs(undoMs)
    choose({ ...choices, onlyDeleted: false, earlier: 0 })
    setConfirmed(undefined)
  }
  return (
    <Dialog title={restoreText.restore} onClose={() => onClose(false)}>
      <strong>
        <Name of={atMs === undefined ? name : restoreText.toTime(name, formatDate(atMs))} />
      </strong>
      {confirmed ? (
        <Restore
          key={confirmed.attempt}
          scope={scope}
          options={{ ...options, confirm: confirmed.id }}
          onClose={onClose}
          onResume={() => setConfirmed({ ...confirmed, attempt: confirmed.attempt + 1 })}
          onPreview={() => setConfirmed(undefined)}
          onUndo={undo}
        />
      ) : (
        <Preview
          key={JSON.stringify(options)}
          scope={scope}
          options={options}
          choices={choices}
          choose={choose}
          onConfirm={(id) => setConfirmed({ id, attempt: 0 })}
        />
      )}
      {words && !confirmed && <Equivalent to={[{ words }]} />}
    </Dialog>
  )
}
