// S3's service model, read from the schemas that the newest SDK brings, and calls by its names.
import * as sdk from '@aws-sdk/client-s3'
import type { Call, Fields } from '../../support/s3-tour.ts'

export interface Ask {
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

/** @param nonsense a header or parameter that is sent with a value that means nothing. */
export const callsBy =
  (s3: sdk.S3, nonsense?: Ask): Call =>
  async (operation, input) => {
    const command = new ((sdk as unknown as Fields)[`${operation}Command`] as typeof sdk.GetObjectCommand)(input as never)
    command.middlewareStack.add(
      (next) => (args) => {
        const { headers, query } = args.request as Record<'headers' | 'query', Fields>
        if (nonsense?.header) headers[nonsense.header] = 'nonsense'
        if (nonsense?.query) query[nonsense.query] = 'nonsense'
        return next(args)
      },
      { step: 'build', priority: 'low' },
    )
    const answer = await s3.send(command)
    return { ...answer, Body: await answer.Body?.transformToString() }
  }
