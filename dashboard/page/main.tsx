// The entry point of the web application.
import './kit/tokens.css'
import './kit/elements.css'
import './kit/components.css'
import { render } from 'preact'
import { App } from './frame/app.tsx'
import { keepFocus } from './frame/focus.ts'

const root = document.getElementById('app') as HTMLElement
keepFocus(root)
render(<App />, root)
