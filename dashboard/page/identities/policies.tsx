// The policies view: each named policy with its document, and the users and groups that have it. #/policies?name=NAME
import { placeholderIn, samplePolicy } from '../../contract/policies.ts'
import { settingsText } from '../browse/buckets/settings-texts.ts'
import { Badge, Card, Facts, go, Loaded } from '../kit/mod.ts'
import { SelectionCards } from '../manage/selection.tsx'
import { change, savedPolicy, step, useRead } from './calls.ts'
import { Change, chosenName, NameLinks, NameList } from './parts.tsx'
import { text } from './texts.ts'

const SAMPLE = samplePolicy('BUCKET')

const pretty = (document: object): string => JSON.stringify(document, null, 2)
function problemWith(document: string): string | undefined {
  const placeholder = placeholderIn(document)
  return placeholder && settingsText.replacePlaceholder(placeholder)
}
const documentInput = (document: object) => ({ label: text.document, first: pretty(document), rows: 19, problemWith })

function Holders({ policy }: { policy: string }) {
  const found = useRead<{ policyMappings: Record<'users' | 'groups', string[] | null>[] }>('idp/builtin/policy-entities', { policy })
  return (
    <Card title={text.attachedTo}>
      <Loaded from={found}>
        {({ policyMappings: [holders] }) => (
          <Facts
            items={(['users', 'groups'] as const).map((kind) => [
              text.one[kind],
              <NameLinks key={kind} kind={kind} names={holders?.[kind] ?? []} />,
            ])}
          />
        )}
      </Loaded>
      <small>{text.attachHint}</small>
    </Card>
  )
}

/** Only a built-in policy has no date of creation. */
const Policy = ({ name }: { name: string }) => (
  <Loaded from={useRead<{ Policy: object; CreateDate?: string }>('info-canned-policy', { name, v: '2' })}>
    {({ Policy: stored, CreateDate }) => (
      <SelectionCards>
        <Card title={<span class="name">{name}</span>} actions={!CreateDate && <Badge>{text.builtIn}</Badge>}>
          {CreateDate && (
            <div class="row">
              <Change
                needs="CreatePolicy"
                title={text.editPolicy}
                submit={text.save}
                inputs={{ document: documentInput(stored) }}
                steps={({ document }) => [savedPolicy(name, document)]}
              />
              <Change
                needs="DeletePolicy"
                title={text.delete}
                warning={text.askDelete(name)}
                steps={() => [step('policy rm', [name], () => change('DELETE remove-canned-policy', { name }))]}
                onDone={() => go('policies')}
              />
            </div>
          )}
          <pre>{pretty(stored)}</pre>
        </Card>
        <Holders policy={name} />
      </SelectionCards>
    )}
  </Loaded>
)

const newPolicy = (taken: readonly string[]) => (
  <Change
    needs="CreatePolicy"
    title={text.newPolicy}
    submit={text.create}
    class="primary"
    inputs={{ name: { label: text.name, taken }, document: { ...documentInput(SAMPLE), hint: text.sampleHint } }}
    steps={({ name, document }) => [savedPolicy(name, document)]}
    onDone={({ name }) => go('policies', { name })}
  />
)

export function PoliciesView() {
  const name = chosenName()
  return (
    <>
      <NameList kind="policies" create={newPolicy} />
      {name && <Policy name={name} />}
    </>
  )
}
