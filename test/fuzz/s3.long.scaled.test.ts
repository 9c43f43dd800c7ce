// The fuzzer's seeded round and saved inputs for the targets in ./s3 (test/fuzz/README.md).
import { testGroup } from './engine/suite.ts'

testGroup('s3')
