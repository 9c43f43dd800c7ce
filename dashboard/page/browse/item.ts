// Item: stored bytes behind one of the three doors, and the count of changes by which all views know to load again.
import { signal } from '@preact/signals'
import { get, type Query, useFetched } from '../kit/mod.ts'

export interface Command {
  readonly program?: string
  readonly words: readonly string[]
}
export interface Item {
  readonly browser: 'buckets' | 'files' | 'objects'
  /** Names it to the routes of its door. */
  readonly query: Query
}

export const changes = signal(0)
export const changed = (): void => void changes.value++

export const exists = ({ browser: door, query }: Item, signal?: AbortSignal): Promise<boolean> =>
  get(`browse/${door}/exists`, query, signal)

export const useBrowseQuery = <T>(route: string, query: Query = {}) =>
  useFetched((signal) => get<T>(`browse/${route}`, query, signal), [route, JSON.stringify(query)], changes.value)

/** Operands of a command, behind `--` where one could be taken for an option. */
export const operands = (...words: string[]): string[] => (words.some((word) => word.startsWith('-')) ? ['--', ...words] : words)
export const option = (name: string, value: string | undefined): string[] => {
  if (!value) return []
  return value.startsWith('-') ? [`--${name}=${value}`] : [`--${name}`, value]
}
