// The users of `mc admin user`, with their policies, groups and service accounts. #/users?name=NAME
import { Card, go, href, Loaded, may, Table } from '../kit/mod.ts'
import { SelectionCards } from '../manage/selection.tsx'
import { NewBucketUser } from './bucket-user.tsx'
import { attachment, change, labelOf, membership, savedUser, step, type UserInfo, useLabels, useRead } from './calls.ts'
import { ATTACHMENT, AttachedPolicies, Change, choiceOf, chosenName, MEMBERSHIP, NameLink, NameLinks, Related, State } from './parts.tsx'
import { ServiceAccounts } from './service-accounts.tsx'
import { text } from './texts.ts'

const secretInput = () => ({ label: text.secretKey, hint: text.secretHint, isSecret: true })

function NewUser({ taken }: { taken: readonly string[] }) {
  const policy = { ...choiceOf('policies', useLabels('policies')), hint: text.policyHint, isOptional: true, isShown: () => may(ATTACHMENT) }
  return (
    <Change
      needs="CreateUser"
      title={text.newUser}
      submit={text.create}
      inputs={{ name: { label: text.name, hint: text.userHint, taken }, secret: secretInput(), policy }}
      steps={({ name, secret, policy }) => [
        savedUser(name, secret, 'enabled'),
        ...(policy ? [attachment(true, policy, 'user', name)] : []),
      ]}
      onDone={({ name }) => go('users', { name })}
    />
  )
}

/** Detaching removes an administrator's attachment first, so a policy that is in both lists has its button in the other list. */
function GrantedPolicies({ user, granted, attached }: { user: string; granted: readonly string[]; attached: readonly string[] }) {
  const removal = (policy: string) =>
    !attached.includes(policy) && (
      <Change
        needs={ATTACHMENT}
        title={text.related.policies.remove}
        class="small"
        warning={text.askUngrant(policy)}
        steps={() => [attachment(false, policy, 'user', user)]}
      />
    )
  return (
    <Card title={text.granted}>
      <Table
        label={text.granted}
        rows={granted}
        rowKey={(policy) => policy}
        empty={text.noneGranted}
        columns={[
          { title: text.name, cell: (policy) => <NameLink kind="policies" name={policy} /> },
          ...(may(ATTACHMENT) ? [{ title: text.actions, cell: removal }] : []),
        ]}
      />
    </Card>
  )
}

function User({ name, info: { status, memberOf = [], signOnName, granted, attached } }: { name: string; info: UserInfo }) {
  const isEnabled = status === 'enabled'
  const label = labelOf(name, signOnName)
  const turn = isEnabled ? 'disable' : 'enable'
  return (
    <SelectionCards>
      <Card title={<span class="name">{label}</span>} actions={<State isEnabled={isEnabled} />}>
        {signOnName && <p class="name">{text.signedOn(signOnName)}</p>}
        <div class="row">
          {!signOnName && (
            <Change
              needs="CreateUser"
              title={text.changeSecret}
              warning={text.askSecret}
              inputs={{ secret: secretInput() }}
              steps={({ secret }) => [savedUser(name, secret, status)]}
            />
          )}
          <Change
            needs={isEnabled ? 'DisableUser' : 'EnableUser'}
            title={text[turn]}
            warning={isEnabled ? text.askUser(label) : undefined}
            steps={() => [step(`user ${turn}`, [name], () => change('PUT set-user-status', { accessKey: name, status: `${turn}d` }))]}
          />
          <Change
            needs="DeleteUser"
            title={text.delete}
            warning={text.askUser(label)}
            steps={() => [step('user rm', [name], () => change('DELETE remove-user', { accessKey: name }))]}
            onDone={() => go('users')}
          />
        </div>
        {may('GetUser') && may('GetPolicy') && <a href={href('access', { who: name })}>{text.checkAccess}</a>}
        <small>{text.delay}</small>
      </Card>
      {granted && <GrantedPolicies user={name} granted={granted} attached={attached} />}
      <AttachedPolicies of="user" name={name} policies={attached} />
      <Related kind="groups" names={memberOf} needs={MEMBERSHIP} step={(isAdded, group) => membership(isAdded, group, name)} />
    </SelectionCards>
  )
}

export function AccountUsers() {
  const users = useRead<Record<string, UserInfo>>('list-users')
  const rows = Object.entries(users.value ?? {})
    .map(([name, info]) => ({ name, info }))
    .sort((a, b) => a.name.localeCompare(b.name))
  const additions = (
    <>
      {users.value && <NewUser taken={rows.map(({ name }) => name)} />}
      <NewBucketUser />
    </>
  )
  const chosen = rows.find(({ name }) => name === chosenName())
  return (
    <>
      <Card title={text.all.users} actions={additions}>
        <Loaded from={users}>
          {() => (
            <Table
              label={text.all.users}
              rows={rows}
              rowKey={({ name }) => name}
              isCurrent={(row) => row === chosen}
              empty={text.noUsers}
              columns={[
                {
                  title: text.name,
                  cell: ({ name, info }) => <NameLink kind="users" name={name} label={labelOf(name, info.signOnName)} />,
                },
                { title: text.state, cell: ({ info }) => <State isEnabled={info.status === 'enabled'} /> },
                {
                  title: text.related.policies.title,
                  cell: ({ info }) => (
                    <NameLinks kind="policies" names={[...new Set([...info.attached, ...(info.granted ?? [])])].sort()} />
                  ),
                  isMinor: true,
                },
                {
                  title: text.related.groups.title,
                  cell: ({ info }) => <NameLinks kind="groups" names={info.memberOf ?? []} />,
                  isMinor: true,
                },
              ]}
            />
          )}
        </Loaded>
      </Card>
      {chosen && <User key={chosen.name} {...chosen} />}
      {chosen && may('ListServiceAccounts') && <ServiceAccounts title={text.serviceAccounts} user={chosen.name} />}
    </>
  )
}
