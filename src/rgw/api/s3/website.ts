// A bucket's website configuration (`?website`): index document, error document and routing rules. website-endpoint.ts applies it.

import { S3Error } from '../../common/errors.ts'
import { parseTrustedXml, type XmlElement } from '../../http/xml/mod.ts'
import { headerText, many, structure, text, texts, urlText } from '../../http/xml/schema.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { parsedSetting } from '../../storage/buckets/settings.ts'
import { settingOperations } from './settings.ts'

const WEBSITE = { name: 'website', root: 'WebsiteConfiguration' }

const RULES_MAX = 50

/** A redirect rule. An undefined part of the redirect keeps the value from the request. */
export interface RoutingRule {
  readonly prefix: string
  /** The error status that triggers the rule. If undefined, the rule applies before the object is read. */
  readonly onStatus: number | undefined
  readonly status: number
  readonly protocol: string | undefined
  readonly host: string | undefined
  readonly newPrefix: string | undefined
  readonly newKey: string | undefined
}
export interface Website {
  readonly index: string
  readonly errorKey: string | undefined
  readonly rules: readonly RoutingRule[]
}

const invalid = (message: string): S3Error => new S3Error('InvalidRequest', message)

function ruleOf(redirect: XmlElement, condition?: XmlElement): RoutingRule {
  const [protocol, host, status = '301'] = ['Protocol', 'HostName', 'HttpRedirectCode'].map((name) => redirect.one(name)?.text.trim())
  const [newPrefix, newKey] = ['ReplaceKeyPrefixWith', 'ReplaceKeyWith'].map((name) => redirect.one(name)?.text)
  const prefix = condition?.one('KeyPrefixEquals')?.text
  const onStatus = condition?.one('HttpErrorCodeReturnedEquals')?.text.trim()
  if (protocol !== undefined && protocol !== 'http' && protocol !== 'https')
    throw invalid('Invalid protocol, protocol can be http or https. If not defined the protocol will be selected automatically.')
  if (!/^30[1-8]$/.test(status)) throw invalid(`The provided HTTP redirect code (${status}) is not valid. Valid codes are 3XX except 300.`)
  if (onStatus !== undefined && !/^[45]\d\d$/.test(onStatus))
    throw invalid(`The provided HTTP error code (${onStatus}) is not valid. Valid codes are 4XX or 5XX.`)
  if (newPrefix !== undefined && newKey !== undefined) throw invalid('You can only define ReplaceKeyPrefix or ReplaceKey but not both.')
  if (condition && prefix === undefined && onStatus === undefined)
    throw invalid("Condition cannot be empty. To redirect all requests without a condition, the condition element shouldn't be present.")
  return {
    prefix: prefix ?? '',
    onStatus: onStatus === undefined ? undefined : Number(onStatus),
    status: Number(status),
    protocol,
    host,
    newPrefix,
    newKey,
  }
}

/** @throws S3Error. */
function siteOf(document: XmlElement): Website {
  const [all, index, error, routing] = ['RedirectAllRequestsTo', 'IndexDocument', 'ErrorDocument', 'RoutingRules'].map((name) =>
    document.one(name),
  )
  const wrong = (ArgumentName: string, message: string): S3Error => new S3Error('InvalidArgument', message, { ArgumentName })
  if (all) {
    if (index || error || routing)
      throw wrong('RedirectAllRequestsTo', 'RedirectAllRequestsTo cannot be provided in conjunction with other Routing Rules.')
    all.must('HostName')
    return { index: '', errorKey: undefined, rules: [ruleOf(all)] }
  }
  if (!index) throw wrong('IndexDocument', 'A value for IndexDocument Suffix must be provided if RedirectAllRequestsTo is empty')
  const suffix = index.must('Suffix').text
  if (suffix === '' || suffix.includes('/')) throw wrong('IndexDocument', 'The IndexDocument Suffix is not well formed')
  const errorKey = error?.must('Key').text
  if (errorKey === '') throw wrong('ErrorDocument', 'The ErrorDocument Key is not well formed')
  const rules = (routing?.all('RoutingRule') ?? []).map((rule) => ruleOf(rule.must('Redirect'), rule.one('Condition')))
  if (routing && rules.length === 0) throw new S3Error('MalformedXML')
  if (rules.length > RULES_MAX)
    throw invalid(
      `${rules.length} routing rules provided, the number of routing rules in a website configuration is limited to ${RULES_MAX}.`,
    )
  return { index: suffix, errorKey, rules }
}

export const website = settingOperations({
  ...WEBSITE,
  schema: structure({
    IndexDocument: structure({ Suffix: text }),
    ErrorDocument: structure({ Key: text }),
    RedirectAllRequestsTo: structure({ HostName: headerText, Protocol: text }),
    RoutingRules: structure({
      RoutingRule: many(
        structure({
          Condition: structure(texts('KeyPrefixEquals', 'HttpErrorCodeReturnedEquals')),
          Redirect: structure({
            ...texts('Protocol', 'HttpRedirectCode'),
            HostName: headerText,
            ReplaceKeyWith: urlText,
            ReplaceKeyPrefixWith: urlText,
          }),
        }),
      ),
    }),
  }),
  absent: 'NoSuchWebsiteConfiguration',
  check: (document) => {
    siteOf(document)
    for (const rule of document.one('RoutingRules')?.children ?? []) {
      if (rule.must('Redirect').children.length === 0)
        throw invalid('Redirect cannot be empty. Specify a host name, a protocol, a key or a redirect code.')
    }
  },
  get: { name: 'GetBucketWebsite', action: 's3:GetBucketWebsite' },
  put: { name: 'PutBucketWebsite', action: 's3:PutBucketWebsite' },
  delete: { name: 'DeleteBucketWebsite', action: 's3:DeleteBucketWebsite' },
})

export const websiteOf: (bucket: Bucket) => Website | undefined = parsedSetting(WEBSITE.name, (bytes) =>
  siteOf(parseTrustedXml(bytes, WEBSITE.root)),
)
