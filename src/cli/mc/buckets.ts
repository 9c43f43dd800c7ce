// The `mc` commands that create, configure and remove buckets: mb, rb, version and event.

import { ignoring, textIn } from '../../s3/client/mod.ts'
import { contentOf, type XmlElement, xmlDocument } from '../../s3/xml/mod.ts'
import { keyIn, type Target } from './client.ts'
import { bucketCommand, forEach, type McCommand, mcCommand, wholeBucket, words } from './command.ts'

const EVENTS = new Map([
  ['put', 's3:ObjectCreated:*'],
  ['delete', 's3:ObjectRemoved:*'],
  ['get', 's3:ObjectAccessed:*'],
])

const setVersioning = ({ client, bucket }: Target, Status: string): Promise<unknown> =>
  client.send('PUT', { bucket, query: { versioning: '' }, body: xmlDocument('VersioningConfiguration', { Status }) })

const versioning = (verb: string, status: 'Enabled' | 'Suspended'): McCommand =>
  mcCommand({
    name: `version ${verb}`,
    summary: `Sets the versioning of a bucket to ${status}.`,
    arguments: words('ALIAS/BUCKET'),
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

export const BUCKET_COMMANDS = [
  mcCommand({
    name: 'mb',
    summary: 'Creates buckets or folders.',
    arguments: words('ALIAS/BUCKET[/FOLDER]...'),
    flags: {
      'ignore-existing': { short: 'p', help: 'succeed if the bucket exists' },
      region: { value: 'R', help: 'the region (default: us-east-1)' },
      'with-lock': { short: 'l', help: 'enable object locks' },
      'with-versioning': { help: 'enable versioning' },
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
  }),
  mcCommand({
    name: 'rb',
    summary: 'Removes buckets.',
    arguments: words('ALIAS/BUCKET...'),
    flags: { force: { help: 'remove their objects too' } },
    run: (targets, { force }, context) =>
      forEach(targets, async (text) => {
        const found = wholeBucket(text, context)
        const missing = ignoring(...(force ? ['NoSuchBucket'] : []))
        if (force) await removeAllVersions(found).catch(missing)
        if (await found.client.send('DELETE', { bucket: found.bucket }).catch(missing)) context.print(`Removed \`${text}\` successfully.`)
      }),
  }),
  versioning('enable', 'Enabled'),
  versioning('suspend', 'Suspended'),
  bucketCommand({
    name: 'version info',
    summary: 'Shows whether a bucket has versioning.',
    run: async ({ client, alias, bucket }, { print }) => {
      const status = textIn(await client.document('VersioningConfiguration', { bucket, query: { versioning: '' } }), 'Status')
      print(`${alias}/${bucket} ${status ? `versioning is ${status.toLowerCase()}` : 'is un-versioned'}`, { versioning: { status } })
    },
  }),
  mcCommand({
    name: 'event list',
    summary: 'Lists the notification rules of a bucket.',
    arguments: words('ALIAS/BUCKET', '[ARN]'),
    async run([text, wanted], _flags, context) {
      const { client, bucket } = wholeBucket(text, context)
      for (const rule of (await client.document('NotificationConfiguration', { bucket, query: { notification: '' } })).children) {
        const [arn, event] = [textIn(rule, 'Queue') || textIn(rule, 'Topic'), rule.all('Event').map((one) => one.text)]
        const [prefix, suffix] = [filterOf(rule, 'prefix'), filterOf(rule, 'suffix')]
        const filter = `${prefix && `prefix="${prefix}"`}${suffix && `suffix="${suffix}"`}`
        if (!wanted || arn === wanted) context.print(`${arn}   ${event}   Filter: ${filter}`, { arn, event, prefix, suffix })
      }
    },
  }),
  mcCommand({
    name: 'event add',
    summary: 'Adds a notification rule.',
    arguments: words('ALIAS/BUCKET', 'ARN'),
    flags: {
      event: { value: 'put,delete,get', help: 'the events to send' },
      prefix: { value: 'P', help: 'only keys with this prefix' },
      suffix: { value: 'S', help: 'only keys with this suffix' },
      'ignore-existing': { short: 'p', help: 'succeed if the rule exists' },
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
  }),
]
