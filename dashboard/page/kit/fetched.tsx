// Data that a view asks the server for, and how it looks while it loads or has failed.
import type { ComponentChildren } from 'preact'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { Notice } from './components.tsx'
import { kitText } from './texts.ts'

export interface FetchState<T> {
  readonly value?: T
  readonly error?: Error
  readonly isLoading: boolean
  /** Asks again; the value stays until the answer comes. */
  reload(): void
}

/**
 * @param subject what is asked for: the value of another is never shown.
 * @param version reloads when it changes.
 */
export function useFetched<T>(load: (signal: AbortSignal) => Promise<T>, subject: readonly unknown[], version?: unknown): FetchState<T> {
  const [round, setRound] = useState(0)
  const asked = useMemo(() => ({}), subject)
  const attempt = useMemo(() => new AbortController(), [asked, round, version])
  const [answer, setAnswer] = useState<{ asked: object; attempt: object; value?: T; error?: Error }>()
  useEffect(() => {
    load(attempt.signal)
      .then(
        (value) => ({ value }),
        (error: Error) => ({ error }),
      )
      .then((outcome) => attempt.signal.aborted || setAnswer({ asked, attempt, ...outcome }))
    return () => attempt.abort()
  }, [attempt])
  const known = answer?.asked === asked ? answer : undefined
  return { value: known?.value, error: known?.error, isLoading: known?.attempt !== attempt, reload: () => setRound((n) => n + 1) }
}

const SLOW_NOTICE_MS = 4000

/** Whether the component has been shown for that long. */
export function useIsLate(afterMs: number): boolean {
  const [isLate, setLate] = useState(false)
  useEffect(() => {
    const timer = setTimeout(setLate, afterMs, true)
    return () => clearTimeout(timer)
  }, [])
  return isLate
}

function Loading() {
  const isLate = useIsLate(SLOW_NOTICE_MS)
  return <output class="empty">{isLate ? kitText.waiting : kitText.loading}</output>
}

export function Loaded<T>({ from, children }: { from: FetchState<T>; children: (value: T) => ComponentChildren }) {
  if (from.value !== undefined) return <>{children(from.value)}</>
  if (!from.error || from.isLoading) return <Loading />
  return (
    <Notice tone="error">
      {from.error.message}{' '}
      <button type="button" class="small" onClick={from.reload}>
        {kitText.retry}
      </button>
    </Notice>
  )
}
