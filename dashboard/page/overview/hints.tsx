// Things for a newcomer to try on a healthy cluster.
import type { Picture } from '../../contract/live.ts'
import { Action, href } from '../kit/mod.ts'
import { text } from './texts.ts'

export function Hints({ picture }: { picture: Picture }) {
  const victim = picture.daemons.findLast(({ kind, state }) => kind === 'osd' && state === 'running')?.name
  const hint = (view: keyof typeof text.hints) => (
    <li>
      <a href={href(view)}>{text.hints[view][0]}</a>
      {text.hints[view][1]}
    </li>
  )
  return (
    <div class="overview-hints">
      <h3>{text.tryThis}</h3>
      <ol>
        {hint('faults')}
        {victim && (
          <li>
            {text.killHint}
            <Action label={text.kill(victim)} tone="danger" words={['cluster', 'kill', victim]} />
          </li>
        )}
        {hint('timeline')}
        {hint('follow')}
        {hint('lab')}
      </ol>
    </div>
  )
}
