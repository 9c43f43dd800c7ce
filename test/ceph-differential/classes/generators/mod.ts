// The generators of all built-in object classes.
import type { ClassGenerator } from '../types.ts'
import { numops } from './numops.ts'

export const GENERATORS: readonly ClassGenerator[] = [numops]
