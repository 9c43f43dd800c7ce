// The form that creates a user for chosen buckets in one step: the user with a random secret key, a policy, and their attachment.
import { useState } from 'preact/hooks'
import { type KeyAccess, keyAccesses } from '../../contract/access-keys.ts'
import type { BucketEntry, Page } from '../../contract/browse.ts'
import { policyForBucket } from '../../contract/policies.ts'
import { NewKeyFacts } from '../browse/buckets/new-key.tsx'
import { Mark, usePublicMarks } from '../browse/buckets/public/mark.tsx'
import { settingsText } from '../browse/buckets/settings-texts.ts'
import { Copyable, Dialog, get, Loaded, loadEndpoint, may, useFetched } from '../kit/mod.ts'
import { Form } from '../manage/form.tsx'
import { attachment, namesOf, savedPolicy, savedUser } from './calls.ts'
import { ATTACHMENT } from './parts.tsx'
import { text } from './texts.ts'

const SECRET_BYTES = 20

const newSecret = (): string =>
  Array.from(crypto.getRandomValues(new Uint8Array(SECRET_BYTES)), (byte) => byte.toString(16).padStart(2, '0')).join('')

/** A policy cannot name another tenant's bucket in this way, and it would read * or $ in a Swift container's name as a pattern. */
async function bucketNames(signal: AbortSignal): Promise<string[]> {
  const names: string[] = []
  let cursor: string | undefined
  do {
    const page: Page<BucketEntry> = await get('browse/buckets/all', { cursor }, signal)
    names.push(...page.entries.map(({ name }) => name).filter((name) => /^[\w.-]+$/.test(name)))
    cursor = page.next
  } while (cursor !== undefined)
  return names
}

/** Saving a user or a policy replaces one of the same name, so the form must know the existing names. */
async function load(signal: AbortSignal) {
  const [buckets, users, policies, endpoint] = await Promise.all([
    bucketNames(signal),
    namesOf('users', signal),
    namesOf('policies', signal),
    loadEndpoint(),
  ])
  return { buckets, users, policies, endpoint }
}

function unusedName(wanted: string, taken: readonly string[]): string {
  let name = wanted
  for (let number = 2; taken.includes(name); number++) name = `${wanted}-${number}`
  return name
}

function Creation({ buckets, users, policies, endpoint }: Awaited<ReturnType<typeof load>>) {
  const [secret] = useState(newSecret)
  const [created, setCreated] = useState<string>()
  const markOf = usePublicMarks(buckets)
  if (created !== undefined)
    return (
      <>
        <NewKeyFacts accessKey={created} secretKey={secret} more={[[text.forBuckets.endpoint, <Copyable value={endpoint} />]]} />
        <p class="muted">{text.forBuckets.signsIn}</p>
      </>
    )
  if (buckets.length === 0) return <p>{text.forBuckets.noBuckets}</p>
  return (
    <Form
      title={text.create}
      inputs={{
        name: { label: text.name, hint: text.userHint, taken: users },
        chosen: { label: text.forBuckets.buckets, options: buckets, noteOn: (bucket) => <Mark of={markOf(bucket)} /> },
        access: { label: settingsText.access, first: keyAccesses[0], choices: settingsText.accesses },
      }}
      summary={({ access }) => <p class="muted">{text.forBuckets.about[access as KeyAccess]}</p>}
      commands={({ name, chosen, access }) => {
        const policy = unusedName(`${name}-buckets`, policies)
        const document = JSON.stringify(policyForBucket(chosen.split('\n'), access as KeyAccess, { seesHistory: access === 'read-write' }))
        return [savedUser(name, secret, 'enabled'), savedPolicy(policy, document), attachment(true, policy, 'user', name)]
      }}
      onDone={({ name }) => setCreated(name)}
    />
  )
}

const LoadedCreation = () => <Loaded from={useFetched(load, [])}>{(known) => <Creation {...known} />}</Loaded>

export function NewBucketUser() {
  const [isOpen, setOpen] = useState(false)
  if (!['CreateUser', 'CreatePolicy', 'ListUserPolicies', ATTACHMENT].every(may)) return null
  return (
    <>
      <button type="button" class="primary" aria-haspopup="dialog" onClick={() => setOpen(true)}>
        {text.forBuckets.title}…
      </button>
      {isOpen && (
        <Dialog title={text.forBuckets.title} onClose={() => setOpen(false)}>
          <LoadedCreation />
        </Dialog>
      )}
    </>
  )
}
