// Signals for the state that the server pushes, and for the past time that the user has selected.
import { batch, computed, signal } from '@preact/signals'
import type { Picture } from '../../contract/live.ts'
import { patched, withSharedParts } from '../../contract/patch.ts'
import {
  type ClusterEvent,
  EVENTS_MAX,
  LINES_MAX,
  type Line,
  type Sample,
  type SequencedEntry,
  type Update,
} from '../../contract/recording.ts'
import { ApiError, get, notify } from '../kit/mod.ts'
import { listen } from './listen.ts'
import { text } from './texts.ts'

/** The stream's idle timeout. The server sends an update every second. */
const SILENCE_MS = 20_000

/** The current state of the cluster; undefined before the first picture. */
export const latest = signal<Picture | undefined>(undefined)
const past = signal<Picture | undefined>(undefined)
/** The picture that views display: the current one, or that of the selected past time. */
export const picture = computed(() => past.value ?? latest.value)
export const isPast = computed(() => past.value !== undefined)
/** The selected past time. Its picture may still be loading. */
export const moment = signal<number>()

export const lines = signal<readonly SequencedEntry<Line>[]>([])
/** Sorted by time. */
export const events = signal<readonly SequencedEntry<ClusterEvent>[]>([])
export const sample = signal<Sample>()
export const isLost = signal(false)
/** Counts connections. Samples are missed between two connections. */
export const connection = signal(0)

function take(update: Update, isFirst: boolean): void {
  if (isFirst) {
    lines.value = []
    events.value = []
    connection.value++
  }
  isLost.value = false
  latest.value = patched(latest.value, update.picture)
  if (update.sample) sample.value = update.sample
  if (update.lines.length > 0) lines.value = [...lines.value, ...update.lines].slice(-LINES_MAX)
  if (update.events.length > 0) events.value = [...events.value, ...update.events].sort((a, b) => a.atMs - b.atMs).slice(-EVENTS_MAX)
}

/** Keeps the signals up to date. @returns a function that disconnects. */
export function connect(): () => void {
  const end = listen<Update>('live/stream', {
    onMessage: (update, isFirst) => batch(() => take(update, isFirst)),
    onLost: () => (isLost.value = true),
    silenceMs: SILENCE_MS,
  })
  return () => {
    end()
    goToNow()
    latest.value = undefined
    isLost.value = false
  }
}

export function goToNow(): void {
  batch(() => {
    moment.value = undefined
    past.value = undefined
  })
}

let isFetching = false

/** Selects a past time. Only one picture is fetched at a time; of the times selected meanwhile, only the last is fetched. */
export async function goBackTo(ms: number): Promise<void> {
  const at = Math.round(ms)
  moment.value = at
  if (isFetching) return
  isFetching = true
  try {
    const found = await get<Picture>('live/moment', { at })
    if (moment.peek() !== undefined) past.value = withSharedParts(picture.peek(), found)
  } catch (error) {
    if (moment.peek() === at) {
      notify(error instanceof ApiError && error.status === 404 ? text.forgotten : (error as Error).message, 'warn')
      moment.value = past.peek()?.atMs
      return
    }
  } finally {
    isFetching = false
  }
  const wanted = moment.peek()
  if (wanted !== undefined && wanted !== at) void goBackTo(wanted)
}
