// `npm run lab`: `sepiola lab` on the sources as they are. They are built first, and again whenever one changes.
import { execFile } from 'node:child_process'
import { watch } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { sourceFolders } from './fresh.ts'

/** An editor or git changes many files at once. */
const SETTLE_MS = 200

const build = (): Promise<unknown> => promisify(execFile)(process.execPath, [join(import.meta.dirname, 'build.ts'), '--no-types'])
let building = build()
let timer: NodeJS.Timeout | undefined

function rebuild(): void {
  building = building.then(build).then(
    () => console.error('The sources have changed: reload the page.'),
    (error: { stderr: string }) => console.error(`${error.stderr}\nThe sources do not build.`),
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
await import('../src/entry/program.ts')
