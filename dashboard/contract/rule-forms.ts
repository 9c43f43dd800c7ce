// The forms of a lifecycle rule and a CORS rule, which are in the JSON of the AWS CLI. A form shows only some parts of a rule, so saving it
// changes only the members whose fields were edited, and keeps all others as they are.

export type Rule = Readonly<Record<string, unknown>>

/** A form's field, whose value is text. A list has one item on each line. */
interface RuleField {
  read(rule: Rule): string
  write(rule: Rule, text: string): Rule
}
export type RuleForm<Name extends string> = Readonly<Record<Name, RuleField>>

export const isRule = (value: unknown): value is Rule => typeof value === 'object' && value !== null && !Array.isArray(value)
export const memberAt = (rule: unknown, ...path: string[]): unknown =>
  path.reduce((found, name) => (isRule(found) ? found[name] : undefined), rule)

/** An undefined value removes the member, and each object that held nothing else. */
function withMember(rule: Rule, [name = '', ...rest]: readonly string[], value: unknown): Rule {
  const { [name]: old, ...others } = rule
  const member = rest.length > 0 ? withMember(isRule(old) ? old : {}, rest, value) : value
  return member === undefined || (isRule(member) && Object.keys(member).length === 0) ? others : { ...rule, [name]: member }
}

const numberAt = (...path: string[]): RuleField => ({
  read: (rule) => String(memberAt(rule, ...path) ?? ''),
  write: (rule, text) => withMember(rule, path, text === '' ? undefined : Number(text)),
})

const listAt = (name: string): RuleField => ({
  read: (rule) => [rule[name] ?? []].flat().join('\n'),
  write(rule, text) {
    const items = text.split('\n').flatMap((line) => line.trim() || [])
    return withMember(rule, [name], items.length > 0 ? items : undefined)
  },
})

/** Returns the object that holds a lifecycle rule's conditions. */
export const conditionsOf = (rule: Rule): unknown => memberAt(rule, 'Filter', 'And') ?? rule['Filter'] ?? rule

const prefix: RuleField = {
  read: (rule) => String(memberAt(conditionsOf(rule), 'Prefix') ?? ''),
  write(rule, Prefix) {
    const conditions = conditionsOf(rule)
    if (conditions === rule && 'Prefix' in rule) return { ...rule, Prefix }
    const { Prefix: _old, Tag, ...others } = conditions !== rule && isRule(conditions) ? conditions : ({} as Rule)
    const all = { Prefix, ...others, ...(Tag !== undefined && { Tags: [Tag] }) }
    // S3 accepts several conditions only inside And.
    return { ...rule, Filter: Object.keys(all).length > 1 ? { And: all } : all }
  },
}

export const lifecycleForm = {
  prefix,
  days: numberAt('Expiration', 'Days'),
  oldDays: numberAt('NoncurrentVersionExpiration', 'NoncurrentDays'),
  oldKept: numberAt('NoncurrentVersionExpiration', 'NewerNoncurrentVersions'),
  uploadDays: numberAt('AbortIncompleteMultipartUpload', 'DaysAfterInitiation'),
  isEnabled: {
    read: (rule) => (String(rule['Status']).trim() === 'Disabled' ? '' : 'on'),
    write: (rule, text) => ({ ...rule, Status: text ? 'Enabled' : 'Disabled' }),
  },
} satisfies RuleForm<string>

export const corsForm = {
  origins: listAt('AllowedOrigins'),
  methods: listAt('AllowedMethods'),
  headers: listAt('AllowedHeaders'),
  exposed: listAt('ExposeHeaders'),
  seconds: numberAt('MaxAgeSeconds'),
} satisfies RuleForm<string>

export const editedRule = <Name extends string>(form: RuleForm<Name>, rule: Rule, values: Readonly<Record<Name, string>>): Rule =>
  (Object.keys(form) as Name[])
    .filter((name) => values[name] !== form[name].read(rule))
    .reduce((edited, name) => form[name].write(edited, values[name]), rule)
