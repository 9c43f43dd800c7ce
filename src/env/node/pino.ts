// Loads pino, late: only daemons log, and every command would pay for it at its start. scripts/build.ts puts the bundled one here.
import { createRequire } from 'node:module'

export const loadPino = (): typeof import('pino') => createRequire(import.meta.url)('pino') as typeof import('pino')
