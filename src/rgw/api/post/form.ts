// The parser for browser-based POST uploads (multipart/form-data). It reads the fields, and then streams the file. Fields after the file,
// such as a submit button, are ignored.

import { createRequire } from 'node:module'
import type { Busboy } from '@fastify/busboy'
import { ChunkList } from '../../common/chunk-list.ts'
import { S3Error } from '../../common/errors.ts'
import type { RawBody } from '../../http/request.ts'

/** The maximum size of all fields together, excluding the file. */
const FIELDS_MAX_BYTES = 20 << 10
const FIELDS_MAX = 200
/** The maximum number of bytes before the file. They are read before the request is authenticated. */
const BEFORE_FILE_MAX_BYTES = 256 << 10

export interface Form {
  /** Names in lower case. */
  readonly fields: ReadonlyMap<string, string>
  /** The file name that the browser sent, without directories. */
  readonly fileName: string
  readonly file: RawBody
}

const malformed = (cause: unknown): S3Error => new S3Error('MalformedPOSTRequest', undefined, {}, { cause })
const asS3Error = (error: unknown): S3Error => (error instanceof S3Error ? error : malformed(error))

/** Resolves when the file begins. @throws S3Error MalformedPOSTRequest, MaxPostPreDataLengthExceeded, InvalidArgument for a form without a file. */
export const readForm = async (body: RawBody, contentType: string): Promise<Form> => new FormReader(body, contentType).begin()

/**
 * Feeds the parser only while a caller waits, and records its events. No stream is piped or destroyed: the request may be refused at any time,
 * and an 'error' event that nothing listens to would end the process.
 */
class FormReader implements RawBody {
  readonly isPart = true
  readonly #body: RawBody
  readonly #parser: InstanceType<typeof Busboy>
  readonly #fields = new Map<string, string>()
  #fieldBytes = 0
  #fileName: string | undefined
  readonly #file = new ChunkList()
  #isFileComplete = false
  #fedBytes = 0
  /** A chunk is being read or parsed, or the body has ended. */
  #isFeeding = false
  #error: S3Error | undefined
  #wake: (() => void) | undefined

  constructor(body: RawBody, contentType: string) {
    this.#body = body
    // Few gateways receive forms. The library is loaded synchronously, because a simulation cannot wait for `import()`.
    const Parser = createRequire(import.meta.url)('@fastify/busboy') as typeof Busboy
    try {
      this.#parser = new Parser({
        headers: { 'content-type': contentType },
        // Some clients send a file name with every field, so only the field name identifies the file.
        isPartAFile: (name) => name?.toLowerCase() === 'file',
        limits: { fieldSize: FIELDS_MAX_BYTES, fields: FIELDS_MAX, files: 1 },
      })
    } catch (error) {
      throw malformed(error)
    }
    this.#parser.on('error', this.#fail)
    this.#parser.on('field', (name, value, _nameCut, valueCut) => this.#onField(name, value, valueCut))
    this.#parser.on('fieldsLimit', () => this.#failBeforeFile(new S3Error('MaxPostPreDataLengthExceeded')))
    this.#parser.on('finish', () => {
      const fields = { ArgumentName: 'file', ArgumentValue: '0' }
      this.#failBeforeFile(new S3Error('InvalidArgument', 'POST requires exactly one file upload per request.', fields))
    })
    this.#parser.on('file', (_name, stream, fileName) => {
      this.#fileName = (fileName ?? '').toWellFormed()
      stream.on('error', this.#fail)
      stream.on('data', (chunk: Uint8Array) => {
        this.#file.push(chunk)
        this.#wake?.()
      })
      stream.on('end', () => {
        this.#isFileComplete = this.#error === undefined
        this.#wake?.()
      })
      this.#wake?.()
    })
  }

  async begin(): Promise<Form> {
    while (this.#fileName === undefined && !this.#error) await this.#advance()
    if (this.#error) throw this.#error
    return { fields: this.#fields, fileName: this.#fileName ?? '', file: this }
  }

  async next(): Promise<Uint8Array | undefined> {
    while (this.#file.chunks.length === 0 && !this.#isFileComplete) {
      if (this.#error) throw this.#error
      await this.#advance()
    }
    return this.#file.shift()
  }

  /** A part may lack a name. */
  #onField(name: string | undefined, value: string, isCut: boolean): void {
    if (this.#fileName !== undefined) return
    this.#fieldBytes += (name?.length ?? 0) + value.length
    if (isCut || this.#fieldBytes > FIELDS_MAX_BYTES) this.#fail(new S3Error('MaxPostPreDataLengthExceeded'))
    else if (name === undefined || !value.isWellFormed()) this.#fail(new S3Error('MalformedPOSTRequest'))
    else if (!this.#fields.has(name.toLowerCase())) this.#fields.set(name.toLowerCase(), value)
  }

  readonly #fail = (error: unknown): void => {
    this.#error ??= asS3Error(error)
    this.#wake?.()
  }
  #failBeforeFile(error: S3Error): void {
    if (this.#fileName === undefined) this.#fail(error)
  }

  /** Resolves at the parser's next event, or when it can take another chunk. */
  #advance(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve
      if (!this.#isFeeding) this.#feed().catch(this.#fail)
    })
  }

  async #feed(): Promise<void> {
    this.#isFeeding = true
    if (this.#fileName === undefined && this.#fedBytes > BEFORE_FILE_MAX_BYTES) throw new S3Error('MaxPostPreDataLengthExceeded')
    const chunk = await this.#body.next()
    if (!chunk) return void this.#parser.end()
    this.#fedBytes += chunk.byteLength
    this.#parser.write(chunk, () => {
      this.#isFeeding = false
      this.#wake?.()
    })
  }
}
