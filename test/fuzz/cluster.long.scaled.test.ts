// The fuzzer's seeded round and saved inputs for the targets in ./cluster (test/fuzz/README.md).
import { testGroup } from './engine/suite.ts'

testGroup('cluster')
