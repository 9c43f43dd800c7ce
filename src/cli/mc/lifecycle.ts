// `mc ilm`: lifecycle rules. MinIO's client shows them as JSON with the names of S3's XML, except that lists are called Rules and Tags.
import { randomBytes } from 'node:crypto'
import { ignoring, textIn } from '../../s3/client/mod.ts'
import { contentOf, type XmlElement, type XmlNode, xmlDocument } from '../../s3/xml/mod.ts'
import type { Target } from './client.ts'
import { bucketCommand, inputText, type McCommand, type McCommands, type McFlags, textFlag, textFlags, under } from './command.ts'
import { parseSize, parseTags } from './values.ts'

const ROOT = 'LifecycleConfiguration'
const query = { lifecycle: '' }

/** The flags of `add` that have a value, each with its names in older clients. */
const FLAGS = {
  id: [],
  prefix: [],
  tags: [],
  'size-gt': [],
  'size-lt': [],
  'expire-days': ['expiry-days'],
  'transition-days': [],
  'transition-tier': ['storage-class', 'tier'],
  'noncurrent-expire-days': ['noncurrentversion-expiration-days'],
  'noncurrent-expire-newer': ['newer-noncurrentversions-expiration'],
  'noncurrent-transition-days': ['noncurrentversion-transition-days'],
  'noncurrent-transition-tier': ['noncurrentversion-transition-storage-class', 'noncurrentversion-tier'],
} as const

/** Returns undefined if no field has a value. */
const ifAny = (node: XmlNode): XmlNode | undefined => (Object.values(node).some((value) => value !== undefined) ? node : undefined)

function ruleOf(flags: McFlags, key: string): XmlNode {
  const given = (name: keyof typeof FLAGS): string | undefined => textFlag(flags, name, ...FLAGS[name]) || undefined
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

const show = (format: (Rules: unknown[]) => string): McCommand =>
  bucketCommand('', async (target, { print }) => {
    const Rules = (await storedRules(target)).map(jsonOf)
    print(format(Rules), { target: `${target.alias}/${target.bucket}`, config: { Rules } })
  })

const commands: McCommands = {
  add: {
    usage: `ALIAS/BUCKET[/PREFIX] [--expire-delete-marker] [--${Object.keys(FLAGS).join('|--')} VALUE]...`,
    count: [1, 1],
    flags: {
      ...textFlags(...Object.entries(FLAGS).flat(2)),
      'expire-delete-marker': { type: 'boolean' },
      'expired-object-delete-marker': { type: 'boolean' },
    },
    async run([text], flags, context) {
      const target = context.target(text, 'bucket')
      const rule = ruleOf(flags, target.key)
      const stored = (await storedRules(target).catch(ignoring('NoSuchLifecycleConfiguration'))) ?? []
      await save(target, [...without(stored, rule['ID']), rule])
      context.print(`Lifecycle configuration rule added with ID \`${rule['ID']}\` to ${text}.`, { id: rule['ID'] })
    },
  },
  list: show((Rules) => Rules.map((rule) => JSON.stringify(rule)).join('\n')),
  remove: bucketCommand(
    '--id ID | --all --force',
    async (target, { print }, { id, all, force }) => {
      if (all ? id || !force : !id) throw new Error('name the rule with --id, or remove every rule with --all --force')
      const stored = await storedRules(target)
      const kept = all ? [] : without(stored, id)
      if (kept.length === stored.length) throw new Error(`the rule '${id}' does not exist; 'mc ilm rule list' lists the rules`)
      await save(target, kept)
      print(`Removed ${all ? 'all rules' : `the rule \`${id}\``} from ${target.alias}/${target.bucket}.`)
    },
    { id: { type: 'string' }, all: { type: 'boolean' }, force: { type: 'boolean' } },
  ),
  export: show((Rules) => JSON.stringify({ Rules })),
  import: bucketCommand('<FILE.json', async (target, context) => {
    const { Rule } = (xmlOf(JSON.parse(await inputText(context))) ?? {}) as { Rule?: XmlNode[] }
    if (!Array.isArray(Rule) || Rule.length === 0) throw new Error('standard input has no lifecycle rules: expected {"Rules": [...]}')
    await save(
      target,
      Rule.map((rule) => (rule['Prefix'] === undefined ? { ...rule, Filter: rule['Filter'] ?? {} } : rule)),
    )
    context.print(`Lifecycle configuration imported successfully to \`${target.alias}/${target.bucket}\`.`)
  }),
}

export const lifecycleCommands: McCommands = { ...under('ilm rule', commands), ...under('ilm', commands) }
