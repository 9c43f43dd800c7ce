// The generators of all built-in object classes.
import type { ClassGenerator } from '../types.ts'
import { hello } from './hello.ts'
import { lock } from './lock.ts'
import { log } from './log.ts'
import { numops } from './numops.ts'
import { refcount } from './refcount.ts'
import { version } from './version.ts'

export const GENERATORS: readonly ClassGenerator[] = [hello, lock, log, numops, refcount, version]
