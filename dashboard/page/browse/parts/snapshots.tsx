// The snapshots of a directory or pool, with buttons to create and delete them.
import { text } from '../texts.ts'
import { Name } from './name.tsx'
import { Prompt } from './prompt.tsx'

export const Snapshots = (props: {
  names: readonly string[]
  linkOf?(name: string): string
  create(name: string): string[]
  remove(name: string): string[]
}) => (
  <>
    {props.names.map((name) => (
      <div key={name} class="browse-line">
        {props.linkOf ? (
          <a href={props.linkOf(name)}>
            <Name of={name} />
          </a>
        ) : (
          <Name of={name} />
        )}
        <Prompt
          label={text.deleteSnapshot}
          class="quiet small"
          warning={text.askDelete(name)}
          change={() => ({ words: props.remove(name) })}
        />
      </div>
    ))}
    <div class="row">
      <Prompt
        label={text.makeSnapshot}
        fields={[{ label: text.name, pattern: '[^\\/]+' }]}
        change={(name) => ({ words: props.create(name) })}
      />
    </div>
  </>
)
