// The application frame: handles sign-in, and shows the menu and the view that the URL selects.
import './frame.css'
import { useEffect, useErrorBoundary, useRef } from 'preact/hooks'
import {
  adminActions,
  Badge,
  CommandsSwitch,
  checkSession,
  Empty,
  type FetchState,
  get,
  isServer,
  Loaded,
  Notice,
  route,
  session,
  Toasts,
  useFetched,
} from '../kit/mod.ts'
import { LiveStatus, StaleNotice } from '../live/status.tsx'
import { TimeBar } from '../live/time-bar.tsx'
import { SafetyCard } from '../safety/card.tsx'
import { Navigation } from './navigation.tsx'
import { SignIn } from './sign-in.tsx'
import { text } from './texts.ts'
import { isOffered, type View, views } from './views.ts'

/** An error in one view does not affect the frame or the other views. */
function Content({ view }: { view: View }) {
  const [thrown] = useErrorBoundary((error) => reportError(error))
  const { value: Component, error = thrown } = useFetched(view.load, [view])
  if (!error) return Component ? <Component /> : null
  return (
    <Notice tone="error">
      {text.broken} {String(error)}{' '}
      <button type="button" class="small" onClick={() => location.reload()}>
        {text.reload}
      </button>
    </Notice>
  )
}

/** Reads an S3 user's admin: actions again for each view, because its policies can change during the session. */
function useAdminActions(view: string): FetchState<readonly string[]> {
  const load = async (signal: AbortSignal) =>
    (adminActions.value = session.peek()?.s3User ? await get<string[]>('identities/actions', {}, signal) : [])
  useEffect(() => () => void (adminActions.value = []), [])
  return useFetched(load, [], view)
}

function Frame({ name }: { name: string }) {
  const actions = useAdminActions(name)
  const title = isOffered(name) ? text.views[name] : actions.value ? text.notFound : '…'
  const s3User = session.value?.s3User
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => {
    document.title = `${title} · Sepiola`
  }, [title])
  // Lets a screen reader announce the new view, and makes Tab continue inside it.
  useEffect(() => {
    heading.current?.focus()
    scrollTo(0, 0)
  }, [name])
  return (
    <div class="frame">
      <Navigation current={name} />
      <main class="stack">
        <div class="frame-head">
          <h1 ref={heading} tabIndex={-1}>
            {title}
          </h1>
          <CommandsSwitch />
          {s3User ? (
            <Badge>
              <span class="name">{s3User.name}</span>
            </Badge>
          ) : (
            name !== 'lab' && <LiveStatus />
          )}
        </div>
        <TimeBar view={name} />
        <StaleNotice />
        {name === 'buckets' && isServer() && !route.value.params.get('bucket') && <SafetyCard />}
        {isOffered(name) ? (
          <Content key={name} view={views[name]} />
        ) : (
          <Loaded from={actions}>{() => <Empty>{text.noSuchView}</Empty>}</Loaded>
        )}
      </main>
    </div>
  )
}

export function App() {
  const first = useFetched(checkSession, [])
  if (!session.value) return first.error ? <Loaded from={first}>{() => null}</Loaded> : null
  const { hasCluster, cluster, s3User } = session.value
  const name = hasCluster ? route.value.view || (s3User || isServer() ? 'buckets' : 'overview') : 'lab'
  return (
    <>
      {/* The key discards what a view has loaded when another tab signs in as a different user. */}
      {cluster || s3User || (isOffered(name) && views[name].audience === 'public') ? <Frame key={s3User?.name} name={name} /> : <SignIn />}
      <Toasts />
    </>
  )
}
