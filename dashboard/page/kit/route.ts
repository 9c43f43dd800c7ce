// Hash routing. The URL fragment holds the view and its parameters, so links and the Back button work for every view.
import { signal } from '@preact/signals'
import { type Query, search } from './api.ts'

function current(): { readonly view: string; readonly params: URLSearchParams } {
  const [, view = '', params] = /^#\/([^?]*)(.*)/.exec(location.hash) ?? []
  return { view, params: new URLSearchParams(params) }
}

export const route = signal(current())
addEventListener('hashchange', () => (route.value = current()))

export const href = (view: string, params: Query = {}): string => `#/${view}${search(params)}`

/** @param replace replaces the current history entry instead of adding one. */
export function go(view: string, params: Query = {}, { replace = false } = {}): void {
  history[replace ? 'replaceState' : 'pushState'](null, '', href(view, params))
  route.value = current()
}
