// The service accounts of one user: further keys with that user's permissions, which a policy and an expiry can limit.
import { useState } from 'preact/hooks'
import { INPUT_FILE } from '../../contract/printed-commands.ts'
import { Badge, Card, Copyable, Dialog, Facts, formatDate, Loaded, Notice, session, Table } from '../kit/mod.ts'
import { change, step, useRead } from './calls.ts'
import { Change, State } from './parts.tsx'
import { text } from './texts.ts'

interface ServiceAccount {
  readonly accessKey: string
  readonly name?: string
  readonly accountStatus: 'on' | 'off'
  /** The key has no policy of its own. */
  readonly impliedPolicy: boolean
  /** The start of 1970 means that the key does not expire. */
  readonly expiration: string
}
interface Credentials {
  readonly accessKey: string
  readonly secretKey: string
}

const DAY_MS = 86_400_000
const DAYS_MAX = 3650

const policyInput = (first = '') => ({ label: text.keyPolicy, hint: text.keyPolicyHint, first, rows: 8, isOptional: true })
/** A policy without statements removes the limit. */
const policyOf = (typed: string): unknown => JSON.parse(typed.trim() || '{}')
const update = (accessKey: string, fields: object) => change('POST update-service-account', { accessKey }, fields)

function NewAccount({ user }: { user: string }) {
  const [created, setCreated] = useState<Credentials>()
  function create({ name, days, policy }: Readonly<Record<'name' | 'days' | 'policy', string>>) {
    const expiration = days ? new Date(Date.now() + Math.min(Math.abs(Number(days)), DAYS_MAX) * DAY_MS).toISOString() : undefined
    const input = policy.trim() || undefined
    const options = { name, expiry: expiration, policy: input && INPUT_FILE }
    async function perform(): Promise<void> {
      const fields = { targetUser: user, name, expiration, policy: policyOf(policy) }
      setCreated((await change<{ credentials: Credentials }>('PUT add-service-account', {}, fields)).credentials)
    }
    return step('user svcacct add', [user || (session.value?.cluster?.s3AdminKey ?? '')], perform, { options, input })
  }
  return (
    <>
      <Change
        needs="CreateServiceAccount"
        title={text.newServiceAccount}
        submit={text.create}
        inputs={{
          name: { label: text.name, isOptional: true },
          days: { label: text.days, hint: text.daysHint, range: [1, DAYS_MAX], isOptional: true },
          policy: policyInput(),
        }}
        steps={(values) => [create(values)]}
      />
      {created && (
        <Dialog title={text.newKey} onClose={() => setCreated(undefined)}>
          <Notice tone="warn">{text.shownOnce}</Notice>
          <Facts
            items={[
              [text.accessKey, <Copyable value={created.accessKey} />],
              [text.secretKey, <Copyable value={created.secretKey} />],
            ]}
          />
        </Dialog>
      )}
    </>
  )
}

function Details({ account: { accessKey, accountStatus, impliedPolicy } }: { account: ServiceAccount }) {
  const info = useRead<{ policy: string }>('info-service-account', { accessKey })
  const isEnabled = accountStatus === 'on'
  const turn = isEnabled ? 'disable' : 'enable'
  const edit = (policy: string) =>
    step('user svcacct edit', [accessKey], () => update(accessKey, { newPolicy: policyOf(policy) }), {
      options: { policy: INPUT_FILE },
      input: policy.trim() || '{}',
    })
  return (
    <Loaded from={info}>
      {({ policy }) => (
        <>
          <div class="row">
            <Change
              needs="UpdateServiceAccount"
              title={text.editPolicy}
              submit={text.save}
              inputs={{ policy: policyInput(impliedPolicy ? '' : policy) }}
              steps={(values) => [edit(values.policy)]}
            />
            <Change
              needs="UpdateServiceAccount"
              title={text[turn]}
              warning={isEnabled ? text.askKey(accessKey) : undefined}
              steps={() => [step(`user svcacct ${turn}`, [accessKey], () => update(accessKey, { newStatus: `${turn}d` }))]}
            />
            <Change
              needs="RemoveServiceAccount"
              title={text.delete}
              warning={text.askKey(accessKey)}
              steps={() => [step('user svcacct rm', [accessKey], () => change('DELETE delete-service-account', { accessKey }))]}
            />
          </div>
          <Facts items={[[text.accessKey, <Copyable value={accessKey} />]]} />
          <p>{impliedPolicy ? text.inherits : text.limited}</p>
          <pre>{policy}</pre>
        </>
      )}
    </Loaded>
  )
}

function stateOf({ accountStatus, expiration }: ServiceAccount) {
  const expiresMs = Date.parse(expiration)
  if (expiresMs > 0 && expiresMs <= Date.now()) return <Badge tone="warn">{text.expired}</Badge>
  return (
    <>
      <State isEnabled={accountStatus === 'on'} /> {expiresMs > 0 && <small>{text.until(formatDate(expiresMs))}</small>}
    </>
  )
}

/** @param user '' for the session's own user. */
export function ServiceAccounts({ title, user }: { title: string; user: string }) {
  const list = useRead<{ accounts: ServiceAccount[] | null }>('list-service-accounts', { user })
  const [opened, open] = useState<string>()
  const chosen = list.value?.accounts?.find(({ accessKey }) => accessKey === opened)
  const opener = ({ accessKey, name }: ServiceAccount) => (
    <span class="row">
      <button type="button" class="small mono" aria-haspopup="dialog" onClick={() => open(accessKey)}>
        {accessKey}
      </button>
      <span class="name">{name}</span>
    </span>
  )
  return (
    <Card title={title} actions={<NewAccount user={user} />}>
      <Loaded from={list}>
        {({ accounts }) => (
          <Table
            label={title}
            rows={accounts ?? []}
            rowKey={({ accessKey }) => accessKey}
            empty={text.noServiceAccounts}
            columns={[
              { title: text.accessKey, cell: opener },
              { title: text.state, cell: stateOf },
            ]}
          />
        )}
      </Loaded>
      {chosen && (
        <Dialog title={chosen.name ?? chosen.accessKey} onClose={() => open(undefined)}>
          <Details account={chosen} />
        </Dialog>
      )}
    </Card>
  )
}
