// STARTTLS for NBD connections, with a server certificate or pre-shared keys.
import { randomBytes } from 'node:crypto'
import type { Socket } from 'node:net'
import { createServer, type TLSSocket, type TlsOptions } from 'node:tls'
import { SepiolaError } from '../../base/mod.ts'

/** The TLS configuration of an NBD server. */
export interface NbdTls {
  /** With 'allow', clients may also use plain text. With 'require', they must use TLS. */
  readonly mode: 'allow' | 'require'
  /** The server's certificate and key in PEM format. With `clientCa`, clients must present a certificate signed by that CA. */
  readonly certificate?: { readonly cert: Uint8Array; readonly key: Uint8Array; readonly clientCa?: Uint8Array }
  /** The pre-shared keys, by user name. */
  readonly psk?: ReadonlyMap<string, Uint8Array>
}

const PSK_CIPHERS = 'ECDHE-PSK-CHACHA20-POLY1305:ECDHE-PSK-AES256-CBC-SHA384:DHE-PSK-AES256-GCM-SHA384:PSK-AES256-GCM-SHA384'

export class TlsUpgrade {
  readonly #options: TlsOptions
  /** The session ticket keys. They last as long as the server, so that clients can resume sessions across connections. */
  readonly #ticketKeys = randomBytes(48)

  /** @throws SepiolaError EINVAL if the certificate or key is invalid. */
  constructor({ certificate, psk }: NbdTls, handshakeTimeoutMs: number) {
    this.#options = {
      minVersion: 'TLSv1.2',
      handshakeTimeout: handshakeTimeoutMs,
      ticketKeys: this.#ticketKeys,
      ...(certificate && {
        cert: Buffer.from(certificate.cert),
        key: Buffer.from(certificate.key),
        ...(certificate.clientCa && { ca: Buffer.from(certificate.clientCa), requestCert: true, rejectUnauthorized: true }),
      }),
      // Node supports pre-shared keys only below TLS 1.3.
      ...(psk && { ciphers: PSK_CIPHERS, maxVersion: 'TLSv1.2', pskCallback: (_socket, user) => psk.get(user) ?? null }),
    }
    try {
      createServer(this.#options)
    } catch (cause) {
      throw new SepiolaError('EINVAL', `cannot set up TLS: ${(cause as Error).message}`, { cause })
    }
  }

  /**
   * Performs the TLS handshake and resolves with the secure stream. The socket must have no buffered input. @throws the handshake's error.
   */
  secure(socket: Socket): Promise<TLSSocket> {
    return new Promise((resolve, reject) => {
      const server = createServer(this.#options)
      server.once('secureConnection', resolve)
      server.once('tlsClientError', reject)
      socket.once('close', () => reject(new SepiolaError('ECONNRESET', 'the client disconnected during the TLS handshake')))
      server.emit('connection', socket)
    })
  }
}

/** Parses a pre-shared key file with lines of USER:HEXKEY, as psktool writes them. @throws SepiolaError EINVAL. */
export function parsePskFile(text: string): Map<string, Uint8Array> {
  const keys = new Map<string, Uint8Array>()
  for (const [i, line] of text.split('\n').entries()) {
    if (line.trim() === '' || line.startsWith('#')) continue
    const found = /^([^:]+):((?:[0-9a-fA-F]{2})+)\s*$/.exec(line)
    if (!found) throw new SepiolaError('EINVAL', `line ${i + 1} of the PSK file is invalid: expected USER:HEXKEY`)
    keys.set(found[1] as string, Buffer.from(found[2] as string, 'hex'))
  }
  if (keys.size === 0) throw new SepiolaError('EINVAL', 'the PSK file contains no keys; add a line of the form USER:HEXKEY')
  return keys
}
