import { readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { ignoring } from '../../s3/client/mod.ts'
import type { Target } from './client.ts'
import { bucketCommand, type McCommand, mcCommand, words } from './command.ts'

type OneOrMany = string | readonly string[]
interface Statement {
  readonly Effect: string
  readonly Principal?: string | { readonly AWS?: OneOrMany }
  readonly Action?: OneOrMany
  readonly Resource?: OneOrMany
  readonly Condition?: { readonly StringEquals?: { readonly 's3:prefix'?: OneOrMany } }
}
/** The access to the keys that begin with a prefix. */
interface Grant {
  readonly prefix: string
  readonly access: 'download' | 'upload'
}

const PERMISSIONS = new Map<string, readonly Grant['access'][]>([
  ['private', []],
  ['none', []],
  ['download', ['download']],
  ['upload', ['upload']],
  ['public', ['download', 'upload']],
])
const UPLOAD_ACTIONS = ['s3:AbortMultipartUpload', 's3:DeleteObject', 's3:ListMultipartUploadParts', 's3:PutObject']

const listOf = (value: OneOrMany | undefined): readonly string[] => (value === undefined ? [] : [value].flat())
const allowsAnyone = ({ Effect, Principal }: Statement): boolean =>
  Effect === 'Allow' && listOf(typeof Principal === 'string' ? Principal : Principal?.AWS).includes('*')

function statementsOf(arn: string, { prefix, access }: Grant): Statement[] {
  const allow = (resource: string, ...Action: string[]) => ({ Effect: 'Allow', Principal: { AWS: ['*'] }, Action, Resource: [resource] })
  const objects = `${arn}/${prefix}*`
  if (access === 'upload') return [allow(arn, 's3:GetBucketLocation', 's3:ListBucketMultipartUploads'), allow(objects, ...UPLOAD_ACTIONS)]
  const listing = { ...allow(arn, 's3:ListBucket'), ...(prefix && { Condition: { StringEquals: { 's3:prefix': [prefix] } } }) }
  return [allow(arn, 's3:GetBucketLocation'), listing, allow(objects, 's3:GetObject')]
}

function grantsIn(arn: string, { Action, Resource }: Statement): Grant[] {
  const prefixes = listOf(Resource).flatMap((one) =>
    one.startsWith(`${arn}/`) && one.endsWith('*') ? [one.slice(arn.length + 1, -1)] : [],
  )
  const has = (action: string, access: Grant['access']) =>
    listOf(Action).includes(action) ? prefixes.map((prefix) => ({ prefix, access })) : []
  return [...has('s3:GetObject', 'download'), ...has('s3:PutObject', 'upload')]
}

/** Returns what statements allow, in a form that does not depend on how the statements group it. */
function meaningOf(statements: readonly Statement[]): Set<string> {
  const all = statements.flatMap(({ Action, Resource, Condition, Principal: _, ...rest }) => {
    const prefixes = Condition?.StringEquals?.['s3:prefix']
    const isPlain = isDeepStrictEqual(Condition, { StringEquals: { 's3:prefix': prefixes } })
    const limits = isPlain ? listOf(prefixes) : [Condition]
    const others = Object.keys(rest).filter((name) => name !== 'Sid' && name !== 'Effect')
    if (others.length > 0) return others
    return listOf(Action).flatMap((action) => listOf(Resource).flatMap((on) => limits.map((limit) => JSON.stringify([action, on, limit]))))
  })
  // A listing without a limit includes the limited ones.
  return new Set(all.filter((one) => one.endsWith(',null]') || !all.includes(one.replace(/,"[^"]*"\]$/, ',null]'))))
}

const query = { policy: '' }

/** Reads the policy of a target's bucket. `isCustom` means that the grants do not express all of its anonymous access. */
async function policyOf({ client, bucket, key }: Target) {
  const arn = `arn:aws:s3:::${bucket}`
  const stored = await client.send('GET', { bucket, query }).catch(ignoring('NoSuchBucketPolicy'))
  const statements = stored ? [(JSON.parse(stored.toString()) as { Statement: Statement | Statement[] }).Statement].flat() : []
  const open = statements.filter(allowsAnyone)
  const grants = open.flatMap((statement) => grantsIn(arn, statement))
  const expand = (some: readonly Grant[]): Statement[] => some.flatMap((grant) => statementsOf(arn, grant))
  const isCustom = !isDeepStrictEqual(meaningOf(open), meaningOf(expand(grants)))
  return { statements, grants, expand, isCustom, prefix: key.endsWith('*') ? key.slice(0, -1) : key }
}

/** Names the anonymous access to a target. Grants for shorter prefixes count, and a longer prefix with more access makes it custom. */
async function permissionOf(target: Target): Promise<string> {
  const { grants, isCustom, prefix } = await policyOf(target)
  const has = new Set(grants.filter((grant) => prefix.startsWith(grant.prefix)).map(({ access }) => access))
  if (isCustom || grants.some((grant) => grant.prefix.startsWith(prefix) && !has.has(grant.access))) return 'custom'
  return has.size > 1 ? 'public' : ([...has][0] ?? 'private')
}

const get = mcCommand({
  name: 'anonymous get',
  aliases: ['policy get'],
  summary: 'Shows the anonymous access to a bucket or prefix.',
  arguments: words('ALIAS/BUCKET[/PREFIX]'),
  async run([text], _flags, { target, print }) {
    const permission = await permissionOf(target(text, 'bucket'))
    print(`Access permission for \`${text}\` is \`${permission}\``, { bucket: text, permission })
  },
})

const set = mcCommand({
  name: 'anonymous set',
  aliases: ['policy set'],
  summary: 'Sets the anonymous access to a bucket or prefix.',
  arguments: words('private|download|upload|public', 'ALIAS/BUCKET[/PREFIX]'),
  async run([permission, text = ''], _flags, { target, print }) {
    const wanted = PERMISSIONS.get(permission)
    if (!wanted) throw new Error(`invalid permission '${permission}': expected private, download, upload or public`)
    const found = target(text, 'bucket')
    const { client, bucket } = found
    const { statements, grants, expand, isCustom, prefix } = await policyOf(found)
    // Rewriting such statements could grant more or less than their author meant.
    if (isCustom)
      throw new Error(`the bucket '${bucket}' has a custom policy for anonymous access: replace it with 'mc anonymous set-json'`)
    const next = expand([...grants.filter((grant) => grant.prefix !== prefix), ...wanted.map((access) => ({ prefix, access }))])
    const unique = new Map(next.map((statement) => [JSON.stringify(statement), statement])).values()
    const Statement = [...statements.filter((statement) => !allowsAnyone(statement)), ...unique]
    if (Statement.length > 0) await client.send('PUT', { bucket, query, body: JSON.stringify({ Version: '2012-10-17', Statement }) })
    else await client.send('DELETE', { bucket, query })
    print(`Access permission for \`${text}\` is set to \`${await permissionOf(found)}\``)
  },
})

const setJson = mcCommand({
  name: 'anonymous set-json',
  aliases: ['policy set-json'],
  summary: 'Sets the policy of a bucket.',
  arguments: words('FILE', 'ALIAS/BUCKET'),
  async run([file, text = ''], _flags, { target, print }) {
    const { client, bucket } = target(text, 'bucket')
    await client.send('PUT', { bucket, query, body: readFileSync(file) })
    print(`Access permission for \`${text}\` is set from \`${file}\``)
  },
})

const getJson = bucketCommand({
  name: 'anonymous get-json',
  aliases: ['policy get-json'],
  summary: 'Prints the policy of a bucket.',
  run: async ({ client, bucket }, { print }) => {
    const text = (await client.send('GET', { bucket, query }).catch(ignoring('NoSuchBucketPolicy')))?.toString() ?? '{}'
    print(text, { anonymous: JSON.parse(text) })
  },
})

/** The oldest form has no verb, as in `mc policy download ALIAS/BUCKET`. */
const setTo = (permission: string): McCommand => ({
  ...get,
  name: `policy ${permission}`,
  aliases: [],
  summary: `Sets the anonymous access to '${permission}'.`,
  run: (argv, context) => set.run([permission, ...argv], context),
})

export const ANONYMOUS_COMMANDS = [set, setJson, get, getJson, ...[...PERMISSIONS.keys()].map(setTo)]
