// Loads pino lazily, because only daemons log and it would slow the start of every command. scripts/build.ts substitutes the bundled copy
// here.
import { createRequire } from 'node:module'

export const loadPino = (): typeof import('pino') => createRequire(import.meta.url)('pino') as typeof import('pino')
