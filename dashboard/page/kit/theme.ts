// The light or dark theme, chosen by the system or the user, and resolved colours for canvas drawing.
import { computed, type ReadonlySignal, signal } from '@preact/signals'
import { stored } from './stored.ts'

function matches(query: string): ReadonlySignal<boolean> {
  const media = matchMedia(query)
  const value = signal(media.matches)
  media.addEventListener('change', () => (value.value = media.matches))
  return value
}

const isSystemDark = matches('(prefers-color-scheme: dark)')
export const themeChoice = stored<'auto' | 'light' | 'dark'>('theme', 'auto')
export const theme = computed(() => (themeChoice.value === 'auto' ? (isSystemDark.value ? 'dark' : 'light') : themeChoice.value))

theme.subscribe((now) => {
  document.documentElement.dataset['theme'] = now
})

const resolved = new Map<string, string>()

/** Resolves a token of tokens.css to rgb(): `colour('ok')`. It reads `theme`, so a calling effect reruns when the theme changes. */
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
