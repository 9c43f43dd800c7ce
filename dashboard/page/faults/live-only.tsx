// InThePresent: a list of actions, which is withheld while a past moment is shown, since a click would act on another cluster than the one in sight.
import './faults.css'
import type { ComponentChildren } from 'preact'
import { Notice } from '../kit/mod.ts'
import { isPast } from '../live/store.ts'
import { text } from './texts.ts'

export const LiveOnly = ({ children }: { children: ComponentChildren }) =>
  isPast.value ? <Notice>{text.past}</Notice> : <div class="stack tight faults-actions">{children}</div>
