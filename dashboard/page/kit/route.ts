// The address behind the #: a view and its parameters, so that whatever is shown can be linked to and gone back from.
import { signal } from '@preact/signals'
import { type Query, search } from './api.ts'

function current(): { readonly view: string; readonly params: URLSearchParams } {
  const [, view = '', params] = /^#\/([^?]*)(.*)/.exec(location.hash) ?? []
  return { view, params: new URLSearchParams(params) }
}

export const route = signal(current())
addEventListener('hashchange', () => (route.value = current()))

export const href = (view: string, params: Query = {}): string => `#/${view}${search(params)}`

/** @param replace makes no step for the browser's Back. */
export function go(view: string, params: Query = {}, { replace = false } = {}): void {
  history[replace ? 'replaceState' : 'pushState'](null, '', href(view, params))
  route.value = current()
}
