// The types of the outbound S3 client: requests, responses, and the transport that carries them.

export interface S3Credentials {
  /** Requests are not signed if this is empty. */
  readonly accessKey: string
  readonly secretKey: string
  readonly sessionToken?: string | undefined
  readonly expiresMs?: number | undefined
}

/** An S3 server, and the first credentials for it. */
export interface S3Endpoint extends S3Credentials {
  /** An origin, such as https://s3.example.com:9000. */
  readonly url: string
  /** Fetches the credentials that replace expired or refused ones. @throws S3CredentialsError. */
  readonly renew?: (() => Promise<S3Credentials>) | undefined
  /** The server's region. A bucket can still redirect to another region. Default: the region that the server asks for. */
  readonly region?: string | undefined
  /** The region to try first if neither `region` nor the host names one. Default: us-east-1. */
  readonly defaultRegion?: string | undefined
  /** Whether buckets are named in the host. Default: in the path, unless the server refuses that. */
  readonly virtualHosted?: boolean | undefined
  /** Accepts the charges of Requester Pays buckets. */
  readonly requesterPays?: boolean | undefined
  /** The certificates to trust instead of Node's, in PEM format. */
  readonly ca?: string | undefined
}

/** A request body that is streamed. `open` is called once for each attempt. */
export interface StreamedBody {
  readonly length: number
  open(): AsyncIterable<Uint8Array>
}

/** HTTP headers with lower-case names. Values are text, and are sent as UTF-8. */
export type HeaderValues = Readonly<Record<string, string>>

export interface S3Request {
  readonly method: 'GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE'
  readonly bucket?: string
  readonly key?: string
  /** A parameter without a value is ''. An undefined parameter is not sent. */
  readonly query?: Readonly<Record<string, string | undefined>>
  readonly headers?: HeaderValues
  /** The signature covers text and bytes, unless the headers have their own x-amz-content-sha256. It never covers a stream. */
  readonly body?: string | Uint8Array | StreamedBody
  /** For a HEAD of an object that probably does not exist. A GET is sent first, so that one request proves the absence. */
  readonly expectsAbsence?: boolean
  /** @internal The bucket and the key spell a path of MinIO's admin API, and name no object. */
  readonly isAdminCall?: boolean
  readonly signal?: AbortSignal | undefined
}

export interface S3Response<Body> {
  readonly status: number
  readonly headers: HeaderValues
  readonly body: Body
}

/** A response whose body is still arriving. Read the body to its end, or call `discard`. A truncated body throws. */
export interface OpenResponse extends S3Response<AsyncIterable<Uint8Array>> {
  discard(): void
}

export interface SignedRequest {
  /** @internal The endpoint's origin, or that of a bucket or a region. */
  readonly origin: string
  readonly method: string
  /** The encoded path and query. */
  readonly target: string
  readonly headers: HeaderValues
  readonly body: Uint8Array | AsyncIterable<Uint8Array>
  readonly signal: AbortSignal | undefined
}

/** Carries requests to a server. A failure that another attempt may cure is a retriable SepiolaError. */
export interface Transport {
  exchange(request: SignedRequest): Promise<OpenResponse>
  close(): void
}
