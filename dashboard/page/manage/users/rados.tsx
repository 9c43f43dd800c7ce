// The Ceph users (client keys in the monitors' auth database) and their capabilities.
import { ask, Card, Loaded, Table, useFetched } from '../../kit/mod.ts'
import { withNames } from '../command-args.ts'
import { FormButton } from '../form.tsx'
import { text } from '../texts.ts'
import { Secret } from './secret.tsx'

type Caps = Readonly<Record<string, string>>
/** An entry of `auth ls`. */
interface Entity {
  readonly entity: string
  readonly key: string
  readonly caps: Caps
}

const capsWords = (caps: Caps): string[] => Object.entries(caps).flatMap((pair) => (pair[1].trim() ? pair : []))
const capsInputs = (caps: Caps) => ({
  mon: { label: 'mon', first: caps['mon'], hint: 'allow r · profile rbd', isOptional: true },
  osd: { label: 'osd', first: caps['osd'], hint: 'allow rw pool=data · profile rbd pool=rbd', isOptional: true },
  mds: { label: 'mds', first: caps['mds'], hint: 'allow rw path=/home', isOptional: true },
})

function Changes({ user: { entity, caps }, reload }: { user: Entity; reload(): void }) {
  // Without client.admin, the cluster could no longer be administered.
  if (/^client\.(admin$|rgw\.)/.test(entity)) return <small>{text.ofCluster}</small>
  return (
    <div class="row">
      <FormButton
        title={text.caps}
        submit={text.apply}
        class="small"
        inputs={capsInputs(caps)}
        commands={(changed) => [withNames('auth caps', entity, ...capsWords({ ...caps, ...changed }))]}
        onDone={reload}
      />
      <FormButton
        title={text.remove}
        class="small"
        warning={text.removeUser(entity)}
        commands={() => [withNames('auth rm', entity)]}
        onDone={reload}
      />
    </div>
  )
}

export function RadosUsers() {
  const users = useFetched((signal) => ask<{ auth_dump: Entity[] }>(['auth', 'ls'], signal), [])
  const make = (
    <FormButton
      title={text.newUser}
      submit={text.create}
      class="primary"
      inputs={{ name: { label: text.name }, ...capsInputs({ mon: 'allow r' }) }}
      commands={({ name, ...caps }) => [withNames('auth get-or-create', name.replace(/^(client\.)?/, 'client.'), ...capsWords(caps))]}
      onDone={users.reload}
    />
  )
  return (
    <Card title={text.radosUsers} actions={make}>
      <Loaded from={users}>
        {({ auth_dump }) => (
          <Table
            label={text.radosUsers}
            rows={auth_dump.filter(({ entity }) => entity.startsWith('client.'))}
            rowKey={({ entity }) => entity}
            columns={[
              { title: text.name, cell: ({ entity }) => entity },
              {
                title: text.caps,
                cell: ({ caps }) => (
                  <code class="name">
                    {Object.entries(caps)
                      .map((pair) => pair.join(': '))
                      .join('\n')}
                  </code>
                ),
                isMinor: true,
              },
              { title: text.key, cell: ({ key }) => <Secret value={key} /> },
              { title: text.actions, cell: (user) => <Changes user={user} reload={users.reload} /> },
            ]}
          />
        )}
      </Loaded>
    </Card>
  )
}
