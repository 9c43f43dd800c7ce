// The sign-in form, which asks for the dashboard password.
import { useEffect, useRef, useState } from 'preact/hooks'
import { type ApiError, CommandLine, Field, href, Notice, signIn } from '../kit/mod.ts'
import { Settings } from './settings.tsx'
import { text } from './texts.ts'

export function SignIn() {
  const input = useRef<HTMLInputElement>(null)
  const [error, setError] = useState<ApiError>()
  useEffect(() => input.current?.select(), [error])
  const submit = (event: Event): void => {
    event.preventDefault()
    setError(undefined)
    signIn(input.current?.value ?? '').catch(setError)
  }
  return (
    <main class="sign-in stack">
      <h1 class="frame-brand">
        <img src="icon.svg" alt="" width="44" height="44" /> Sepiola
      </h1>
      <form class="card" onSubmit={submit}>
        <Field label={text.password}>
          <input ref={input} type="password" name="password" autocomplete="current-password" required />
        </Field>
        {error && <Notice tone="error">{{ 401: text.wrongPassword, 429: text.tooManyTries }[error.status] ?? error.message}</Notice>}
        <button type="submit" class="primary">
          {text.signIn}
        </button>
        <p class="muted">
          {text.whereIsPassword} <CommandLine words={['dashboard']} />
        </p>
      </form>
      <a href={href('lab')}>{text.labIsOpen}</a>
      <div class="row">
        <Settings />
      </div>
    </main>
  )
}
