// Action: a button, with the equivalent commands. It asks before it runs a command that can stop the service, and is hidden if
// its command injects a fault that the dashboard does not offer.

import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { ruleOf } from '../../contract/allowed-commands.ts'
import { type CommandOutcome, shellLine } from '../../contract/commands.ts'
import { Equivalent } from './commands.tsx'
import { Notice } from './components.tsx'
import { Dialog } from './dialog.tsx'
import { useIsLate } from './fetched.tsx'
import { hasFaults } from './rights.ts'
import { route } from './route.ts'
import { runSteps, type Step } from './steps.ts'
import { kitText } from './texts.ts'
import { notify } from './toasts.tsx'

interface ActionProps extends Step {
  readonly label: string
  /** Further steps, or the words of further `sepiola` commands. Each runs only if the previous one succeeded. */
  readonly andThen?: readonly (Step | readonly string[])[]
  readonly tone?: 'primary' | 'danger'
  readonly disabled?: boolean
  /** The notice of success, for a command that only starts the work. */
  readonly doneText?: string
  /** The button submits its form: Enter activates it, and it runs only if the form is valid. */
  readonly submits?: boolean
  /** The confirmation prompt for an irreversible action. Default: the text for the command's risk, if it has one. */
  readonly confirm?: string
  /** What the command acts on, if the label does not name it. The title of the confirmation does. */
  readonly subject?: string
  /** The expected duration of a long-running command on a healthy cluster. */
  readonly takesMs?: number
  /** Not called if the user has switched views, because it might navigate back. */
  onDone?(outcome: CommandOutcome | undefined): void
}

const SLOW_NOTICE_MS = 6000

const StillRuns = ({ takesMs = 0 }) => (useIsLate(takesMs + SLOW_NOTICE_MS) ? <Notice>{kitText.stillRuns}</Notice> : null)

const stepsOf = (props: ActionProps): Step[] => [props, ...(props.andThen ?? []).map((next) => ('words' in next ? next : { words: next }))]
const rulesOf = (props: ActionProps) =>
  stepsOf(props).flatMap(({ program = 'sepiola', words }) => (program === 'sepiola' && ruleOf(words)) || [])

function questionOf(props: ActionProps): string | undefined {
  // Such a button ends a dialog that already shows a warning.
  const isConfirmation = props.submits && props.tone === 'danger'
  const risk = isConfirmation ? undefined : rulesOf(props).find((rule) => rule.risk)?.risk
  return props.confirm ?? (risk && kitText.risks[risk])
}

export function Action(props: ActionProps) {
  const { label, words } = props
  const steps = stepsOf(props)
  const [phase, setPhase] = useState<'idle' | 'asking' | 'busy'>('idle')
  const [failure, setFailure] = useState<{ of: string; message: string }>()
  const made = useRef(new Set<string>())
  const button = useRef<HTMLButtonElement>(null)
  const shown = useRef('')
  shown.current = shellLine(words)
  const question = questionOf(props)
  // A confirmation must not pass to another command.
  useLayoutEffect(() => setPhase((now) => (now === 'asking' ? 'idle' : now)), [shown.current])
  if (!hasFaults() && rulesOf(props).some(({ isFault }) => isFault)) return null

  async function act(): Promise<void> {
    const { view } = route.peek()
    setPhase('busy')
    setFailure(undefined)
    try {
      const outcome = await runSteps(steps, made.current)
      notify(props.doneText ?? `${label}: ${kitText.done}`)
      if (route.peek().view === view) props.onDone?.(outcome)
    } catch (error) {
      const { message } = error as Error
      // The button may have been removed or changed its command in the meantime.
      if (button.current && shown.current === shellLine(words)) setFailure({ of: shown.current, message })
      else notify(`${label}: ${message}`, 'error')
    } finally {
      setPhase('idle')
    }
  }
  function click(event: Event & { currentTarget: HTMLButtonElement }): void {
    event.preventDefault()
    if (phase !== 'idle' || (props.submits && event.currentTarget.form?.reportValidity() === false)) return
    if (question) setPhase('asking')
    else void act()
  }

  return (
    <div class="action">
      <button
        ref={button}
        type={props.submits ? 'submit' : 'button'}
        class={props.tone}
        disabled={props.disabled}
        aria-busy={phase === 'busy'}
        onClick={click}
      >
        {label}
      </button>
      <Equivalent to={steps} />
      {phase === 'busy' && <StillRuns takesMs={props.takesMs} />}
      {failure?.of === shown.current && <Notice tone="error">{failure.message}</Notice>}
      {phase === 'asking' && (
        <Dialog title={props.subject ? `${label}: ${props.subject}` : label} onClose={() => setPhase('idle')}>
          <p>{question}</p>
          <Equivalent to={steps} />
          <div class="row">
            <button type="button" class="danger" onClick={act}>
              {label}
            </button>
            <button type="button" onClick={() => setPhase('idle')}>
              {kitText.cancel}
            </button>
          </div>
        </Dialog>
      )}
    </div>
  )
}
