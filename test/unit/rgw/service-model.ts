// S3's service model, read from the schemas that the newest SDK brings, and calls by its names.
import * as sdk from '@aws-sdk/client-s3'
import { operationRows } from '../../support/s3-operations/mod.ts'
import type { Call, Fields } from '../../support/s3-operations/row.ts'

interface Ask {
  /** As the SDK names it. */
  readonly member: string
  readonly header?: string | undefined
  readonly query?: string | undefined
}
export interface Operation {
  readonly name: string
  readonly method: string
  /** `/{Key+}?versions` */
  readonly template: string
  /** Headers and parameters that qualify it. */
  readonly asks: readonly Ask[]
  /** The leaves of its document: `Retention.Mode`. */
  readonly elements: readonly string[]
}

/** Kinds of schemas, as the SDK numbers them. */
const [LIST, STRUCTURE, UNION, OPERATION] = [1, 3, 4, 9]

/** A schema may stand behind a function, beside the traits of its member, or in a list. */
function membersOf(schema: unknown): [name: string, schema: unknown][] {
  if (typeof schema === 'function') return membersOf(schema())
  if (!Array.isArray(schema)) return []
  if (schema.length === 2) return membersOf(schema[0])
  if (schema[0] === LIST) return membersOf(schema[4])
  return schema[0] === STRUCTURE || schema[0] === UNION ? (schema[4] as string[]).map((name, n) => [name, schema[5][n]]) : []
}
const leavesOf = (schema: unknown): string[] =>
  membersOf(schema).flatMap(([name, own]) => (membersOf(own).length === 0 ? [name] : leavesOf(own).map((leaf) => `${name}.${leaf}`)))

export const operations: readonly Operation[] = Object.values(sdk as unknown as Fields)
  .filter((one): one is [number, string, string, { http?: string[] }, unknown] => Array.isArray(one) && one[0] === OPERATION)
  .map(([, , name, { http: [method = '', template = ''] = [] }, input]) => {
    const asks = membersOf(input).flatMap(([member, schema]): Ask[] => {
      const { httpHeader, httpQuery } = (Array.isArray(schema) ? schema[1] : {}) as { httpHeader?: string; httpQuery?: string }
      return httpHeader || httpQuery ? [{ member, header: httpHeader?.toLowerCase(), query: httpQuery }] : []
    })
    return { name, method, template, asks, elements: leavesOf(input).filter((leaf) => leaf.includes('.')) }
  })

/** Of other endpoints: S3 Express and Object Lambda. */
export const elsewhere = new Set(['ListDirectoryBuckets', 'WriteGetObjectResponse'])

export const implemented = operations.filter(({ name }) => name in operationRows)

interface SdkRequest {
  readonly method: string
  readonly path: string
  readonly headers: Record<string, string>
  readonly query: Record<string, string>
  readonly body?: string | Uint8Array
}

/** @param look sees the request before it is signed. */
function commandOf(operation: string, input: Fields | undefined, look: (request: SdkRequest) => void): sdk.GetObjectCommand {
  const command = new ((sdk as unknown as Fields)[`${operation}Command`] as typeof sdk.GetObjectCommand)(input as never)
  command.middlewareStack.add(
    (next) => (args) => {
      look(args.request as SdkRequest)
      return next(args)
    },
    { step: 'build', priority: 'low' },
  )
  return command
}

/** @param changes headers and parameters that replace the SDK's. Undefined removes one. */
export const callsBy =
  (s3: sdk.S3, changes: Partial<Record<'headers' | 'query', Record<string, string | undefined>>> = {}): Call =>
  async (operation, input) => {
    const command = commandOf(operation, input, (request) => {
      for (const part of ['headers', 'query'] as const) {
        for (const [name, value] of Object.entries(changes[part] ?? {})) {
          if (value === undefined) delete request[part][name]
          else request[part][name] = value
        }
      }
    })
    const answer = await s3.send(command)
    // The events of SelectObjectContent hold the connection until they are read.
    await Array.fromAsync((answer as sdk.SelectObjectContentOutput).Payload ?? [])
    return { ...answer, Body: await answer.Body?.transformToString() }
  }

export interface SerializedRequest extends Pick<SdkRequest, 'method' | 'path' | 'headers'> {
  readonly query: readonly (readonly [name: string, value: string])[]
  /** The path with the query. */
  readonly target: string
  readonly body: Uint8Array
}

/** The request that the SDK would sign and send. */
export async function serialize(s3: sdk.S3, operation: string, input: Fields): Promise<SerializedRequest> {
  let found: SdkRequest | undefined
  const command = commandOf(operation, input, (request) => {
    found = request
    throw new Error('not sent')
  })
  await s3.send(command).catch((error: unknown) => {
    if (!found) throw error
  })
  const { method, path, headers, query, body = '' } = found as SdkRequest
  const lower = Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]))
  return {
    method,
    path,
    headers: lower,
    query: Object.entries(query),
    target: `${path}?${new URLSearchParams(query)}`,
    body: Buffer.from(body),
  }
}
