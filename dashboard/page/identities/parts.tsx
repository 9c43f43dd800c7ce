// The parts that the views of users, groups and policies share.
import type { ComponentChildren } from 'preact'
import { Badge, Card, href, Loaded, may, route, type Step, Table } from '../kit/mod.ts'
import { FormButton, type FormProps, type Input, type Values } from '../manage/form.tsx'
import { attachment, type Kind, mayList, useLabels } from './calls.ts'
import { text } from './texts.ts'

/** A form that runs its steps in order. It is hidden unless the session has the admin: action in `needs`. */
export function Change<Name extends string = never>({
  needs,
  steps,
  ...form
}: Omit<FormProps<Name>, 'commands'> & { needs: string; steps(values: Values<Name>): readonly Step[] }) {
  return may(needs) ? <FormButton {...form} commands={steps} /> : null
}

export const chosenName = (): string | null => route.value.params.get('name')

export const NameLink = ({ kind, name, label = name }: { kind: Kind; name: string; label?: string }) =>
  mayList(kind) ? (
    <a class="name" href={href(kind, { name })}>
      {label}
    </a>
  ) : (
    <span class="name">{label}</span>
  )

export const NameLinks = ({ kind, names }: { kind: Kind; names: readonly string[] }) => (
  <span class="row">{names.length > 0 ? names.map((name) => <NameLink key={name} kind={kind} name={name} />) : '–'}</span>
)

export const State = ({ isEnabled }: { isEnabled: boolean }) => (
  <Badge tone={isEnabled ? 'ok' : 'warn'}>{isEnabled ? text.enabled : text.disabled}</Badge>
)

export function NameList({ kind, create }: { kind: 'groups' | 'policies'; create(taken: readonly string[]): ComponentChildren }) {
  const labels = useLabels(kind)
  return (
    <Card title={text.all[kind]} actions={labels.value && create([...labels.value.keys()])}>
      <Loaded from={labels}>
        {(rows) => (
          <Table
            label={text.all[kind]}
            rows={[...rows.keys()]}
            rowKey={(name) => name}
            isCurrent={(name) => name === chosenName()}
            columns={[{ title: text.name, cell: (name) => <NameLink kind={kind} name={name} /> }]}
          />
        )}
      </Loaded>
    </Card>
  )
}

/** A field that selects a user, group or policy. A session that may not list them types the name. */
export function choiceOf(kind: Kind, { value, error }: ReturnType<typeof useLabels>, except: readonly string[] = []): Input {
  const choices = Object.fromEntries([['', '–'], ...[...(value ?? [])].filter(([name]) => !except.includes(name))])
  return { label: text.one[kind], choices: mayList(kind) && !error ? choices : undefined }
}

interface RelatedProps {
  readonly kind: Kind
  readonly names: readonly string[]
  readonly needs: readonly [toAdd: string, toRemove: string]
  step(isAdded: boolean, name: string): Step
}

/** The policies, groups or members of the selected item. */
export function Related({ kind, names, needs: [toAdd, toRemove], step }: RelatedProps) {
  const { title, add, remove, none } = text.related[kind]
  const labels = useLabels(kind)
  const label = (name: string): string => labels.value?.get(name) ?? name
  const inputs = { name: choiceOf(kind, labels, names) }
  const removal = (name: string) => (
    <Change needs={toRemove} title={remove} class="small" warning={text.askUnlink(label(name))} steps={() => [step(false, name)]} />
  )
  return (
    <Card title={title} actions={<Change needs={toAdd} title={add} inputs={inputs} steps={({ name }) => [step(true, name)]} />}>
      <Table
        label={title}
        rows={names}
        rowKey={(name) => name}
        empty={none}
        columns={[
          { title: text.name, cell: (name) => <NameLink kind={kind} name={name} label={label(name)} /> },
          ...(may(toRemove) ? [{ title: text.actions, cell: removal }] : []),
        ]}
      />
    </Card>
  )
}

export const MEMBERSHIP = ['AddUserToGroup', 'RemoveUserFromGroup'] as const
export const ATTACHMENT = 'UpdatePolicyAssociation'

export const AttachedPolicies = ({ of, name, policies }: { of: 'user' | 'group'; name: string; policies: readonly string[] }) => (
  <Related kind="policies" names={policies} needs={[ATTACHMENT, ATTACHMENT]} step={(isAdded, one) => attachment(isAdded, one, of, name)} />
)
