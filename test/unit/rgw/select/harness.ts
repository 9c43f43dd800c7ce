// A gateway with one bucket for the tests of a file, and queries against it through AWS's SDK.
import {
  CreateBucketCommand,
  PutObjectCommand,
  type PutObjectCommandInput,
  type S3Client,
  SelectObjectContentCommand,
  type SelectObjectContentCommandInput,
  type SelectObjectContentEventStream,
} from '@aws-sdk/client-s3'
import { afterAll, beforeAll } from 'vitest'
import { type Fixture, startFixture } from '../harness.ts'

export type SelectOptions = Partial<SelectObjectContentCommandInput>

const Bucket = 'tables'
export const ALL = 'SELECT * FROM S3Object'
export const withHeader: SelectOptions = { InputSerialization: { CSV: { FileHeaderInfo: 'USE' } } }
export const toJson: SelectOptions = { OutputSerialization: { JSON: {} } }
export const json: SelectOptions = { InputSerialization: { JSON: { Type: 'DOCUMENT' } }, ...toJson }
export const jsonLines: SelectOptions = { InputSerialization: { JSON: { Type: 'LINES' } }, ...toJson }

export const rowsOf = (events: readonly SelectObjectContentEventStream[]): string =>
  Buffer.concat(events.flatMap(({ Records }) => Records?.Payload ?? [])).toString()

export class Tables {
  fixture!: Fixture

  constructor(given: Parameters<typeof startFixture>[0] = {}) {
    beforeAll(async () => {
      this.fixture = await startFixture(given)
      await this.fixture.s3.send(new CreateBucketCommand({ Bucket }))
    })
    afterAll(() => this.fixture.stop())
  }

  /** @returns the id of the version. */
  async put(data: string | Uint8Array, more: Partial<PutObjectCommandInput> = {}): Promise<string | undefined> {
    return (await this.fixture.s3.send(new PutObjectCommand({ Bucket, Key: 'data', Body: Buffer.from(data), ...more }))).VersionId
  }

  async *events(
    Expression: string,
    asked: SelectOptions = {},
    client: S3Client = this.fixture.s3,
  ): AsyncGenerator<SelectObjectContentEventStream> {
    const formats = { InputSerialization: { CSV: {} }, OutputSerialization: { CSV: {} } }
    const command = new SelectObjectContentCommand({ Bucket, Key: 'data', Expression, ExpressionType: 'SQL', ...formats, ...asked })
    yield* (await client.send(command)).Payload ?? []
  }

  /** Queries the last object that was written. For a rejected query, returns the status and the error code. */
  async ask(sql: string, asked?: SelectOptions, client?: S3Client): Promise<string> {
    try {
      return rowsOf(await Array.fromAsync(this.events(sql, asked, client)))
    } catch (error) {
      const { name, $metadata } = error as Error & { $metadata?: { httpStatusCode: number } }
      return `${$metadata?.httpStatusCode} ${name}`
    }
  }

  async askOf(data: string | Uint8Array, sql: string, asked?: SelectOptions): Promise<string> {
    await this.put(data)
    return this.ask(sql, asked)
  }
}
