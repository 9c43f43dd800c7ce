// The application frame: handles sign-in, and shows the menu and the view that the URL selects.
import './frame.css'
import { useEffect, useErrorBoundary, useRef } from 'preact/hooks'
import { checkSession, Empty, Loaded, Notice, route, session, Toasts, useFetched } from '../kit/mod.ts'
import { LiveStatus, StaleNotice } from '../live/status.tsx'
import { TimeBar } from '../live/time-bar.tsx'
import { Navigation } from './navigation.tsx'
import { SignIn } from './sign-in.tsx'
import { text } from './texts.ts'
import { type View, type ViewName, views } from './views.ts'

const isView = (name: string): name is ViewName => Object.hasOwn(views, name)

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

function Frame({ name }: { name: string }) {
  const title = isView(name) ? text.views[name] : text.notFound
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
          {name !== 'lab' && <LiveStatus />}
        </div>
        <TimeBar view={name} />
        <StaleNotice />
        {isView(name) ? <Content key={name} view={views[name]} /> : <Empty>{text.noSuchView}</Empty>}
      </main>
    </div>
  )
}

export function App() {
  const first = useFetched(checkSession, [])
  if (!session.value) return first.error ? <Loaded from={first}>{() => null}</Loaded> : null
  const { hasCluster, cluster } = session.value
  const name = hasCluster ? route.value.view || 'overview' : 'lab'
  return (
    <>
      {cluster || (isView(name) && views[name].isPublic) ? <Frame name={name} /> : <SignIn />}
      <Toasts />
    </>
  )
}
