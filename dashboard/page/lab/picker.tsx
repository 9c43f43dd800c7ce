// Picker: the lessons, and the forms that start a cluster or a run of `npm run sim` from a seed.
import type { ComponentChildren } from 'preact'
import { workloadNames } from '../../../src/lab-contract/seeds.ts'
import { defaultShape, labLimits } from '../../../src/lab-contract/types.ts'
import { lessonCatalogue } from '../../lab/lessons/catalogue.ts'
import { Card, Field, go, href } from '../kit/mod.ts'
import { say, text } from './texts.ts'

/** A form whose field names are the link's parameter names. */
function SeedForm(props: { title: string; about: string; submit: string; children: ComponentChildren }) {
  function open(event: Event & { currentTarget: HTMLFormElement }): void {
    event.preventDefault()
    go('lab', Object.fromEntries([...new FormData(event.currentTarget)].map(([name, value]) => [name, String(value)])))
  }
  return (
    <Card title={props.title}>
      <p class="muted">{props.about}</p>
      <form class="row bottom lab-form" onSubmit={open}>
        <Field label={text.seed}>
          <input name="seed" type="number" required min={0} max={Number.MAX_SAFE_INTEGER} defaultValue="1" />
        </Field>
        {props.children}
        <button type="submit" class="primary">
          {props.submit}
        </button>
      </form>
    </Card>
  )
}

export const Picker = () => (
  <>
    <p class="lab-intro">{text.intro}</p>
    <Card title={text.lessons}>
      <ol class="lab-lessons">
        {lessonCatalogue.map(({ id, title, question }, i) => (
          <li key={id}>
            <a href={href('lab', { lesson: id })}>
              <i aria-hidden="true">{i + 1}</i>
              <b>{say(title)}</b>
              <span class="muted">{say(question)}</span>
            </a>
          </li>
        ))}
      </ol>
    </Card>
    <div class="columns">
      <SeedForm title={text.ownCluster} about={text.aboutOwnCluster} submit={text.boot}>
        {(['mons', 'osds', 'pgs', 'size'] as const).map((name) => (
          <Field key={name} label={text.shape[name]}>
            <input name={name} type="number" required min={1} max={labLimits[name]} defaultValue={`${defaultShape[name]}`} />
          </Field>
        ))}
      </SeedForm>
      <SeedForm title={text.testRun} about={text.aboutTestRun} submit={text.replay}>
        <Field label={text.workload}>
          <select name="workload">
            {workloadNames.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </Field>
      </SeedForm>
    </div>
  </>
)
