// The fuzzer's seeded round and saved inputs for the targets in ./cluster (docs/internals/fuzzing.md).

import { isRelease } from '../support/length.ts'
import { testGroup } from './engine/suite.ts'

testGroup('cluster', isRelease)
