// The upload UI: the file and folder pickers, the drop target and the progress card.
import { useEffect, useRef, useState } from 'preact/hooks'
import { Badge, Card, formatBytes, Meter, Notice, notify, type Tone } from '../../kit/mod.ts'
import { Name } from '../parts/name.tsx'
import { text } from '../texts.ts'
import { droppedFiles } from './dropped.ts'
import { cancel, clear, type Destination, enqueue, isOpen, sendAgain, UPLOADS_MAX, type Upload, uploads } from './queue.ts'

const ROWS_IN_SIGHT = 3
const ROWS_MAX = 20
/** In display order. Confirmations come first, so that their buttons do not move. */
const tones: Readonly<Record<Upload['state'], Tone>> = {
  asking: 'warn',
  sending: 'info',
  failed: 'error',
  waiting: 'neutral',
  cancelled: 'neutral',
  done: 'ok',
}

export function UploadButton({ destination, isFolder = false }: { destination: Destination; isFolder?: boolean }) {
  const picker = useRef<HTMLInputElement>(null)
  function take(input: HTMLInputElement): void {
    const picked = [...(input.files ?? [])].map((file) => ({ name: file.webkitRelativePath || file.name, file }))
    enqueue(picked, destination)
    // Otherwise, selecting the same file again would fire no change event.
    input.value = ''
  }
  return (
    <>
      <button type="button" class={isFolder ? '' : 'primary'} onClick={() => picker.current?.click()}>
        {isFolder ? text.uploadFolder : text.upload}
      </button>
      <input ref={picker} type="file" multiple hidden {...{ webkitdirectory: isFolder }} onChange={(event) => take(event.currentTarget)} />
    </>
  )
}

/**
 * Handles files dropped anywhere in the window, which the browser would otherwise open. @returns whether files are being dragged over it.
 */
export function useDrop(destination: Destination | undefined): boolean {
  const [isOver, setOver] = useState(false)
  useEffect(() => {
    const shown = new AbortController()
    function onDrag(event: DragEvent): void {
      const { dataTransfer, type, relatedTarget } = event
      if (!dataTransfer?.types.includes('Files')) return
      event.preventDefault()
      dataTransfer.dropEffect = destination ? 'copy' : 'none'
      if (!destination) return
      setOver(type === 'dragover' || relatedTarget !== null)
      if (type === 'drop')
        droppedFiles(dataTransfer, UPLOADS_MAX).then(
          (picked) => enqueue(picked, destination),
          (error: Error) => notify(error.message, 'error'),
        )
    }
    for (const type of ['dragover', 'dragleave', 'drop'] as const) addEventListener(type, onDrag, { signal: shown.signal })
    return () => shown.abort()
  }, [destination])
  return isOver
}

const button = (label: string, onClick: () => void) => (
  <button type="button" class="small" onClick={onClick}>
    {label}
  </button>
)

function row(upload: Upload) {
  const { id, name, file, state, sent, isRetrying } = upload
  return (
    <li key={id}>
      <div class="browse-line">
        <span>
          <Name of={name} />{' '}
          <small>
            {state === 'sending' && `${formatBytes(sent)} / `}
            {formatBytes(file.size)}
          </small>
        </span>
        <Badge tone={tones[state]}>{state === 'sending' && isRetrying ? text.retrying : text.states[state]}</Badge>
        {state === 'asking' && button(text.replace, () => sendAgain([upload]))}
        {state === 'failed' && button(text.retry, () => sendAgain([upload]))}
        {isOpen(upload) && button(state === 'asking' ? text.skip : text.cancel, () => cancel([upload]))}
      </div>
      {state === 'sending' && <Meter value={sent / file.size} label={name} />}
      {state === 'failed' && <Notice tone="error">{upload.failure}</Notice>}
      {upload.leftover && <Notice tone="warn">{upload.leftover}</Notice>}
    </li>
  )
}

export function Uploads() {
  const all = uploads.value
  if (all.length === 0) return null
  const byState = Object.groupBy(all, ({ state }): string => state)
  const { asking = [], failed = [], done = [] } = byState
  const shown =
    all.length <= ROWS_IN_SIGHT
      ? all
      : Object.keys(tones)
          .flatMap((state) => byState[state]?.slice(0, ROWS_MAX) ?? [])
          .slice(0, ROWS_MAX)
  const actions = (
    <>
      <output class="muted">{text.progress(done.length, all.length, asking.length)}</output>
      {asking.length > 1 && button(text.replaceAll, () => sendAgain(asking))}
      {asking.length > 1 && button(text.skipAll, () => cancel(asking))}
      {failed.length > 1 && button(text.retryAll, () => sendAgain(failed))}
      {all.some(isOpen) ? button(text.cancelAll, () => cancel(all)) : button(text.close, clear)}
    </>
  )
  return (
    <Card title={text.uploads} actions={actions}>
      <ul class="browse-uploads">{shown.map(row)}</ul>
    </Card>
  )
}
