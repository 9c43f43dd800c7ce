// `mc ilm`: lifecycle rules. MinIO's client shows them as JSON with the names of S3's XML, except that lists are called Rules and Tags.

import { randomBytes } from 'node:crypto'
import { ignoring, textIn } from '../../s3/client/mod.ts'
import { contentOf, type XmlElement, type XmlNode, xmlDocument } from '../../s3/xml/mod.ts'
import { HIDDEN_VALUE } from '../common/declaration.ts'
import type { Target } from './client.ts'
import { bucketCommand, inputText, type McCommand, type McFlags, mcCommand, textFlag, words } from './command.ts'
import { parseSize, parseTags } from './values.ts'

const ROOT = 'LifecycleConfiguration'
const query = { lifecycle: '' }

/** The flags of `add` that have a value, each with its names in older clients. */
const FLAGS = {
  id: { value: 'ID', help: 'the ID of the rule (default: a random ID)', older: [] },
  prefix: { value: 'PREFIX', help: 'only keys with this prefix', older: [] },
  tags: { value: 'KEY=VALUE&...', help: 'only objects with these tags', older: [] },
  'size-gt': { value: 'SIZE', help: 'only larger objects', older: [] },
  'size-lt': { value: 'SIZE', help: 'only smaller objects', older: [] },
  'expire-days': { value: 'N', help: 'expire objects after this many days', older: ['expiry-days'] },
  'transition-days': { value: 'N', help: 'move objects after this many days', older: [] },
  'transition-tier': { value: 'CLASS', help: 'the storage class to move them to', older: ['storage-class', 'tier'] },
  'noncurrent-expire-days': {
    value: 'N',
    help: 'remove noncurrent versions after this many days',
    older: ['noncurrentversion-expiration-days'],
  },
  'noncurrent-expire-newer': { value: 'N', help: 'keep this many noncurrent versions', older: ['newer-noncurrentversions-expiration'] },
  'noncurrent-transition-days': {
    value: 'N',
    help: 'move noncurrent versions after this many days',
    older: ['noncurrentversion-transition-days'],
  },
  'noncurrent-transition-tier': {
    value: 'CLASS',
    help: 'the storage class to move those to',
    older: ['noncurrentversion-transition-storage-class', 'noncurrentversion-tier'],
  },
} as const

/** Returns undefined if no field has a value. */
const ifAny = (node: XmlNode): XmlNode | undefined => (Object.values(node).some((value) => value !== undefined) ? node : undefined)

function ruleOf(flags: McFlags, key: string): XmlNode {
  const given = (name: keyof typeof FLAGS): string | undefined => textFlag(flags, name, ...FLAGS[name].older) || undefined
  const [ObjectSizeGreaterThan, ObjectSizeLessThan] = [given('size-gt'), given('size-lt')].map((text) => text && parseSize(text))
  const filter = {
    Prefix: given('prefix') ?? (key || undefined),
    Tag: parseTags(given('tags') ?? ''),
    ObjectSizeGreaterThan,
    ObjectSizeLessThan,
  }
  const conditions = Object.values(filter).flatMap((value): unknown => value ?? [])
  const ExpiredObjectDeleteMarker = flags['expire-delete-marker'] ?? flags['expired-object-delete-marker']
  const [NoncurrentDays, NewerNoncurrentVersions] = [given('noncurrent-expire-days'), given('noncurrent-expire-newer')]
  return {
    ID: given('id') ?? randomBytes(10).toString('hex'),
    Status: 'Enabled',
    Filter: conditions.length > 1 ? { And: filter } : filter,
    Expiration: ifAny({ Days: given('expire-days'), ExpiredObjectDeleteMarker }),
    Transition: ifAny({ Days: given('transition-days'), StorageClass: given('transition-tier') }),
    // S3 requires a number of days, and one day is the least.
    NoncurrentVersionExpiration: ifAny({ NoncurrentDays: NoncurrentDays ?? (NewerNoncurrentVersions && 1), NewerNoncurrentVersions }),
    NoncurrentVersionTransition: ifAny({
      NoncurrentDays: given('noncurrent-transition-days'),
      StorageClass: given('noncurrent-transition-tier'),
    }),
  }
}

function jsonOf({ name, text, children }: XmlElement): unknown {
  if (children.length === 0) return /Days|Versions|ObjectSize|DeleteMarker/.test(name) ? JSON.parse(text) : text
  const shown = children.filter((child) => child.children.length > 0 || child.text !== '')
  const fields = [...Map.groupBy(shown, (child) => child.name)].map(([field, all]) => {
    const values = all.map(jsonOf)
    return all.length > 1 || (name === 'And' && field === 'Tag') ? [`${field}s`, values] : [field, values[0]]
  })
  return fields.length > 0 ? Object.fromEntries(fields) : undefined
}

