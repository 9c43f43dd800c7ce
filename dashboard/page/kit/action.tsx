// Action: a button, displayed with the equivalent command. It asks before it runs a command that can stop the service, and is hidden if
// its command injects a fault that the dashboard does not offer.

import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { ruleOf } from '../../contract/allowed-commands.ts'
import { clusterCall } from '../../contract/cluster-calls.ts'
import { type CommandOutcome, shellLine, shellWord } from '../../contract/commands.ts'
import { run, session } from './api.ts'
import { Notice } from './components.tsx'
import { Dialog } from './dialog.tsx'
import { useIsLate } from './fetched.tsx'
import { hasFaults, isServer } from './rights.ts'
import { route } from './route.ts'
import { kitText } from './texts.ts'
import { notify } from './toasts.tsx'

/** A fallback for plain HTTP on non-loopback addresses, where `navigator.clipboard` is unavailable. */
function copyBySelection(text: string, button: HTMLElement): void {
  const area = Object.assign(document.createElement('textarea'), { value: text, className: 'unseen' })
  button.after(area)
  area.select()
  document.execCommand('copy')
  area.remove()
  button.focus()
}

export function CopyButton({ text }: { text: string }) {
  const copy = async (button: HTMLElement): Promise<void> => {
    try {
      await navigator.clipboard.writeText(text)
    } catch (error) {
      console.debug('cannot use the clipboard API', error)
      copyBySelection(text, button)
    }
    notify(kitText.copied)
  }
  return (
    <button type="button" class="quiet copy" title={kitText.copy} aria-label={kitText.copy} onClick={(event) => copy(event.currentTarget)}>
      <svg viewBox="0 0 24 24" class="icon" aria-hidden="true">
        <path d="M9 9h11v11H9zM5 15H4V4h11v1" />
      </svg>
    </button>
  )
}

interface Command {
  /** The arguments after the program name. */
  readonly words: readonly string[]
  /** Default: sepiola. */
  readonly program?: string
  /** Its standard input. */
  readonly input?: string
}

/** Prevents line breaks after hyphens, which would make `--signal` look like two words. */
const withWholeWords = (line: string) => line.split(/(\S+)/).map((part) => (part.includes('-') ? <span>{part}</span> : part))

/** The verbs of `sepiola cluster` that cannot reach into a server from a terminal. */
const CONSOLE_ONLY = ['pause', 'resume', 'inject', 'partition', 'heal']

/** Displays a command. The copied text includes `--dir`, so that it works from any directory. */
export function CommandLine({ words, program = 'sepiola', input, id }: Command & { id?: string }) {
  const { dir, isInline } = session.value?.cluster ?? {}
  if (isInline && isServer() && words[0] === 'cluster' && CONSOLE_ONLY.includes(words[1] ?? '')) return <span id={id} />
  const call = isInline && !isServer() && program === 'sepiola' ? clusterCall(words) : undefined
  const pipe = input === undefined ? '' : `printf %s ${shellWord(input)} | `
  const where = program === 'sepiola' && dir ? ['--dir', dir] : []
  return (
    <span class="command">
      <code id={id}>{withWholeWords(call ?? pipe + shellLine([program, ...words]))}</code>
      <CopyButton text={call ?? pipe + shellLine([program, ...where, ...words])} />
    </span>
  )
}

interface ActionProps extends Command {
  readonly label: string
  /** Further commands. Each runs only if the previous one succeeded. */
  readonly andThen?: readonly (readonly string[])[]
  readonly tone?: 'primary' | 'danger'
  readonly disabled?: boolean
  /** The button submits its form: Enter activates it, and it runs only if the form is valid. */
  readonly submits?: boolean
  /** The confirmation prompt for an irreversible action. Default: the text for the command's risk, if it has one. */
  readonly confirm?: string
  /** The expected duration of a long-running command on a healthy cluster. */
  readonly takesMs?: number
  /** Performs the action if the server cannot run the command itself. */
  perform?(): Promise<unknown>
  /** Not called if the user has switched views, because it might navigate back. */
  onDone?(outcome: CommandOutcome | undefined): void
}

const SLOW_NOTICE_MS = 6000

const StillRuns = ({ takesMs = 0 }) => (useIsLate(takesMs + SLOW_NOTICE_MS) ? <Notice>{kitText.stillRuns}</Notice> : null)

const rulesOf = ({ program = 'sepiola', words, andThen = [] }: ActionProps) =>
  program === 'sepiola' ? [words, ...andThen].flatMap((command) => ruleOf(command) ?? []) : []

function questionOf(props: ActionProps): string | undefined {
  // Such a button ends a dialog that already shows a warning.
  const isConfirmation = props.submits && props.tone === 'danger'
  const risk = isConfirmation ? undefined : rulesOf(props).find((rule) => rule.risk)?.risk
  return props.confirm ?? (risk && kitText.risks[risk])
}

export function Action(props: ActionProps) {
  const { label, words, input, program, andThen = [] } = props
  const [phase, setPhase] = useState<'idle' | 'asking' | 'busy'>('idle')
  const [failure, setFailure] = useState<{ of: string; message: string }>()
  const id = useId()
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
      let outcome: CommandOutcome | undefined
      if (props.perform) await props.perform()
      else for (const command of [words, ...andThen]) outcome = await run(command, { input })
      notify(`${label}: ${kitText.done}`)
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
        aria-describedby={id}
        onClick={click}
      >
        {label}
      </button>
      <div class="commands">
        <CommandLine id={id} words={words} program={program} input={input} />
        {andThen.map((next) => (
          <CommandLine key={next.join()} words={next} program={program} />
        ))}
      </div>
      {phase === 'busy' && <StillRuns takesMs={props.takesMs} />}
      {failure?.of === shown.current && <Notice tone="error">{failure.message}</Notice>}
      {phase === 'asking' && (
        <Dialog title={label} onClose={() => setPhase('idle')}>
          <p>{question}</p>
          {!props.confirm && <CommandLine words={words} />}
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
