// The page's entry.
import './kit/tokens.css'
import './kit/elements.css'
import './kit/components.css'
import { render } from 'preact'
import { App } from './frame/app.tsx'

render(<App />, document.getElementById('app') as HTMLElement)
