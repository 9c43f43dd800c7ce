// The groups view: each group with its members and policies. #/groups?name=NAME
import { option } from '../browse/item.ts'
import { Card, go, Loaded } from '../kit/mod.ts'
import { SelectionCards } from '../manage/selection.tsx'
import { change, membership, type Status, step, useRead } from './calls.ts'
import { AttachedPolicies, Change, chosenName, MEMBERSHIP, NameList, Related, State } from './parts.tsx'
import { text } from './texts.ts'

interface GroupInfo {
  readonly name: string
  readonly status: Status
  readonly members: readonly string[]
  readonly attached: readonly string[]
}

function GroupCards({ name, status, members, attached }: GroupInfo) {
  const isEnabled = status === 'enabled'
  const turn = isEnabled ? 'disable' : 'enable'
  return (
    <SelectionCards>
      <Card title={<span class="name">{name}</span>} actions={<State isEnabled={isEnabled} />}>
        <div class="row">
          <Change
            needs={isEnabled ? 'DisableGroup' : 'EnableGroup'}
            title={text[turn]}
            warning={isEnabled ? text.askGroup(name) : undefined}
            steps={() => [step(`group ${turn}`, [name], () => change('PUT set-group-status', { group: name, status: `${turn}d` }))]}
          />
          <Change
            needs="RemoveUserFromGroup"
            title={text.delete}
            warning={text.askDelete(name)}
            steps={() => [membership(false, name)]}
            onDone={() => go('groups')}
          />
        </div>
        <small>{text.delay}</small>
      </Card>
      <AttachedPolicies of="group" name={name} policies={attached} />
      <Related kind="users" names={members} needs={MEMBERSHIP} step={(isAdded, user) => membership(isAdded, name, user)} />
    </SelectionCards>
  )
}

const Group = ({ name }: { name: string }) => (
  <Loaded from={useRead<GroupInfo>('group', { group: name })}>{(info) => <GroupCards {...info} />}</Loaded>
)

const newGroup = (taken: readonly string[]) => (
  <Change
    needs="AddUserToGroup"
    title={text.newGroup}
    submit={text.create}
    class="primary"
    inputs={{ name: { label: text.name, taken } }}
    // mc cannot create a group without members.
    steps={({ name }) => [{ ...membership(true, name), program: 'aws', words: ['iam', 'create-group', ...option('group-name', name)] }]}
    onDone={({ name }) => go('groups', { name })}
  />
)

export function GroupsView() {
  const name = chosenName()
  return (
    <>
      <NameList kind="groups" create={newGroup} />
      {name && <Group name={name} />}
    </>
  )
}
