// The users of the S3 gateway, and their keys.
import { ask, Card, CopyButton, Facts, go, href, Loaded, Notice, route, session, Table, useFetched } from '../../kit/mod.ts'
import { FormButton } from '../form.tsx'
import { Quota } from '../quota.tsx'
import { SelectionCards } from '../selection.tsx'
import { text } from '../texts.ts'
import { Secret } from './secret.tsx'

/** The output of `user info`. */
interface Info {
  readonly display_name: string
  readonly email: string
  readonly suspended: 0 | 1
  /** The buckets of an account's user count towards the account's quota. */
  readonly account_id?: string
  readonly keys: readonly { readonly access_key: string; readonly secret_key: string; readonly service_account?: string }[]
}
interface Props {
  readonly uid: string
  readonly info: Info
  reload(): void
}

const about = (info?: Info) => ({
  name: { label: text.displayName, first: info?.display_name },
  email: { label: text.email, first: info?.email, isOptional: true },
})

function Keys({ uid, info, reload }: Props) {
  const make = <FormButton title={text.newKey} submit={text.create} commands={() => [['key', 'create', `--uid=${uid}`]]} onDone={reload} />
  return (
    <Card title={text.keys} actions={make}>
      <Table
        label={text.keys}
        rows={info.keys}
        rowKey={({ access_key }) => access_key}
        columns={[
          {
            title: text.accessKey,
            cell: ({ access_key }) => (
              <>
                <code>{access_key}</code>
                <CopyButton text={access_key} />
              </>
            ),
          },
          {
            title: text.secretKey,
            cell: ({ secret_key, service_account: name }) =>
              name === undefined ? <Secret value={secret_key} /> : <span class="name muted">{text.serviceAccount(name)}</span>,
          },
          {
            title: text.actions,
            cell: ({ access_key }) => (
              <FormButton
                title={text.remove}
                class="small"
                warning={text.removeKey(access_key)}
                commands={() => [['key', 'rm', `--uid=${uid}`, `--access-key=${access_key}`]]}
                onDone={reload}
              />
            ),
          },
        ]}
      />
    </Card>
  )
}

function Account({ uid, info, reload, onRemoved }: Props & { onRemoved(): void }) {
  const user = (verb: string, ...flags: string[]) => [['user', verb, `--uid=${uid}`, ...flags]]
  const turn = info.suspended ? 'enable' : 'suspend'
  return (
    <Card title={<span class="name">{uid}</span>}>
      <Facts
        items={[
          [text.displayName, info.display_name],
          [text.email, info.email || undefined],
          [text.state, info.suspended ? text.suspended : text.active],
        ]}
      />
      {uid === session.value?.cluster?.s3Admin && <Notice tone="warn">{text.firstUser}</Notice>}
      <div class="row">
        <FormButton
          title={text.edit}
          submit={text.apply}
          inputs={about(info)}
          commands={({ name, email }) => user('modify', `--display-name=${name}`, `--email=${email}`)}
          onDone={reload}
        />
        <FormButton
          title={text[turn]}
          warning={info.suspended ? undefined : text.removeUser(uid)}
          commands={() => user(turn)}
          onDone={reload}
        />
        <FormButton title={text.remove} warning={text.removeUser(uid)} commands={() => user('rm')} onDone={onRemoved} />
      </div>
    </Card>
  )
}

function User({ uid, onRemoved }: { uid: string; onRemoved(): void }) {
  const fetched = useFetched((signal) => ask<Info>(['user', 'info', `--uid=${uid}`], signal), [uid])
  return (
    <Loaded from={fetched}>
      {(info) => (
        <SelectionCards>
          <Account uid={uid} info={info} reload={fetched.reload} onRemoved={onRemoved} />
          <Keys uid={uid} info={info} reload={fetched.reload} />
          {!info.account_id && (
            <Card title={text.quotas.title}>
              <Quota key={uid} of={{ uid }} />
            </Card>
          )}
        </SelectionCards>
      )}
    </Loaded>
  )
}

export function S3Users() {
  const users = useFetched((signal) => ask<string[]>(['user', 'ls'], signal), [])
  const chosen = route.value.params.get('uid')
  const show = (uid = ''): void => {
    users.reload()
    go('users', { uid })
  }
  const make = (
    <FormButton
      title={text.newUser}
      submit={text.create}
      class="primary"
      inputs={{ uid: { label: text.userId }, ...about() }}
      commands={({ uid, name, email }) => [
        ['user', 'create', `--uid=${uid}`, `--display-name=${name}`, ...(email ? [`--email=${email}`] : [])],
      ]}
      onDone={({ uid }) => show(uid)}
    />
  )
  return (
    <>
      <Card title={text.s3Users} actions={make}>
        <Loaded from={users}>
          {(uids) => (
            <Table
              label={text.s3Users}
              rows={uids}
              rowKey={(uid) => uid}
              isCurrent={(uid) => uid === chosen}
              empty={text.noUsers}
              columns={[
                {
                  title: text.userId,
                  cell: (uid) => (
                    <a class="name" href={href('users', { uid })}>
                      {uid}
                    </a>
                  ),
                },
              ]}
            />
          )}
        </Loaded>
      </Card>
      {chosen && <User uid={chosen} onRemoved={() => show()} />}
    </>
  )
}
