// The bucket settings that are edited as JSON documents. The gateway validates and authorises every change.
import { parseTrustedXml, xmlDocument } from '../../../../src/s3/xml/mod.ts'
import type { DocumentName } from '../../../contract/browse.ts'
import { HttpError } from '../../http/route.ts'
import { S3Refusal, type SendS3 } from '../../s3/gateways.ts'
import { jsonOfRules, rulesOfJson } from './rules-json.ts'

const ROOTS = { lifecycle: 'LifecycleConfiguration', cors: 'CORSConfiguration' }
const MINIMUM = 'x-amz-transition-default-minimum-object-size'

/** Returns undefined if the bucket does not have the setting. */
export const stored = (ask: SendS3, bucket: string, name: DocumentName | 'object-lock') =>
  ask({ method: 'GET', bucket, query: { [name]: '' } }).catch((error: Error) => {
    if (!(error instanceof HttpError && error.status === 404) || (error instanceof S3Refusal && error.s3Code === 'NoSuchBucket'))
      throw error
  })

/** @returns the document, or '' if the bucket has none. */
export async function readDocument(ask: SendS3, bucket: string, name: DocumentName): Promise<string> {
  const found = await stored(ask, bucket, name)
  if (!found) return ''
  return name === 'policy' ? found.body.toString() : JSON.stringify(jsonOfRules(parseTrustedXml(found.body, ROOTS[name])), null, 2)
}

/**
 * An empty text removes the document.
 * @param replaces the document that the user has edited. @throws HttpError 409 if the bucket now has another.
 */
export async function writeDocument(ask: SendS3, bucket: string, name: DocumentName, text: string, replaces?: string): Promise<void> {
  if (replaces !== undefined && replaces !== (await readDocument(ask, bucket, name)))
    throw new HttpError(409, 'nothing was saved, because another client has changed this setting; close this dialog, and open it again')
  const target = { bucket, query: { [name]: '' } }
  if (text.trim() === '') return void (await ask({ method: 'DELETE', ...target }))
  if (name === 'policy') return void (await ask({ method: 'PUT', ...target, body: text }))
  const body = xmlDocument(ROOTS[name], rulesOfJson(text))
  // This setting is not part of the document, and a PUT without it would reset it.
  const minimum = name === 'lifecycle' && (await stored(ask, bucket, name))?.headers[MINIMUM]
  await ask({ method: 'PUT', ...target, body, headers: minimum ? { [MINIMUM]: String(minimum) } : {} })
}
