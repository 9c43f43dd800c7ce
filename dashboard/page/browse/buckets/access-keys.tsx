// Access keys: the section of a bucket that creates a key for it, and the view that lists an S3 user's keys.
import { useState } from 'preact/hooks'
import { type KeyAccess, type KeyEntry, type KeyList, keyAccesses, type NewKey } from '../../../contract/access-keys.ts'
import { shellLine, shellWord } from '../../../contract/commands.ts'
import {
  Badge,
  Card,
  type Column,
  Copyable,
  CopyButton,
  Dialog,
  formatDate,
  get,
  href,
  Loaded,
  Notice,
  request,
  Segmented,
  Table,
  useFetched,
} from '../../kit/mod.ts'
import { changed, changes } from '../item.ts'
import { Name } from '../parts/name.tsx'
import { NewKeyFacts } from './new-key.tsx'
import { Setting } from './setting.tsx'
import { settingsText as text } from './settings-texts.ts'

const useKeys = (bucket?: string) => useFetched((signal) => get<KeyList>('s3/keys', { bucket }, signal), [bucket], changes.value)

/** Runs one request at a time, and keeps its error. */
function useRequest(): { isBusy: boolean; error?: Error; start(work: () => Promise<void>): void } {
  const [state, setState] = useState<{ isBusy: boolean; error?: Error }>({ isBusy: false })
  function start(work: () => Promise<void>): void {
    if (state.isBusy) return
    setState({ isBusy: true })
    work().then(
      () => setState({ isBusy: false }),
      (error: Error) => setState({ isBusy: false, error }),
    )
  }
  return { ...state, start }
}

const clientNames = ['Shell', 'mc', 'rclone', 'JavaScript'] as const

/** The settings with which common S3 clients use a new key. */
function clientSettings(client: (typeof clientNames)[number], { accessKey, secretKey, endpoint, region, bucket }: NewKey): string {
  switch (client) {
    case 'Shell':
      return Object.entries({ ENDPOINT_URL: endpoint, REGION: region, ACCESS_KEY_ID: accessKey, SECRET_ACCESS_KEY: secretKey })
        .map(([name, value]) => `export AWS_${name}=${shellWord(value)}\n`)
        .join('')
    case 'mc':
      return `${shellLine(['mc', 'alias', 'set', 'sepiola', endpoint, accessKey, secretKey, '--api', 'S3v4'])}\nmc ls sepiola/${bucket}\n`
    case 'rclone': {
      // The key may not create buckets, which rclone otherwise tries before an upload.
      const settings = {
        type: 's3',
        provider: 'Ceph',
        endpoint,
        region,
        access_key_id: accessKey,
        secret_access_key: secretKey,
        no_check_bucket: true,
      }
      return `[sepiola]\n${Object.entries(settings)
        .map(([name, value]) => `${name} = ${value}\n`)
        .join('')}`
    }
    case 'JavaScript': {
      const credentials = { accessKeyId: accessKey, secretAccessKey: secretKey }
      return `new S3Client(${JSON.stringify({ endpoint, region, forcePathStyle: true, credentials }, null, 2)})\n`
    }
  }
}

function Created({ created }: { created: NewKey }) {
  const [client, setClient] = useState<(typeof clientNames)[number]>('Shell')
  const settings = clientSettings(client, created)
  return (
    <>
      <NewKeyFacts accessKey={created.accessKey} secretKey={created.secretKey} more={[[text.actsFor, <Name of={created.uid} />]]} />
      <div class="row">
        <Segmented label={text.client} value={client} choices={clientNames.map((name) => [name, name])} onChange={setClient} />
        <CopyButton text={settings} />
      </div>
      <pre>{settings}</pre>
    </>
  )
}

function Creation({ bucket }: { bucket: string }) {
  const [created, setCreated] = useState<NewKey>()
  const { isBusy, error, start } = useRequest()
  const create = (access: KeyAccess): void =>
    start(async () => setCreated(await (await request('s3/keys', { bucket, access }, { method: 'POST' })).json()))
  if (created) return <Created created={created} />
  return (
    <>
      {keyAccesses.map((access) => (
        <div key={access} class="stack tight">
          <button type="button" class="primary" aria-busy={isBusy} onClick={() => create(access)}>
            {text.accesses[access]}
          </button>
          <p class="muted">{text.aboutAccess[access]}</p>
        </div>
      ))}
      {error && <Notice tone="error">{error.message}</Notice>}
    </>
  )
}

