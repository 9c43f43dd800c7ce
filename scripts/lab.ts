// `npm run tool -- lab`: runs `sepiola lab` on the current sources. It builds them first, and rebuilds them after every change.
import { execFile } from 'node:child_process'
import { watch } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { sourceFolders } from './build/fresh.ts'

/** The delay before a rebuild. An editor or git may change many files in quick succession. */
const SETTLE_MS = 200

const build = (): Promise<unknown> => promisify(execFile)(process.execPath, [join(import.meta.dirname, 'build.ts'), '--no-types'])
let building = build()
let timer: NodeJS.Timeout | undefined

function rebuild(): void {
  building = building.then(build).then(
    () => console.error('The sources were rebuilt. Reload the browser tab.'),
    (error: { stderr: string }) => console.error(`${error.stderr}\nThe build failed.`),
  )
}

await building
for (const folder of sourceFolders) {
  watch(join(import.meta.dirname, '..', folder), { recursive: true }, () => {
    clearTimeout(timer)
    timer = setTimeout(rebuild, SETTLE_MS)
  }).on('error', (error) => console.error(`Cannot watch ${folder} for changes: ${error.message}`))
}
process.argv.splice(2, 0, 'lab')
await import('../src/entry/program.ts')
