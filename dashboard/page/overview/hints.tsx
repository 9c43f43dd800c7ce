// Suggestions for a new user, shown while the cluster is healthy.
import type { Picture } from '../../contract/live.ts'
import { Action, href } from '../kit/mod.ts'
import { text } from './texts.ts'

export function Hints({ picture }: { picture: Picture }) {
  const canSpareOne = picture.pools.every(({ size, minSize }) => size > minSize)
  const osds = picture.daemons.filter(({ kind }) => kind === 'osd')
  // Health is updated some time after a kill, and a second click must not kill another OSD.
  const victim = canSpareOne && osds.every(({ state }) => state === 'running') && osds.at(-1)?.name
  const hint = (view: keyof typeof text.hints) => (
    <li>
      <a href={href(view)}>{text.hints[view][0]}</a>
      {text.hints[view][1]}
    </li>
  )
  return (
    <div class="overview-hints">
      <h3>{text.tryThis}</h3>
      <p class="muted">
        {text.primer} {picture.pools.length > 0 && (picture.pools.every(({ size }) => size > 1) ? text.redundant : text.notRedundant)}
      </p>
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
