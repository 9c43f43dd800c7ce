// ObjectLocation: the parameters of #/objects, with URL-encoded names, and the `rados` commands for them.
import { nameFromUrl } from '../../../contract/browse.ts'
import { operands, option } from '../item.ts'

export type ObjectLocation = {
  readonly pool: string
  /** The namespace to list; absent for all namespaces. */
  readonly only?: string
  readonly object?: string
  readonly namespace?: string
  readonly locator?: string
  readonly snap?: string
}

export const rados = ({ pool, namespace = '', locator = '' }: ObjectLocation, verb: string, ...words: string[]): string[] => [
  'rados',
  verb,
  ...option('pool', pool),
  ...option('namespace', nameFromUrl(namespace)),
  ...option('object-locator', nameFromUrl(locator)),
  ...operands(...words),
]
