// For `npx vitest run FILE`, which runs any file at the size that SEPIOLA_TEST_SIZE selects. test/runner/main.ts runs whole runs.
import { defineConfig } from 'vitest/config'
import { generateCodecs } from './scripts/gen-proto.ts'
import { firstRunOf, testFiles } from './test/runner/places.ts'
import { RUN_SETTINGS, workerSettings } from './test/runner/settings.ts'
import { atLeast, size } from './test/support/size.ts'

await generateCodecs()

const projects = [...Map.groupBy(testFiles(), firstRunOf)].map(([name, include]) => ({
  test: { ...workerSettings(atLeast(name) ? size : name), name, include },
}))

export default defineConfig({ test: { ...RUN_SETTINGS, projects } })
