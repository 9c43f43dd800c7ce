// The form of a row in the table of S3 operations (mod.ts), and the values that rows share. Rows use the names of S3's service model, so
// that any client can run them.

export type Fields = Record<string, unknown>
/** Performs one S3 operation. `Body` is text in both directions. */
export type Call = (operation: string, input?: Fields) => Promise<Fields>

export interface Preparation {
  /** More input for the PutObject or CreateMultipartUpload that creates what the operation works on. */
  readonly object?: Fields
  readonly source?: Fields
}
export interface Setup extends Preparation {
  /** A new bucket with Object Lock. */
  readonly bucket: string
  /** Calls in the bucket as its owner. */
  readonly owner: Call
  /** Stores an object, and returns its key as input. */
  put(key: string, more?: Fields): Promise<Fields>
}
/** Creates what an operation needs to succeed, and returns its input without the bucket. */
export type Prepare = (setup: Setup) => Fields | Promise<Fields>
/** Members that a response must have, or must leave empty if they are undefined. The function receives the input of the row's call. */
export type Expected = Fields | ((input: Fields) => Fields)

export interface Row {
  /** The policy action according to AWS's reference, without `s3:`. Default: the operation's name. */
  readonly action?: string
  /** A valid call, which the tests of permissions, parameters and signatures vary. Default: no input besides the bucket. */
  readonly input?: Prepare

  /** The call that the tour (../s3-tour.ts) makes, if `input` would have no visible result. False leaves the operation out. */
  readonly tour?: Prepare | false
  /** The response to the tour's call. */
  readonly answer?: Expected
  /** An operation that shows the effect of the tour's call, with its response or its error code. */
  readonly effect?: readonly [operation: string, expected: Expected | string]

  /** Valid documents in the SDK's form. Every element of the service model must occur in these, in `refused` or in `obeyed`. */
  readonly documents?: readonly Fields[]
  /** For each element that is refused with all that is in it, a document that has it. */
  readonly refused?: Readonly<Record<string, Fields>>
  /** The elements that the operation's own tests cover. Without it, the Get operation must return each document as it was sent. */
  readonly obeyed?: RegExp
  /** The errors of `documents` that are valid, but name data that the bucket does not hold. */
  readonly laterErrors?: readonly string[]
  /** The requests from which the fuzzer starts, with documents in XML's form. It replaces BUCKET, UPLOADID, VERSIONID and ETAG. */
  readonly fuzz?: readonly (readonly [line: string, document: object])[]
}
export type Rows = Readonly<Record<string, Row>>

export const Key = 'k'
/** The key that copies read. */
export const SOURCE = 'source'
export const Body = 'hello'
export const Tag = { Key: 'a', Value: 'b' }
export const Tagging = { TagSet: [{ Key: 'team', Value: 'blue' }] }
export const StorageClass = 'GLACIER'
export const FAR_DAY = new Date(Date.UTC(2099, 0))
export const inDays = (days: number): Date => new Date((Math.floor(Date.now() / 1000) + days * 86_400) * 1000)

/** Tags in XML's form. */
export const XML_TAGS = [
  { Key: 'team', Value: 'blue' },
  { Key: 'tier', Value: '1' },
]

/** Runs another operation first. */
export const after =
  (operation: string, first: Prepare, input: Fields = {}): Prepare =>
  async (setup) => {
    await setup.owner(operation, await first(setup))
    return input
  }
