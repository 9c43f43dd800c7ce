// Timestamps in the form that the MDS and stat use.
/** A point in time, to the nanosecond. */
export interface Time {
  readonly sec: number
  readonly nsec: number
}
export const timeOfMs = (ms: number): Time => {
  const sec = Math.floor(ms / 1000)
  return { sec, nsec: Math.min(999_999_999, Math.round((ms - sec * 1000) * 1e6)) }
}
