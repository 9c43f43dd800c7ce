// Fetches data for a view, and displays its loading and error states.
import type { ComponentChildren } from 'preact'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { ApiError, session } from './api.ts'
import { Notice } from './components.tsx'
import { kitText } from './texts.ts'

export interface FetchState<T> {
  readonly value?: T
  readonly error?: Error
  readonly isLoading: boolean
  /** Fetches again. The old value remains until the response arrives. */
  reload(): void
}

/**
 * @param subject identifies the data. A value fetched for another subject is never returned.
 * @param version triggers a reload when it changes.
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

/** Returns whether the component has been mounted for `afterMs`. */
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
  if (from.error instanceof ApiError && from.error.status === 403 && session.value?.s3User)
    return (
      <Notice>
        <details>
          <summary>{kitText.notPermitted}</summary>
          {from.error.message}
        </details>
      </Notice>
    )
  return (
    <Notice tone="error">
      {from.error.message}{' '}
      <button type="button" class="small" onClick={from.reload}>
        {kitText.retry}
      </button>
    </Notice>
  )
}
