// The buttons for single sign-on. The tab keeps the secret of its attempt while the browser is at the identity provider.
import { useEffect, useState } from 'preact/hooks'
import { SIGN_ON_VIEW, type SignOnAttempt, type SignOnProvider } from '../../contract/session.ts'
import { get, Notice, post, route, signIn, texts, useFetched } from '../kit/mod.ts'

const text = texts(
  {
    signInWith: (name = 'single sign-on') => `Sign in with ${name}`,
    busy: 'Signing in…',
    notBegunHere: 'This sign-in began in another tab or at another address. Sign in again here.',
  },
  {
    signInWith: (name = '单点登录') => `使用${name}登录`,
    busy: '正在登录…',
    notBegunHere: '此次登录是在其他标签页或其他地址发起的。请在此重新登录。',
  },
)

const ATTEMPT = 'sepiola-sign-on'
const page = (): string => location.origin + location.pathname

async function begin(provider: string): Promise<void> {
  const { url, secret } = await post<SignOnAttempt>('sign-on', { provider, page: page() })
  sessionStorage.setItem(ATTEMPT, JSON.stringify({ provider, secret, view: location.hash }))
  location.assign(url)
}

async function finish(response: string): Promise<void> {
  const { provider, secret, view } = JSON.parse(sessionStorage.getItem(ATTEMPT) ?? '{}') as Record<string, string>
  sessionStorage.removeItem(ATTEMPT)
  location.replace(view || '#/')
  if (!provider || !secret) throw new Error(text.notBegunHere)
  await signIn({ provider, secret, response, page: page() })
}

export function SignOn() {
  const providers = useFetched((signal) => get<SignOnProvider[]>('sign-on', {}, signal), [])
  const [{ isBusy, error = providers.error }, setState] = useState<{ isBusy?: boolean; error?: Error }>({})
  function track(work: Promise<void>): void {
    setState({ isBusy: true })
    work.then(
      () => setState({}),
      (failure: Error) => setState({ error: failure }),
    )
  }
  useEffect(() => {
    if (route.value.view === SIGN_ON_VIEW) track(finish(route.value.params.toString()))
  }, [])
  return (
    <>
      {providers.value?.map(({ id, name }) => (
        <button key={id} type="button" class="primary" aria-busy={isBusy} onClick={() => track(begin(id))}>
          {isBusy ? text.busy : text.signInWith(name)}
        </button>
      ))}
      {error && <Notice tone="error">{error.message}</Notice>}
    </>
  )
}
