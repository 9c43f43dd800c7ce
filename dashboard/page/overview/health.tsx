// The health card: each check's summary from the monitors, its explanation, and the suggested commands.
import type { HealthCheck, Picture } from '../../contract/live.ts'
import { Action, Badge, Card, CommandLine, hasFaults, href, language, pasteable } from '../kit/mod.ts'
import { HealthBadge } from '../live/status.tsx'
import { isPast } from '../live/store.ts'
import { healthOf, healthTones } from '../live/tones.ts'
import { advices, problemOf } from './advice.ts'
import { type Remedy, remediesOf, reviveAll } from './remedies.ts'
import { text } from './texts.ts'

const Remedies = ({ remedies }: { remedies: readonly Remedy[] }) => (
  <>
    {remedies.map(({ words, verb, of = '' }) =>
      verb ? (
        <Action key={words.join()} label={text.remedies[verb](of)} words={words} disabled={isPast.value} />
      ) : (
        <CommandLine key={words.join()} words={words} />
      ),
    )}
  </>
)

function Check({ check, picture }: { check: HealthCheck; picture: Picture }) {
  const trouble = problemOf(check.code)
  const tone = check.isMuted ? 'neutral' : healthTones[check.severity]
  return (
    <div class={`overview-check stack tight tone-${tone}`}>
      <h3>
        <Badge tone={tone}>{check.code}</Badge> <span lang="en">{pasteable(check.summary)}</span>{' '}
        {check.isMuted && <Badge>{text.muted}</Badge>}
      </h3>
      {trouble && <p class="muted">{advices[trouble][language.value]}</p>}
      {trouble && <Remedies remedies={remediesOf(trouble, picture, check)} />}
      {check.detail.length > 0 && (
        <details>
          <summary>{text.details}</summary>
          <pre lang="en">{pasteable(check.detail.join('\n'))}</pre>
        </details>
      )}
    </div>
  )
}

/** Suggestions for a new user, shown while the cluster is healthy. */
function Hints({ picture }: { picture: Picture }) {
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

export function HealthCard({ picture }: { picture: Picture }) {
  const health = healthOf(picture)
  const gravest = picture.health.checks.toSorted((a, b) => a.severity.localeCompare(b.severity))
  return (
    <Card title={text.health} actions={<HealthBadge of={picture} />}>
      {health === 'unknown' && <p class="muted">{text.notRecorded}</p>}
      {health === 'HEALTH_OK' && <p>{text.allIsWell}</p>}
      {health === 'silent' ? (
        <div class="overview-check stack tight tone-error">
          <h3>{text.noAnswer}</h3>
          <p class="muted">{text.noQuorum}</p>
          <Remedies remedies={reviveAll(picture, 'mon')} />
          <small lang="en">{picture.silence?.cause}</small>
        </div>
      ) : (
        gravest.map((check) => <Check key={check.code} check={check} picture={picture} />)
      )}
      {health === 'HEALTH_OK' && !isPast.value && hasFaults() && <Hints picture={picture} />}
    </Card>
  )
}
