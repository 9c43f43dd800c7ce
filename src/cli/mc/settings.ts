// The `mc` commands that set, show and clear one setting: quota, tag, encrypt, retention and cors.
import { readFileSync } from 'node:fs'
import { textIn } from '../../s3/client/mod.ts'
import { type XmlNode, xmlDocument } from '../../s3/xml/mod.ts'
import { AdminApi } from './admin/api.ts'
import type { Target } from './client.ts'
import { bucketCommand, inputText, type McCommands, type McContext, type McFlags, textFlag, textFlags, wholeBucket } from './command.ts'
import { parseSize, parseTags, sizeText } from './values.ts'

const put = ({ client, bucket, key }: Target, name: string, root: string, content: XmlNode): Promise<unknown> =>
  client.send('PUT', { bucket, key, query: { [name]: '' }, body: xmlDocument(root, content) })

async function setQuota({ client, bucket }: Target, size: number, { print }: McContext): Promise<void> {
  await new AdminApi(client).send('PUT', 'set-bucket-quota', { bucket }, JSON.stringify({ quota: size, size, quotatype: 'hard' }))
  print(`Successfully ${size > 0 ? `set bucket quota of ${sizeText(size, ' ')}` : 'cleared bucket quota configured'} on \`${bucket}\``)
}

const quotaSet = bucketCommand(
  '--size SIZE',
  async (target, context, flags) => {
    const size = textFlag(flags, 'size', 'hard')
    if (size === undefined) throw new Error('--size is missing: give the quota, as in --size 10GiB')
    await setQuota(target, parseSize(size), context)
  },
  textFlags('size', 'hard'),
)

const quotaCommands: McCommands = {
  'quota set': quotaSet,
  'admin bucket quota': { ...quotaSet, usage: 'ALIAS/BUCKET --hard SIZE' },
  'quota info': bucketCommand('', async ({ client, bucket }, { print }) => {
    const { quota } = await new AdminApi(client).read<{ quota: number }>('get-bucket-quota', { bucket })
    if (quota > 0) print(`Bucket \`${bucket}\` has hard quota of ${sizeText(quota, ' ')}`, { bucket, quota, type: 'hard' })
    else print(`Bucket \`${bucket}\` has no quota`, { bucket })
  }),
  'quota clear': bucketCommand('', (target, context) => setQuota(target, 0, context)),
}

const tagCommands: McCommands = {
  'tag set': {
    usage: 'ALIAS/BUCKET[/KEY] KEY=VALUE[&KEY=VALUE...]',
    count: [2, 2],
    async run([text, tags = ''], _flags, { target, print }) {
      await put(target(text, 'bucket'), 'tagging', 'Tagging', { TagSet: { Tag: parseTags(tags) } })
      print(`Tags set for ${text}.`)
    },
  },
  'tag list': {
    usage: 'ALIAS/BUCKET[/KEY]',
    count: [1, 1],
    async run([text], _flags, { target, print }) {
      const { client, bucket, key } = target(text, 'bucket')
      const tags = (await client.document('Tagging', { bucket, key, query: { tagging: '' } })).one('TagSet')?.children ?? []
      const pairs = tags.map((tag) => [textIn(tag, 'Key'), textIn(tag, 'Value')])
      print([['Name', text], ...pairs].map((pair) => pair.join(' : ')).join('\n'), { tagset: Object.fromEntries(pairs) })
    },
  },
  'tag remove': {
    usage: 'ALIAS/BUCKET[/KEY]',
    count: [1, 1],
    async run([text], _flags, { target, print }) {
      const { client, bucket, key } = target(text, 'bucket')
      await client.send('DELETE', { bucket, key, query: { tagging: '' } })
      print(`Tags removed for ${text}.`)
    },
  },
}

const ENCRYPTION = 'ServerSideEncryptionConfiguration'

