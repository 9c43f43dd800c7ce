// The state that the server pushes, as signals.
import { computed, signal } from '@preact/signals'
import type { Picture } from '../../contract/live.ts'

/** The cluster now; undefined before the first picture. */
export const latest = signal<Picture | undefined>(undefined)
const past = signal<Picture | undefined>(undefined)
/** What views show: now, or the moment that the user has gone back to. */
export const picture = computed(() => past.value ?? latest.value)
export const isPast = computed(() => past.value !== undefined)
