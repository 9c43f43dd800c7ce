// The menu: next to the view, or collapsed above it on a narrow screen.
import { useEffect, useState } from 'preact/hooks'
import { href, isServer, route, session, signOut } from '../kit/mod.ts'
import { Settings } from './settings.tsx'
import { text } from './texts.ts'
import { isOffered, type ViewName, views } from './views.ts'

const STORAGE_VIEWS: readonly ViewName[] = ['buckets', 'activity', 'users', 'groups', 'policies', 'access', 'backups', 'replication']

interface LinksProps {
  readonly names: readonly ViewName[]
  readonly current: string
}

const link = (name: ViewName, current: string, label = text.views[name]) => (
  <a key={name} href={href(name)} aria-current={name === current ? 'page' : undefined}>
    <svg viewBox="0 0 24 24" class="icon" aria-hidden="true">
      <path d={views[name].icon} />
    </svg>
    {label}
  </a>
)

const Groups = ({ names, current }: LinksProps) => (
  <>
    {[...Map.groupBy(names, (name) => views[name].group)].map(([group, members]) => (
      <div key={group}>
        <small>{text.groups[group]}</small>
        {members.map((name) => link(name, current))}
      </div>
    ))}
  </>
)

/** A server's menu lists the cluster's views only while one of them is open. */
function ServerLinks({ names, current }: LinksProps) {
  const ofCluster = names.filter((name) => !STORAGE_VIEWS.includes(name))
  return (
    <>
      <div>{STORAGE_VIEWS.map((name) => link(name, current))}</div>
      {ofCluster.some((name) => name === current) ? (
        <Groups names={ofCluster} current={current} />
      ) : (
        <div>{link('overview', current, text.cluster)}</div>
      )}
    </>
  )
}

export function Navigation({ current }: { current: string }) {
  const [isOpen, setOpen] = useState(false)
  useEffect(() => setOpen(false), [route.value])
  const names = Object.keys(views)
    .filter(isOffered)
    .filter((name) => name !== 'lab' || !session.value?.s3User)
  return (
    <header class="frame-side" data-open={isOpen}>
      <button type="button" class="frame-skip" onClick={() => document.querySelector('h1')?.focus()}>
        {text.skip}
      </button>
      <a class="frame-brand" href={href('')}>
        <img src="icon.svg" alt="" width="28" height="28" /> Sepiola
      </a>
      <button type="button" class="frame-fold" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {text.menu}
      </button>
      <nav aria-label={text.menu}>
        {isServer() ? <ServerLinks names={names} current={current} /> : <Groups names={names} current={current} />}
      </nav>
      <div class="frame-settings row">
        <Settings />
        {(session.value?.cluster || session.value?.s3User) && (
          <button type="button" class="quiet small" onClick={signOut}>
            {text.signOut}
          </button>
        )}
      </div>
    </header>
  )
}
