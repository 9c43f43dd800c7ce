// Item: an S3 object, file or RADOS object in a browser. Also holds the change counter that makes all browsers reload.
import { signal } from '@preact/signals'
import { get, type Query, useFetched } from '../kit/mod.ts'

export type { Command } from '../../contract/printed-commands.ts'

export interface Item {
  readonly browser: 'buckets' | 'files' | 'objects'
  /** Identifies the item in its browser's routes. */
  readonly query: Query
}

export const changes = signal(0)
export const changed = (): void => void changes.value++

export const exists = ({ browser, query }: Item, signal?: AbortSignal): Promise<boolean> => get(`browse/${browser}/exists`, query, signal)

export const useBrowseQuery = <T>(route: string, query: Query = {}) =>
  useFetched((signal) => get<T>(`browse/${route}`, query, signal), [route, JSON.stringify(query)], changes.value)

/** Returns command operands, preceded by `--` if any of them could be parsed as an option. */
export const operands = (...words: string[]): string[] => (words.some((word) => word.startsWith('-')) ? ['--', ...words] : words)
export const option = (name: string, value: string | undefined): string[] => {
  if (!value) return []
  return value.startsWith('-') ? [`--${name}=${value}`] : [`--${name}`, value]
}
