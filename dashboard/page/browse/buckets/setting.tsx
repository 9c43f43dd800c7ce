// Setting: a section of a bucket's panel whose title, state and control share one line.
import type { ComponentChildren } from 'preact'
import { Section } from '../layout.tsx'

export const Setting = (props: { title: string; state?: ComponentChildren; control: ComponentChildren; children?: ComponentChildren }) => (
  <Section>
    <div class="card-head browse-setting">
      <div class="row">
        <h3>{props.title}</h3>
        {props.state}
      </div>
      {props.control}
    </div>
    {props.children}
  </Section>
)
