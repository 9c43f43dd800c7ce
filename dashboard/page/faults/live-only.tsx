// LiveOnly: hides actions while a past time is shown, because they would apply to the current cluster instead of the displayed one.
import './faults.css'
import type { ComponentChildren } from 'preact'
import { Notice } from '../kit/mod.ts'
import { isPast } from '../live/store.ts'
import { text } from './texts.ts'

export const LiveOnly = ({ children }: { children: ComponentChildren }) =>
  isPast.value ? <Notice>{text.past}</Notice> : <div class="stack tight faults-actions">{children}</div>
