// Fetches the placement of one object, refreshes it when the pushed state suggests a change, and tracks the changes.
import { useEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { ObjectPosition, Placement } from '../../contract/follow.ts'
import type { Picture } from '../../contract/live.ts'
import { type FetchState, get, type Tone, useFetched } from '../kit/mod.ts'
import { latest } from '../live/store.ts'

const HISTORY_MAX = 8

export interface Changes {
  /** The baseline for the "changed" markers. */
  readonly first: Placement | undefined
  /** The placements that differ in their OSD sets or PG state, oldest first. */
  readonly history: readonly Placement[]
  forget(): void
}

const wordsOf = (state = ''): string[] => state.split('+')
export const isActive = (state: string | undefined): boolean => wordsOf(state).includes('active') && !wordsOf(state).includes('stale')
export const stateTone = (state: string | undefined): Tone =>
  isActive(state) ? (wordsOf(state).includes('clean') ? 'ok' : 'warn') : 'error'
export const hex = (n: number): string => `0x${n.toString(16).padStart(8, '0')}`
export const osdName = (osd: number): string => (osd < 0 ? '–' : `osd.${osd}`)

/**
 * Changes when the placement needs a refresh. A placement that disagrees with the picture is refreshed with every picture until they agree.
 */
function stampOf(picture: Picture | undefined, placement: Placement | undefined): string {
  if (!picture || !placement) return String(picture?.epoch)
  const pg = picture.pgs.find(({ id }) => id === placement.pg)
  const names = placement.copies.map(({ osd }) => osdName(osd))
  const isSameState = placement.primary < 0 || wordsOf(placement.state).sort().join() === wordsOf(pg?.state).sort().join()
  const agrees = picture.silence !== undefined || (isSameState && placement.epoch >= picture.epoch)
  return JSON.stringify([picture.epoch, pg, picture.daemons.filter(({ name }) => names.includes(name)), agrees || picture.atMs])
}

const outline = ({ pg, acting, up, primary, state }: Placement): string => JSON.stringify([pg, acting, up, primary, state])

export function usePlacement(spot: ObjectPosition | undefined): { fetched: FetchState<Placement>; changes: Changes } {
  const subject = JSON.stringify(spot)
  const fetched = useFetched(
    async (signal) => spot && get<Placement>('follow/placement', { ...spot }, signal),
    [subject],
  ) as FetchState<Placement>
  const now = fetched.value
  const stamp = stampOf(latest.value, now)
  const asked = useRef(stamp)
  useEffect(() => {
    if (fetched.isLoading || asked.current === stamp) return
    asked.current = stamp
    fetched.reload()
  })

  const [forgotten, setForgotten] = useState(0)
  const seen = useMemo((): { first?: Placement; history: Placement[] } => ({ history: [] }), [subject, forgotten])
  seen.first ??= now
  const last = seen.history.at(-1)
  if (now && (!last || outline(last) !== outline(now))) seen.history = [...seen.history, now].slice(-HISTORY_MAX)
  return { fetched, changes: { first: seen.first, history: seen.history, forget: () => setForgotten(forgotten + 1) } }
}
