// Lets a TLS server use a renewed certificate without a restart. The files are checked at each new connection, which costs little beside a
// handshake, and also notices a replaced link or mount.
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { createSecureContext, type Server } from 'node:tls'
import { type Logger, textOf } from '../../base/mod.ts'

/** A certificate and its key: their texts in PEM format, or their paths. */
export interface KeyPair {
  readonly cert: string
  readonly key: string
}

function stampOf(path: string): string {
  const { ino, ctimeMs, size } = statSync(path)
  return `${ino} ${ctimeMs} ${size}`
}

function readPair(files: KeyPair): KeyPair {
  const pair = { cert: textOf(readFileSync(files.cert)), key: textOf(readFileSync(files.key)) }
  const certificate = new X509Certificate(pair.cert)
  if (!certificate.checkPrivateKey(createPrivateKey(pair.key))) throw new Error('the key does not match the certificate')
  if (Date.parse(certificate.validTo) < Date.now()) throw new Error(`the certificate expired on ${certificate.validTo}`)
  createSecureContext(pair)
  return pair
}

/** Returns a getter for the last valid pair in the files. It returns the same object until they change. */
export function followKeyPair(files: KeyPair, first: KeyPair, log: Logger): () => KeyPair {
  let current = first
  let seen = ''
  let reported = ''
  return () => {
    try {
      const stamp = [files.cert, files.key].map(stampOf).join()
      if (stamp !== seen) current = readPair(files)
      seen = stamp
      reported = ''
    } catch (error) {
      const err = (error as Error).message
      if (err !== reported) log.warn({ ...files, err }, 'cannot reload the certificate, so the previous certificate stays in use')
      reported = err
    }
    return current
  }
}

/** Makes a server offer the getter's current pair to each new connection. */
export function withRenewal<S extends Server>(server: S, pairNow: (() => KeyPair) | undefined): S {
  if (!pairNow) return server
  let used: KeyPair | undefined
  return server.prependListener('connection', () => {
    const pair = pairNow()
    if (pair !== used) server.setSecureContext(pair)
    used = pair
  })
}
