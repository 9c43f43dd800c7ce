// `npm run lab`: `sepiola lab` on the sources as they are. The page is built first, and again whenever a source changes.
import { watch } from 'node:fs'
import { join } from 'node:path'
import { buildPage } from './build-page.ts'
import { sourceFolders } from './fresh.ts'

/** An editor or git changes many files at once. */
const SETTLE_MS = 200

let building: Promise<unknown> = buildPage()
let timer: NodeJS.Timeout | undefined

function rebuild(): void {
  building = building.then(buildPage).then(
    () => console.error('The sources have changed: reload the page.'),
    () => console.error('The sources do not build.'),
  )
}

await building
for (const folder of sourceFolders) {
  watch(join(import.meta.dirname, '..', folder), { recursive: true }, () => {
    clearTimeout(timer)
    timer = setTimeout(rebuild, SETTLE_MS)
  }).on('error', (error) => console.error(`Changes of ${folder} may go unnoticed: ${error.message}`))
}
process.argv.splice(2, 0, 'lab')
await import('../src/cli/main.ts')
