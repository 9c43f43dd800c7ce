// A signal that is persisted in localStorage and shared by all dashboard tabs.
import { type Signal, signal } from '@preact/signals'

export function stored<T extends string>(name: string, fallback: T): Signal<T> {
  // Behind a proxy several clusters may share one origin.
  const key = `sepiola ${new URL('.', location.href).pathname} ${name}`
  const value = signal(fallback)
  try {
    value.value = (localStorage.getItem(key) as T | null) ?? fallback
    value.subscribe((now) => (now === fallback ? localStorage.removeItem(key) : localStorage.setItem(key, now)))
  } catch (error) {
    // If storage is blocked, the value lasts as long as the tab.
    console.debug('cannot use local storage', error)
  }
  addEventListener('storage', (event) => {
    if (event.key === key) value.value = (event.newValue as T | null) ?? fallback
  })
  return value
}
