// The fuzzer's seeded round and saved inputs for the targets in ./local (test/fuzz/README.md).
import { testGroup } from './engine/suite.ts'

testGroup('local')
