// LiveOnly: hides actions while a past time is shown, because they would apply to the current cluster instead of the displayed one.
import './live.css'
import type { ComponentChildren } from 'preact'
import { Notice } from '../kit/mod.ts'
import { isPast } from './store.ts'
import { text } from './texts.ts'

export const LiveOnly = ({ children }: { children: ComponentChildren }) =>
  isPast.value ? <Notice>{text.liveOnly}</Notice> : <div class="stack tight live-actions">{children}</div>
