// RuleKind: what the editor of rules needs to know about lifecycle rules or CORS rules.
import type { Rule, RuleForm } from '../../../../contract/rule-forms.ts'
import type { Input } from '../../../manage/form.tsx'

export interface RuleKind<Name extends string = string> {
  /** The member of the document that holds the rules. */
  readonly list: string
  readonly form: RuleForm<Name>
  /** Returns the rule with which the form of a new rule starts. */
  fresh(): Rule
  inputs(): Readonly<Record<Name, Input<Name>>>
  /** Accepts any object, because it also describes JSON while it is typed. */
  describe(rule: Rule, keepsVersions: boolean): string
  /** Returns a warning that is shown before a rule is saved. */
  caution?(): string
}