const encryptCommands: McCommands = {
  'encrypt set': {
    usage: 'sse-s3 ALIAS/BUCKET | sse-kms KEY ALIAS/BUCKET',
    count: [2, 3],
    async run([type, ...rest], _flags, context) {
      const [text = '', KMSMasterKeyID] = rest.reverse()
      if (type.toLowerCase() !== (KMSMasterKeyID ? 'sse-kms' : 'sse-s3'))
        throw new Error(`invalid encryption '${type}': expected sse-s3, or sse-kms and a key`)
      const Rule = { ApplyServerSideEncryptionByDefault: { SSEAlgorithm: KMSMasterKeyID ? 'aws:kms' : 'AES256', KMSMasterKeyID } }
      await put(wholeBucket(text, context), 'encryption', ENCRYPTION, { Rule })
      context.print(`Auto encryption configuration has been set successfully for ${text}`)
    },
  },
  'encrypt info': bucketCommand('', async ({ client, bucket }, { print }) => {
    const rule = (await client.document(ENCRYPTION, { bucket, query: { encryption: '' } })).one('Rule')
    const algorithm = rule?.one('ApplyServerSideEncryptionByDefault')?.one('SSEAlgorithm')?.text
    if (!algorithm) throw new Error(`the bucket '${bucket}' has no default encryption: set it with 'mc encrypt set'`)
    print(`Auto encryption '${algorithm === 'AES256' ? 'sse-s3' : 'sse-kms'}' is enabled`, { encryption: { algorithm } })
  }),
  'encrypt clear': bucketCommand('', async ({ client, alias, bucket }, { print }) => {
    await client.send('DELETE', { bucket, query: { encryption: '' } })
    print(`Auto encryption configuration has been cleared successfully for ${alias}/${bucket}`)
  }),
}

const LOCK = 'ObjectLockConfiguration'
const defaultFlag = { default: { type: 'boolean' } } as const

async function showRetention({ client, bucket }: Target, { print }: McContext): Promise<void> {
  const rule = (await client.document(LOCK, { bucket, query: { 'object-lock': '' } })).one('Rule')?.one('DefaultRetention')
  if (!rule) return print('Object locking is not enabled.', { mode: '' })
  const [mode, days, years] = ['Mode', 'Days', 'Years'].map((name) => textIn(rule, name))
  const validity = days ? `${days}DAYS` : `${years}YEARS`
  print(`Object locking '${mode}' is configured for ${validity}.`, { mode, validity })
}

async function setRetention(target: Target, context: McContext, flags: McFlags, Rule?: XmlNode): Promise<void> {
  if (!flags['default']) throw new Error("--default is missing: this mc changes only a bucket's default retention")
  await put(target, 'object-lock', LOCK, { ObjectLockEnabled: 'Enabled', Rule })
  context.print(`Object lock configuration ${Rule ? 'set' : 'cleared'} successfully.`)
}

const retentionCommands: McCommands = {
  'retention set': {
    usage: '--default governance|compliance 30d|1y ALIAS/BUCKET',
    count: [3, 3],
    flags: defaultFlag,
    async run([mode, validity = '', text = ''], flags, context) {
      const [, count, unit] = /^(\d+)([dy])$/.exec(validity.toLowerCase()) ?? []
      if (!count) throw new Error(`invalid period '${validity}': expected days or years, such as 30d or 1y`)
      const DefaultRetention = { Mode: mode.toUpperCase(), [unit === 'd' ? 'Days' : 'Years']: count }
      await setRetention(wholeBucket(text, context), context, flags, { DefaultRetention })
    },
  },
  'retention info': bucketCommand('[--default]', showRetention, defaultFlag),
  'retention clear': bucketCommand('--default', setRetention, defaultFlag),
}

export const settingCommands: McCommands = {
  ...quotaCommands,
  ...tagCommands,
  ...encryptCommands,
  ...retentionCommands,
  'cors set': {
    usage: 'ALIAS/BUCKET FILE.xml',
    count: [2, 2],
    async run([text, file = ''], _flags, context) {
      const { client, bucket } = wholeBucket(text, context)
      await client.send('PUT', { bucket, query: { cors: '' }, body: file === '-' ? await inputText(context) : readFileSync(file) })
      context.print('Set bucket CORS config successfully.')
    },
  },
}
