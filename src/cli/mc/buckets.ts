// The `mc` commands that create, configure and remove buckets: mb, rb, version and event.

import { ignoring, textIn } from '../../s3/client/mod.ts'
import { contentOf, type XmlElement, xmlDocument } from '../../s3/xml/mod.ts'
import { keyIn, type Target } from './client.ts'
import { ANY, bucketCommand, forEach, type McCommand, type McCommands, wholeBucket } from './command.ts'

const EVENTS = new Map([
  ['put', 's3:ObjectCreated:*'],
  ['delete', 's3:ObjectRemoved:*'],
  ['get', 's3:ObjectAccessed:*'],
])

const setVersioning = ({ client, bucket }: Target, Status: string): Promise<unknown> =>
  client.send('PUT', { bucket, query: { versioning: '' }, body: xmlDocument('VersioningConfiguration', { Status }) })

const versioning = (status: 'Enabled' | 'Suspended'): McCommand => ({
  usage: 'ALIAS/BUCKET',
  count: [1, 1],
  async run([text], _flags, context) {
    await setVersioning(wholeBucket(text, context), status)
    context.print(`${text} versioning is ${status.toLowerCase()}`)
  },
})

async function removeAllVersions({ client, bucket }: Target): Promise<void> {
  for (;;) {
    const page = await client.document('ListVersionsResult', { bucket, query: { versions: '', 'encoding-type': 'url' } })
    const versions = [...page.all('Version'), ...page.all('DeleteMarker')]
    if (versions.length === 0) return
    for (const one of versions) await client.send('DELETE', { bucket, key: keyIn(one), query: { versionId: textIn(one, 'VersionId') } })
  }
}

/** Returns the prefix or suffix to which a notification rule is limited. */
function filterOf(rule: XmlElement, name: string): string {
  const filters = rule.one('Filter')?.one('S3Key')?.all('FilterRule') ?? []
  const found = filters.find((one) => textIn(one, 'Name').toLowerCase() === name)
  return found ? textIn(found, 'Value') : ''
}

export const bucketCommands: McCommands = {
  mb: {
    usage: 'ALIAS/BUCKET[/FOLDER]... [--ignore-existing] [--region R] [--with-lock] [--with-versioning]',
    count: [1, ANY],
    flags: {
      'ignore-existing': { type: 'boolean', short: 'p' },
      region: { type: 'string' },
      'with-lock': { type: 'boolean', short: 'l' },
      'with-versioning': { type: 'boolean' },
    },
    run: (targets, flags, { target, print }) =>
      forEach(targets, async (text) => {
        const found = target(text, 'bucket')
        const { client, bucket, key } = found
        const mayExist = key !== '' || flags['ignore-existing']
        // In the region us-east-1, S3 lets an owner create a bucket again. Scripts rely on MinIO's error.
        // A server that names no region is left to refuse the creation itself.
        const exists = (await client.head({ bucket }, [403, 404]))?.['x-amz-bucket-region']
        if (exists && !mayExist)
          throw new Error(`cannot create the bucket '${text}': you already own it; pass --ignore-existing to accept that`)
        const { region = 'us-east-1' } = flags
        const body = region === 'us-east-1' ? '' : xmlDocument('CreateBucketConfiguration', { LocationConstraint: region })
        const headers: Record<string, string> = flags['with-lock'] ? { 'x-amz-bucket-object-lock-enabled': 'true' } : {}
        if (!exists) await client.send('PUT', { bucket, body, headers }).catch(ignoring(...(mayExist ? ['BucketAlreadyOwnedByYou'] : [])))
        if (flags['with-versioning']) await setVersioning(found, 'Enabled')
        if (key) await client.send('PUT', { bucket, key: key.endsWith('/') ? key : `${key}/` })
        print(`Bucket created successfully \`${text}\`.`)
      }),
  },
  rb: {
    usage: 'ALIAS/BUCKET... [--force]',
    count: [1, ANY],
    flags: { force: { type: 'boolean' } },
    run: (targets, { force }, context) =>
      forEach(targets, async (text) => {
        const found = wholeBucket(text, context)
        const missing = ignoring(...(force ? ['NoSuchBucket'] : []))
        if (force) await removeAllVersions(found).catch(missing)
        if (await found.client.send('DELETE', { bucket: found.bucket }).catch(missing)) context.print(`Removed \`${text}\` successfully.`)
      }),
  },
  'version enable': versioning('Enabled'),
  'version suspend': versioning('Suspended'),
  'version info': bucketCommand('', async ({ client, alias, bucket }, { print }) => {
    const status = textIn(await client.document('VersioningConfiguration', { bucket, query: { versioning: '' } }), 'Status')
    print(`${alias}/${bucket} ${status ? `versioning is ${status.toLowerCase()}` : 'is un-versioned'}`, { versioning: { status } })
  }),
  'event list': {
    usage: 'ALIAS/BUCKET [ARN]',
    count: [1, 2],
    async run([text, wanted], _flags, context) {
      const { client, bucket } = wholeBucket(text, context)
      for (const rule of (await client.document('NotificationConfiguration', { bucket, query: { notification: '' } })).children) {
        const [arn, event] = [textIn(rule, 'Queue') || textIn(rule, 'Topic'), rule.all('Event').map((one) => one.text)]
        const [prefix, suffix] = [filterOf(rule, 'prefix'), filterOf(rule, 'suffix')]
        const filter = `${prefix && `prefix="${prefix}"`}${suffix && `suffix="${suffix}"`}`
        if (!wanted || arn === wanted) context.print(`${arn}   ${event}   Filter: ${filter}`, { arn, event, prefix, suffix })
      }
    },
  },
  'event add': {
    usage: 'ALIAS/BUCKET ARN [--event put,delete,get] [--prefix P] [--suffix S] [--ignore-existing]',
    count: [2, 2],
    flags: {
      event: { type: 'string' },
      prefix: { type: 'string' },
      suffix: { type: 'string' },
      'ignore-existing': { type: 'boolean', short: 'p' },
    },
    async run([text, arn = ''], { event = 'put,delete,get', prefix = '', suffix = '', 'ignore-existing': mayExist }, context) {
      const { client, bucket } = wholeBucket(text, context)
      const kind = arn.split(':')[2] === 'sns' ? 'Topic' : 'Queue'
      const events = String(event)
        .split(',')
        .map((name) => {
          if (!EVENTS.has(name)) throw new Error(`the event '${name}' is not supported: use put, delete or get`)
          return EVENTS.get(name) as string
        })
      const query = { notification: '' }
      const stored = await client.document('NotificationConfiguration', { bucket, query })
      const exists = stored.children.some(
        (rule) =>
          textIn(rule, kind) === arn &&
          filterOf(rule, 'prefix') === prefix &&
          filterOf(rule, 'suffix') === suffix &&
          rule.all('Event').some((one) => events.includes(one.text)),
      )
      if (exists && !mayExist) throw new Error(`'${text}' already sends such events to ${arn}; pass --ignore-existing to accept that`)
      const FilterRule = Object.entries({ prefix, suffix }).flatMap(([Name, Value]) => (Value ? [{ Name, Value }] : []))
      const added = { [kind]: arn, Event: events, Filter: FilterRule.length > 0 ? { S3Key: { FilterRule } } : undefined }
      const rules = [...stored.children.map((rule) => ({ [rule.name]: contentOf(rule) })), { [`${kind}Configuration`]: added }]
      if (!exists) await client.send('PUT', { bucket, query, body: xmlDocument('NotificationConfiguration', { '': rules }) })
      context.print(`Successfully added ${arn}`)
    },
  },
}
