// Transport: the playback buttons, keyboard shortcuts and slider.
import { useEffect, useState } from 'preact/hooks'
import { clock } from './appearance.ts'
import { type Player, type RunProps, type Speed, speeds } from './player.ts'
import { text } from './texts.ts'

interface Control {
  readonly name: keyof typeof text.controls
  /** In the syntax of aria-keyshortcuts. */
  readonly keys: string
  readonly icon: string
  press(player: Player): unknown
}

const PAUSE_ICON = 'M8 5v14M16 5v14'
const controls: readonly Control[] = [
  { name: 'first', keys: 'Home', icon: 'M6 6v12M18 6l-7 6 7 6', press: (p) => p.seek(p.simulator.frame.peek()?.readyStep ?? 0) },
  {
    name: 'eventBack',
    keys: 'Shift+ArrowLeft',
    icon: 'M11 6l-6 6 6 6M19 6l-6 6 6 6',
    press: (p) => p.move({ kind: 'back', by: 'change' }),
  },
  { name: 'back', keys: 'ArrowLeft', icon: 'M15 6l-6 6 6 6', press: (p) => p.move({ kind: 'back', by: 'message' }) },
  { name: 'play', keys: 'Space', icon: 'M8 5l11 7-11 7z', press: (p) => p.toggle() },
  { name: 'forward', keys: 'ArrowRight', icon: 'M9 6l6 6-6 6', press: (p) => p.move({ kind: 'forward', by: 'message' }) },
  { name: 'event', keys: 'Shift+ArrowRight', icon: 'M5 6l6 6-6 6M13 6l6 6-6 6', press: (p) => p.move({ kind: 'forward', by: 'change' }) },
  { name: 'last', keys: 'End', icon: 'M18 6v12M6 6l7 6-7 6', press: (p) => p.finish() },
]

/** Returns the control for a key, unless the focused element uses that key itself. */
function controlOf(event: KeyboardEvent): Control | undefined {
  const key = event.key === ' ' ? 'Space' : event.key
  const owners = `input, select, textarea, .table, .lab-scroll${key === 'Space' ? ', button, summary' : ''}`
  if (event.altKey || event.ctrlKey || event.metaKey || (event.target as Element).matches(owners)) return undefined
  return controls.find(({ keys }) => keys === (event.shiftKey ? `Shift+${key}` : key))
}

function SeekBar({ player, frame }: RunProps) {
  // Keeps the thumb under the pointer while the simulator seeks.
  const [wanted, setWanted] = useState<number>()
  async function seek(step: number): Promise<void> {
    setWanted(step)
    await player.seek(step)
    setWanted((now) => (now === step ? undefined : now))
  }
  return (
    <input
      type="range"
      aria-label={text.position}
      aria-valuetext={`${text.step(frame.step)}, ${clock(frame.timeMs)}`}
      min={frame.lesson ? Math.min(frame.readyStep, frame.step) : 0}
      max={frame.lastStep}
      value={wanted ?? frame.step}
      onInput={(event) => seek(event.currentTarget.valueAsNumber)}
    />
  )
}

export function Transport({ player, frame }: RunProps) {
  useEffect(() => {
    function onKey(event: KeyboardEvent): void {
      const control = controlOf(event)
      if (control) event.preventDefault()
      control?.press(player)
    }
    addEventListener('keydown', onKey)
    return () => removeEventListener('keydown', onKey)
  }, [player])
  const progress = player.simulator.progress.value
  const { step, timeMs } = progress ?? frame
  return (
    <div class="lab-transport">
      <div class="lab-buttons">
        {controls.map(({ name, keys, icon, press }) => {
          const pauses = name === 'play' && (player.isPlaying.value || progress !== undefined)
          const label = text.controls[pauses ? 'pause' : name]
          return (
            <button
              key={name}
              type="button"
              class={name === 'play' ? 'primary' : ''}
              title={label}
              aria-label={label}
              aria-keyshortcuts={keys}
              onClick={() => (pauses ? player.pause() : press(player))}
            >
              <svg viewBox="0 0 24 24" class="icon" aria-hidden="true">
                <path d={pauses ? PAUSE_ICON : icon} />
              </svg>
            </button>
          )
        })}
      </div>
      <select
        aria-label={text.speed}
        value={player.speed.value}
        onChange={(event) => (player.speed.value = event.currentTarget.value as Speed)}
      >
        {(Object.keys(speeds) as Speed[]).map((speed) => (
          <option key={speed} value={speed}>
            {text.speeds[speed]}
          </option>
        ))}
      </select>
      <span class="lab-clock">
        <b>{clock(timeMs)}</b> <span class="muted">{text.step(step)}</span>
      </span>
      <SeekBar player={player} frame={frame} />
      <small class="lab-keys">{text.keys}</small>
    </div>
  )
}
