// Light and dark, as the system or the reader chooses, and the colours for what is drawn on a canvas.
import { computed, type ReadonlySignal, signal } from '@preact/signals'
import { stored } from './stored.ts'

function matches(query: string): ReadonlySignal<boolean> {
  const media = matchMedia(query)
  const value = signal(media.matches)
  media.addEventListener('change', () => (value.value = media.matches))
  return value
}

const isSystemDark = matches('(prefers-color-scheme: dark)')
export const reducedMotion = matches('(prefers-reduced-motion: reduce)')
export const themeChoice = stored<'auto' | 'light' | 'dark'>('theme', 'auto')
export const theme = computed(() => (themeChoice.value === 'auto' ? (isSystemDark.value ? 'dark' : 'light') : themeChoice.value))

theme.subscribe((now) => {
  document.documentElement.dataset['theme'] = now
})

const resolved = new Map<string, string>()

/** A token of tokens.css as rgb(): `colour('ok')`. It reads `theme`, so an effect that calls it runs again when that changes. */
export function colour(token: string): string {
  const key = `${theme.value} ${token}`
  let value = resolved.get(key)
  if (value === undefined) {
    const probe = document.body.appendChild(document.createElement('i'))
    Object.assign(probe.style, { colorScheme: theme.value, color: `var(--${token})` })
    value = getComputedStyle(probe).color
    probe.remove()
    resolved.set(key, value)
  }
  return value
}
