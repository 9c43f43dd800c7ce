// Types for what the dashboard learns by listing everything below a folder: the space that it uses, and the names that contain a text.
import type { Entry } from './browse.ts'

export const spaceKinds = ['current', 'old', 'uploads'] as const
export type SpaceKind = (typeof spaceKinds)[number]

export interface Amount {
  bytes: number
  /** The caller may not list all of it, so `bytes` is a lower bound. */
  isPartial: boolean
}
export type Space = Record<SpaceKind, Amount>
export const bytesOf = (space: Space): number => spaceKinds.reduce((sum, kind) => sum + space[kind].bytes, 0)

export interface SpaceReport {
  /** The number of versions and uploads that have been read. */
  read: number
  readonly total: Space
  /** The objects directly in the folder. */
  readonly files: Space
  /** The largest subfolders, in descending order. */
  readonly folders: { readonly name: string; readonly space: Space }[]
  /** The remaining subfolders. */
  readonly others: { count: number; readonly space: Space }
  isOver: boolean
  /** Why the measurement stopped early. */
  error?: string
}

/** One step of a search. */
export interface SearchPage {
  /** Their names are relative to the searched folder. */
  readonly entries: Entry[]
  /** The number of objects whose names were compared. */
  read: number
  /** The number of folders that the caller may not list. */
  skipped: number
  /** The last key that was read. Absent if the search is complete. */
  next?: string
}
