// HMAC-SHA256 under a secret.
import { createHmac, createSecretKey, type Hmac } from 'node:crypto'

/** A key object is three times as fast as plain bytes, which Node 24 recognises by throwing and catching two errors. */
export const hmacUnder = (secret: Uint8Array): Hmac => createHmac('sha256', createSecretKey(secret))
