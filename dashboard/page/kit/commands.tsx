// The shell commands on a page. Advice is always shown. The equivalents of buttons and lists are hidden until the user turns on one switch.
import { effect, signal } from '@preact/signals'
import { type Command, MC_ALIAS, printedCommand } from '../../contract/printed-commands.ts'
import { get, session } from './api.ts'
import { CopyButton } from './copy.tsx'
import { stored } from './stored.ts'
import { kitText } from './texts.ts'

const choice = stored<'shown' | 'hidden'>('commands', 'hidden')
const showsCommands = (): boolean => choice.value === 'shown'

/** The S3 endpoint as this browser reaches it, or '' while it is unknown. */
export const endpoint = signal('')
export const loadEndpoint = async (): Promise<string> => (endpoint.value = (await get<string | null>('browse/buckets/endpoint')) ?? '')

effect(() => {
  if (showsCommands() && (session.value?.cluster || session.value?.s3User))
    loadEndpoint().catch((error) => console.debug('cannot read the S3 endpoint', error))
})

/** Prevents line breaks after hyphens, which would make `--signal` look like two words. */
const withWholeWords = (line: string) => line.split(/(\S+)/).map((part) => (part.includes('-') ? <span>{part}</span> : part))

/** A command that the reader is advised to run. */
export function CommandLine(command: Command) {
  const line = printedCommand(command, { ...session.value?.cluster, endpoint: endpoint.value })
  if (line === undefined) return null
  return (
    <span class="command">
      <code>{withWholeWords(line)}</code>
      <CopyButton text={line} />
    </span>
  )
}

/** The commands that do the same as a button, or print the same as a list. The empty element makes the switch appear. */
export function Equivalent({ to: commands }: { to: readonly Command[] }) {
  if (!showsCommands()) return <div class="commands" hidden />
  return (
    <div class="commands">
      {commands.map((command, at) => (
        <CommandLine key={at} {...command} />
      ))}
      {commands.some(({ program }) => program === 'mc') && (
        <small>
          {kitText.needsAlias} <CommandLine program="mc" words={['alias', 'set', MC_ALIAS, endpoint.value]} />
        </small>
      )}
    </div>
  )
}

/** It is visible only in a view or a dialog that has equivalent commands. */
export const CommandsSwitch = () => (
  <button
    type="button"
    class="quiet small commands-switch"
    title={kitText.showCommands}
    aria-label={kitText.showCommands}
    aria-pressed={showsCommands()}
    onClick={() => (choice.value = showsCommands() ? 'hidden' : 'shown')}
  >
    <svg viewBox="0 0 24 24" class="icon" aria-hidden="true">
      <path d="M3 5h18v14H3zM7 10l3 2-3 2M13 15h4" />
    </svg>
    <span>{kitText.commands}</span>
  </button>
)
