// useRun: follows one preview or restore on the server. The work stops when its component is removed.
import { useEffect, useState } from 'preact/hooks'
import type { Selection } from '../../../../contract/browse.ts'
import { noProgress, type RestoreProgress } from '../../../../contract/restore.ts'
import { type Query, request } from '../../../kit/mod.ts'
import { eventsOf } from '../../parts/events.ts'
import { restoreText } from './texts.ts'

/** A selection in a folder, or one key. */
export type Scope = Selection | { readonly bucket: string; readonly key: string }

/** @returns the progress, with all keys that have been named so far. */
export function useRun(scope: Scope, options: Query): RestoreProgress {
  const [progress, setProgress] = useState(noProgress)
  useEffect(() => {
    const attempt = new AbortController()
    const { names, ...place } = { names: undefined, ...scope }
    const init = { method: 'POST', body: JSON.stringify({ names }), signal: attempt.signal }
    const fail = (error: string): void => setProgress((last) => (last.summary || last.error ? last : { ...last, error }))
    async function follow(response: Response): Promise<void> {
      for await (const event of eventsOf<RestoreProgress>(response))
        setProgress(({ keys }) => ({ ...event, keys: [...keys, ...event.keys] }))
    }
    request('browse/buckets/past', { ...place, ...options }, init).then(
      (response) =>
        follow(response)
          .catch((error) => console.debug('cannot read the progress', error))
          .then(() => fail(restoreText.interrupted)),
      (error: Error) => fail(error.message),
    )
    return () => attempt.abort()
  }, [])
  return progress
}
