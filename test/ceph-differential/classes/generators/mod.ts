// The generators of all built-in object classes.
import type { ClassGenerator } from '../types.ts'
import { hello } from './hello.ts'
import { journal } from './journal.ts'
import { lock } from './lock.ts'
import { log } from './log.ts'
import { numops } from './numops.ts'
import { rbd } from './rbd/mod.ts'
import { refcount } from './refcount.ts'
import { version } from './version.ts'

export const GENERATORS: readonly ClassGenerator[] = [hello, journal, lock, log, numops, rbd, refcount, version]
