// Name: displays a user-supplied name. Control characters, bidirectional marks and non-UTF-8 bytes are shown as escapes.
import type { Entry } from '../../../contract/browse.ts'
import { text } from '../texts.ts'

function escapeOf(unit: string): string {
  const code = unit.charCodeAt(0)
  return code < 0x80 || code >= 0xdc80 ? `\\x${(code & 0xff).toString(16).padStart(2, '0')}` : `\\u${code.toString(16).padStart(4, '0')}`
}

export const Name = ({ of }: { of: string }) => (
  <span class="name">
    {of === '' && <i>{text.noName}</i>}
    {of.split(/([\p{Cc}\p{Cs}\p{Bidi_Control}])/u).map((part, at) =>
      at % 2 === 0 ? (
        part
      ) : (
        <span key={at} class="browse-escape">
          {escapeOf(part)}
        </span>
      ),
    )}
  </span>
)

const icons: Readonly<Record<Entry['kind'], string>> = {
  folder: 'M3 5h6l2 3h10v11H3z',
  file: 'M6 3h8l4 4v14H6zM14 3v4h4',
  link: 'M5 19v-5a5 5 0 0 1 5-5h9M15 5l4 4-4 4',
  deleted: 'M6 3h8l4 4v14H6zM10 11l4 5M14 11l-4 5',
  deletedFolder: 'M3 5h6l2 3h10v11H3zM10 11l4 5M14 11l-4 5',
}

export const EntryIcon = ({ kind }: Pick<Entry, 'kind'>) => (
  <svg viewBox="0 0 24 24" class="icon" aria-hidden="true">
    <path d={icons[kind]} />
  </svg>
)

export const EntryLink = ({ kind, name, to }: Pick<Entry, 'kind' | 'name'> & { to: string }) => (
  <a class="browse-entry" data-kind={kind} href={to} title={text.kinds[kind]}>
    <EntryIcon kind={kind} />
    <Name of={name} />
  </a>
)
