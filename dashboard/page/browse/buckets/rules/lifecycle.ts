// The form of a lifecycle rule, and the sentences that say what a rule does. They also describe the parts that the form cannot edit.
import { conditionsOf, lifecycleForm, memberAt, type Rule } from '../../../../contract/rule-forms.ts'
import type { RuleKind } from './kind.ts'
import { rulesText } from './texts.ts'

const NUMBER_MAX = 2 ** 31 - 1

const textAt = (value: unknown, ...path: string[]): string => String(memberAt(value, ...path) ?? '')
const listIn = (value: unknown, ...names: string[]): unknown[] => names.flatMap((name) => memberAt(value, name) ?? [])

function scopeOf(rule: Rule): string {
  const text = rulesText.lifecycle
  const conditions = conditionsOf(rule)
  const phrase = (name: string, say: (value: string) => string): string[] =>
    textAt(conditions, name) ? [say(textAt(conditions, name))] : []
  return text.scope([
    ...phrase('Prefix', text.named),
    ...listIn(conditions, 'Tag', 'Tags').map((tag) => text.tagged(textAt(tag, 'Key'), textAt(tag, 'Value'))),
    ...phrase('ObjectSizeGreaterThan', text.larger),
    ...phrase('ObjectSizeLessThan', text.smaller),
  ])
}

/** Returns '' if the action on current versions has no time. */
function timeOf(action: unknown): string {
  const text = rulesText.lifecycle
  if (textAt(action, 'Days')) return text.afterDays(textAt(action, 'Days'))
  return textAt(action, 'Date') && text.fromDate(textAt(action, 'Date').slice(0, 10))
}

function timeOfOld(action: unknown): string {
  const text = rulesText.lifecycle
  const kept = textAt(action, 'NewerNoncurrentVersions')
  return text.afterReplaced(textAt(action, 'NoncurrentDays') || '0') + (kept && text.except(kept))
}

function describe(rule: Rule, keepsVersions: boolean): string {
  const text = rulesText.lifecycle
  const scope = scopeOf(rule)
  const expiry = timeOf(rule['Expiration'])
  const uploadDays = lifecycleForm.uploadDays.read(rule)
  const sentences = [
    ...(expiry ? [(keepsVersions ? text.hides : text.destroys)(scope, expiry)] : []),
    ...listIn(rule, 'NoncurrentVersionExpiration').map((one) => text.destroysOld(scope, timeOfOld(one))),
    ...(textAt(rule, 'Expiration', 'ExpiredObjectDeleteMarker') === 'true' ? [text.removesMarkers(scope)] : []),
    ...(uploadDays ? [text.aborts(scope, uploadDays)] : []),
    ...listIn(rule, 'Transitions', 'Transition').map((one) => text.moves(scope, textAt(one, 'StorageClass'), timeOf(one))),
    ...listIn(rule, 'NoncurrentVersionTransitions', 'NoncurrentVersionTransition').map((one) =>
      text.movesOld(scope, textAt(one, 'StorageClass'), timeOfOld(one)),
    ),
  ]
  if (sentences.length === 0) return text.nothing
  return [...(lifecycleForm.isEnabled.read(rule) ? [] : [text.disabled]), ...sentences].join(' ')
}

export const lifecycleKind: RuleKind<keyof typeof lifecycleForm> = {
  list: 'Rules',
  form: lifecycleForm,
  // Clients such as Terraform and mc address a rule by its ID.
  fresh: () => ({ ID: `rule-${Date.now().toString(36)}`, Status: 'Enabled', Filter: { Prefix: '' } }),
  describe,
  caution: () => rulesText.lifecycle.existing,
  inputs() {
    const text = rulesText.lifecycle
    const number = (label: string) => ({ label, range: [1, NUMBER_MAX] as const, isOptional: true })
    return {
      prefix: { label: text.prefix, hint: text.prefixHint, isOptional: true },
      days: number(text.days),
      oldDays: number(text.oldDays),
      oldKept: { ...number(text.oldKept), isShown: ({ oldDays, oldKept }) => oldDays + oldKept !== '' },
      uploadDays: number(text.uploadDays),
      isEnabled: { label: text.isEnabled, isFlag: true },
    }
  },
}
