// Compares secrets in constant time.
import { createHash, timingSafeEqual } from 'node:crypto'

const digest = (text: string): Buffer => createHash('sha256').update(text.normalize()).digest()

export const isSameSecret = (a: string, b: string): boolean => timingSafeEqual(digest(a), digest(b))
