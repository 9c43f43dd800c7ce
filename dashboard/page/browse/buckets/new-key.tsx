// NewKeyFacts: the keys that have just been created, with the warning that the secret key is shown only once.
import type { ComponentProps } from 'preact'
import { Copyable, Facts, Notice } from '../../kit/mod.ts'
import { settingsText as text } from './settings-texts.ts'

export const NewKeyFacts = (props: { accessKey: string; secretKey: string; more: ComponentProps<typeof Facts>['items'] }) => (
  <>
    <Notice tone="warn">
      <span role="alert">{text.shownOnce}</span>
    </Notice>
    <Facts
      items={[
        [text.accessKey, <Copyable value={props.accessKey} />],
        [text.secretKey, <Copyable value={props.secretKey} />],
        ...props.more,
      ]}
    />
  </>
)