function Revocation({ accessKey, bucket }: { accessKey: string; bucket?: string }) {
  const [isOpen, setOpen] = useState(false)
  const { isBusy, error, start } = useRequest()
  const revoke = (): void => start(() => request('s3/keys', { bucket, accessKey }, { method: 'DELETE' }).then(changed))
  return (
    <>
      <button type="button" class="small danger" aria-haspopup="dialog" onClick={() => setOpen(true)}>
        {text.revoke}
      </button>
      {isOpen && (
        <Dialog title={text.revoke} onClose={() => setOpen(false)}>
          <p class="name">{text.askRevoke(accessKey)}</p>
          <div class="row">
            <button type="button" class="danger" aria-busy={isBusy} onClick={revoke}>
              {text.revoke}
            </button>
          </div>
          {error && <Notice tone="error">{error.message}</Notice>}
        </Dialog>
      )}
    </>
  )
}

/** @param bucket omits the keys for other buckets. */
function KeyTable({ list: { keys, mayManage, endMs }, bucket }: { list: KeyList; bucket?: string }) {
  const scope = ({ kind, name, access, isActive }: KeyEntry) => (
    <>
      {access ? <Badge>{text.accesses[access]}</Badge> : text.kinds[kind]}{' '}
      {access ? !bucket && <a href={href('buckets', { bucket: name })}>{name}</a> : name && <Name of={name} />}{' '}
      {!isActive && <Badge tone="warn">{text.inactive}</Badge>}
    </>
  )
  const columns: Column<KeyEntry>[] = [
    { title: text.accessKey, cell: ({ accessKey }) => (bucket ? <code>{accessKey}</code> : <Copyable value={accessKey} />) },
    { title: text.access, cell: scope },
    {
      title: text.actions,
      cell: ({ kind, accessKey }) => mayManage && kind === 'service' && <Revocation accessKey={accessKey} bucket={bucket} />,
    },
  ]
  const rows = keys.filter(({ name, access }) => !bucket || (access && name === bucket.slice(bucket.indexOf(':') + 1)))
  if (rows.length === 0) return null
  return (
    <>
      <Table label={text.keys} columns={columns} rows={rows} rowKey={({ accessKey }) => accessKey} />
      {endMs !== undefined && <p class="muted">{text.keysEnd(formatDate(endMs))}</p>}
    </>
  )
}

export function KeysSection({ bucket }: { bucket: string }) {
  const fetched = useKeys(bucket)
  const [isOpen, setOpen] = useState(false)
  const close = (): void => {
    setOpen(false)
    changed()
  }
  if (fetched.value?.mayManage === false) return null
  const control = (
    <button type="button" aria-haspopup="dialog" onClick={() => setOpen(true)}>
      {text.create}
    </button>
  )
  return (
    <Setting title={text.keys} control={control}>
      <Loaded from={fetched}>{(list) => <KeyTable list={list} bucket={bucket} />}</Loaded>
      {isOpen && (
        <Dialog title={text.create} onClose={close}>
          <Creation bucket={bucket} />
        </Dialog>
      )}
    </Setting>
  )
}

function FullKey() {
  const [created, setCreated] = useState<NewKey>()
  const { isBusy, error, start } = useRequest()
  const create = (): void => start(async () => setCreated(await (await request('s3/keys', {}, { method: 'POST' })).json()))
  const close = (): void => {
    setCreated(undefined)
    changed()
  }
  return (
    <div class="row">
      <button type="button" aria-haspopup="dialog" aria-busy={isBusy} onClick={create}>
        {text.createFull}
      </button>
      {error && <Notice tone="error">{error.message}</Notice>}
      {created && (
        <Dialog title={text.createFull} onClose={close}>
          <Created created={created} />
        </Dialog>
      )}
    </div>
  )
}

export const KeysView = () => (
  <Card title={text.yourKeys}>
    <Loaded from={useKeys()}>
      {(list) => (
        <>
          <p class="muted">{list.mayManage ? text.howToCreate : text.mayNotManage}</p>
          {list.mayManage && <FullKey />}
          <KeyTable list={list} />
        </>
      )}
    </Loaded>
  </Card>
)
