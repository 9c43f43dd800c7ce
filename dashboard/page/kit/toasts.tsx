// Toasts: short notifications, which screen readers also announce. Errors remain until they are closed.
import { signal } from '@preact/signals'
import type { Tone } from './components.tsx'
import { kitText } from './texts.ts'

const SHOWN_MS = 4000
const SHOWN_MAX = 3

const toasts = signal<readonly { id: number; message: string; tone: Tone }[]>([])
let count = 0

function dismiss(id: number): void {
  toasts.value = toasts.peek().filter((toast) => toast.id !== id)
}

export function notify(message: string, tone: Tone = 'ok'): void {
  const id = count++
  toasts.value = [...toasts.peek(), { id, message, tone }].slice(-SHOWN_MAX)
  if (tone !== 'error') setTimeout(dismiss, SHOWN_MS, id)
}

export const Toasts = () => (
  <div class="toasts" aria-live="polite">
    {toasts.value.map(({ id, message, tone }) => (
      <div key={id} class={`notice tone-${tone}`}>
        <span>{message}</span>
        {tone === 'error' && (
          <button type="button" class="quiet small" aria-label={kitText.close} onClick={() => dismiss(id)}>
            ×
          </button>
        )}
      </div>
    ))}
  </div>
)
