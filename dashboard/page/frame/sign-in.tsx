// The sign-in form, which asks for the dashboard password or for an S3 access key. A server asks for a user, and offers the password
// as a way in while the user records cannot be read.

import { useEffect, useRef, useState } from 'preact/hooks'
import { type ApiError, CommandLine, Field, href, Notice, Segmented, session, signIn } from '../kit/mod.ts'
import { Settings } from './settings.tsx'
import { SignOn } from './sign-on.tsx'
import { text } from './texts.ts'

export function SignIn() {
  const isServer = session.value?.hasRootUser === true
  const [method, setMethod] = useState<'password' | 'key'>(isServer ? 'key' : 'password')
  const labels = isServer ? text.server : text
  const hasKey = method === 'key'
  const accessKey = useRef<HTMLInputElement>(null)
  const secret = useRef<HTMLInputElement>(null)
  const [error, setError] = useState<ApiError>()
  useEffect(() => (accessKey.current?.value === '' ? accessKey : secret).current?.select(), [error, method])
  const submit = (event: Event): void => {
    event.preventDefault()
    setError(undefined)
    const typed = secret.current?.value ?? ''
    signIn(hasKey ? { accessKey: accessKey.current?.value ?? '', secretKey: typed } : { password: typed }).catch(setError)
  }
  const choose = (other: typeof method): void => {
    setError(undefined)
    setMethod(other)
  }
  return (
    <main class="sign-in stack">
      <h1 class="frame-brand">
        <img src="icon.svg" alt="" width="44" height="44" /> Sepiola
      </h1>
      <form class="card" onSubmit={submit}>
        <SignOn />
        {!isServer && (
          <Segmented
            label={text.signInWith}
            value={method}
            choices={(['password', 'key'] as const).map((one) => [one, text.methods[one]])}
            onChange={choose}
          />
        )}
        {hasKey && (
          <Field label={labels.accessKey}>
            <input ref={accessKey} name="username" autocomplete="username" autocapitalize="off" spellcheck={false} required />
          </Field>
        )}
        <Field key={method} label={hasKey ? labels.secretKey : labels.password}>
          <input ref={secret} type="password" name="password" autocomplete="current-password" required />
        </Field>
        {error && (
          <Notice tone="error">
            {{ 401: hasKey ? labels.wrongKey : text.wrongPassword, 429: text.tooManyTries }[error.status] ?? error.message}
          </Notice>
        )}
        <button type="submit" class="primary">
          {text.signIn}
        </button>
        {hasKey ? (
          <p class="muted">{labels.aboutKey}</p>
        ) : (
          <p class="muted">
            {labels.whereIsPassword} <CommandLine words={['--dir', 'FOLDER', 'dashboard']} />
          </p>
        )}
      </form>
      {isServer ? (
        <button type="button" class="quiet small" onClick={() => choose(hasKey ? 'password' : 'key')}>
          {hasKey ? text.server.usePassword : text.server.useKey}
        </button>
      ) : (
        <a href={href('lab')}>{text.labIsOpen}</a>
      )}
      <div class="row">
        <Settings />
      </div>
    </main>
  )
}
