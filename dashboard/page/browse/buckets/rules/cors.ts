// The form of a CORS rule, and the sentence that says what a rule allows.
import { corsForm } from '../../../../contract/rule-forms.ts'
import type { RuleKind } from './kind.ts'
import { rulesText } from './texts.ts'

const METHODS = ['GET', 'HEAD', 'PUT', 'POST', 'DELETE']
const SECONDS_MAX = 2 ** 31 - 1
/** A browser sends a scheme and a host without a path, or `null`. A `*` can stand for the scheme. */
const ORIGIN = /^(?:null|\*[^/]*|[\w+.*-]+:\/\/[^/]+)$/

function problemWith(origins: string): string | undefined {
  const wrong = origins.split('\n').find((line) => line.trim() !== '' && !ORIGIN.test(line.trim()))
  return wrong && rulesText.cors.noOrigin(wrong)
}

export const corsKind: RuleKind<keyof typeof corsForm> = {
  list: 'CORSRules',
  form: corsForm,
  // A browser that uploads in parts must read each part's ETag.
  fresh: () => ({ AllowedMethods: ['GET', 'HEAD'], AllowedHeaders: ['*'], ExposeHeaders: ['ETag'] }),
  describe(rule) {
    const itemsOf = (name: 'origins' | 'methods'): string[] => corsForm[name].read(rule).split('\n')
    const origins = itemsOf('origins').map((origin) => (origin === '*' ? rulesText.cors.anySite : origin))
    return rulesText.cors.allows(origins, itemsOf('methods'))
  },
  inputs() {
    const text = rulesText.cors
    const headers = (label: string) => ({ label, hint: text.perLine, rows: 2, isOptional: true })
    return {
      origins: { label: text.origins, hint: text.originsHint, rows: 2, problemWith },
      methods: { label: text.methods, options: METHODS },
      headers: headers(text.headers),
      exposed: headers(text.exposed),
      seconds: { label: text.seconds, range: [0, SECONDS_MAX], isOptional: true },
    }
  },
}