/** Converts imported JSON. Unknown fields are passed on, so that the server refuses a rule instead of applying a part of it. */
function xmlOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(xmlOf)
  if (typeof value !== 'object' || value === null) return value ?? undefined
  const fields = Object.entries(value).map(([name, inner]) => {
    if (!/^[a-z]+$/i.test(name)) throw new Error(`the lifecycle configuration has the unknown field '${name}': remove it`)
    // MinIO's client omits `false`, which S3 refuses beside a number of days.
    return [name === 'Id' ? 'ID' : Array.isArray(inner) ? name.replace(/s$/, '') : name, inner === false ? undefined : xmlOf(inner)]
  })
  return { ...('Key' in value && { Value: '' }), ...Object.fromEntries(fields) }
}

const storedRules = async ({ client, bucket }: Target): Promise<readonly XmlElement[]> =>
  (await client.document(ROOT, { bucket, query })).all('Rule')
const without = (rules: readonly XmlElement[], id: unknown): XmlNode[] =>
  rules.filter((rule) => textIn(rule, 'ID') !== id).map((rule) => contentOf(rule) as XmlNode)
const save = ({ client, bucket }: Target, Rule: readonly XmlNode[]): Promise<unknown> =>
  Rule.length > 0 ? client.send('PUT', { bucket, query, body: xmlDocument(ROOT, { Rule }) }) : client.send('DELETE', { bucket, query })

const show = (verb: string, summary: string, format: (Rules: unknown[]) => string): McCommand =>
  bucketCommand({
    name: `ilm rule ${verb}`,
    aliases: [`ilm ${verb}`],
    summary,
    run: async (target, { print }) => {
      const Rules = (await storedRules(target)).map(jsonOf)
      print(format(Rules), { target: `${target.alias}/${target.bucket}`, config: { Rules } })
    },
  })

export const LIFECYCLE_COMMANDS = [
  mcCommand({
    name: 'ilm rule add',
    aliases: ['ilm add'],
    summary: 'Adds or replaces a lifecycle rule.',
    arguments: words('ALIAS/BUCKET[/PREFIX]'),
    flags: {
      ...FLAGS,
      ...Object.fromEntries(Object.values(FLAGS).flatMap(({ older }) => older.map((name) => [name, HIDDEN_VALUE]))),
      'expire-delete-marker': { help: 'remove delete markers that hide no version' },
      'expired-object-delete-marker': { isHidden: true },
    },
    async run([text], flags, context) {
      const target = context.target(text, 'bucket')
      const rule = ruleOf(flags, target.key)
      const stored = (await storedRules(target).catch(ignoring('NoSuchLifecycleConfiguration'))) ?? []
      await save(target, [...without(stored, rule['ID']), rule])
      context.print(`Lifecycle configuration rule added with ID \`${rule['ID']}\` to ${text}.`, { id: rule['ID'] })
    },
  }),
  show('list', 'Lists the lifecycle rules of a bucket.', (Rules) => Rules.map((rule) => JSON.stringify(rule)).join('\n')),
  bucketCommand({
    name: 'ilm rule remove',
    aliases: ['ilm remove'],
    summary: 'Removes one lifecycle rule, or all of them.',
    flags: {
      id: { value: 'ID', help: 'the rule to remove' },
      all: { help: 'remove all rules; requires --force' },
      force: { help: 'confirm --all' },
    },
    run: async (target, { print }, { id, all, force }) => {
      if (all ? id || !force : !id) throw new Error('name the rule with --id, or remove every rule with --all --force')
      const stored = await storedRules(target)
      const kept = all ? [] : without(stored, id)
      if (kept.length === stored.length) throw new Error(`the rule '${id}' does not exist; 'mc ilm rule list' lists the rules`)
      await save(target, kept)
      print(`Removed ${all ? 'all rules' : `the rule \`${id}\``} from ${target.alias}/${target.bucket}.`)
    },
  }),
  show('export', 'Prints the lifecycle rules of a bucket as one JSON document.', (Rules) => JSON.stringify({ Rules })),
  bucketCommand({
    name: 'ilm rule import',
    aliases: ['ilm import'],
    summary: 'Replaces the lifecycle rules of a bucket with the JSON document on standard input.',
    run: async (target, context) => {
      const { Rule } = (xmlOf(JSON.parse(await inputText(context))) ?? {}) as { Rule?: XmlNode[] }
      if (!Array.isArray(Rule) || Rule.length === 0) throw new Error('standard input has no lifecycle rules: expected {"Rules": [...]}')
      await save(
        target,
        Rule.map((rule) => (rule['Prefix'] === undefined ? { ...rule, Filter: rule['Filter'] ?? {} } : rule)),
      )
      context.print(`Lifecycle configuration imported successfully to \`${target.alias}/${target.bucket}\`.`)
    },
  }),
]
