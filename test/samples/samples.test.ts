// Every command and program in the manual runs as printed, in order, and prints the documented output. PAGE=files selects the pages whose
// names contain "files".
import { execFileSync } from 'node:child_process'
import { beforeAll, describe, expect, test } from 'vitest'
import { isAsShown, pages, promisedLines, readPage, type Sample, samplesBefore, samplesOf } from '../support/pages.ts'
import { divideReservedPorts } from '../support/ports.ts'
import { compile, PAGE_TIMEOUT_MS, type PageRun, runPage } from './page.ts'

/** Other test files run beside them. */
const PAGES_AT_ONCE = 2
/** The flags that leave out the daemons that a page does not use. Starting all nine would take longer than most pages. */
const UP_FLAGS: readonly (readonly [pages: RegExp, flags: string])[] = [
  [/^docs\/reference\/buckets/, '--mons 1 --mds 0 --no-dashboard'],
  [/^docs\/(start\/librados|block\/)/, '--mons 1 --osds 1 --mds 0 --rgw 0 --no-dashboard'],
  [/^docs\/files\//, '--mons 1 --osds 1 --rgw 0 --no-dashboard'],
]
const upFlags = (page: string): string => UP_FLAGS.find(([pages]) => pages.test(page))?.[1] ?? ''

const isInstalled = (program: string): boolean => {
  try {
    execFileSync('sh', ['-c', `command -v ${program}`], { stdio: 'ignore' })
    return true
  } catch {
    return false
  }
}
const whyNot = ({ notes }: Sample): string | undefined => {
  const missing = notes.needs?.split(' ').filter((program) => !isInstalled(program)) ?? []
  return notes.shown ?? (missing.length > 0 ? `${missing.join(', ')} not installed` : undefined)
}

const all = pages
  .filter((page) => page.includes(process.env['PAGE'] ?? ''))
  .map((page) => {
    const samples = samplesOf(readPage(page)).map((sample) => ({ sample, why: whyNot(sample) }))
    const wanted = samples.flatMap(({ sample }) => [...samplesBefore(page, sample), sample])
    return { page, samples, run: wanted.filter((sample) => whyNot(sample) === undefined) }
  })
  .filter(({ samples }) => samples.length > 0)

const runs = new Map<string, PageRun>()
// Each page has its own time limit. A fixed limit for all of them would expire on a slow machine as the manual grows.
beforeAll(async () => {
  const waiting = all.filter(({ run }) => run.length > 0).values()
  await Promise.all(
    divideReservedPorts(PAGES_AT_ONCE).map(async (portRange) => {
      for (const { page, run } of waiting) runs.set(page, await runPage(run, upFlags(page), portRange))
    }),
  )
}, all.length * PAGE_TIMEOUT_MS)

for (const { page, samples, run } of all) {
  const tested = samples.filter(({ sample }) => sample.notes.shown === undefined)
  if (tested.length === 0) continue
  describe(page, () => {
    for (const { sample, why } of tested) {
      test(`${page}:${sample.line} ${(sample.text.split('\n')[0] as string).slice(0, 80)}`, (context) => {
        if (why !== undefined) return context.skip(why)
        const { outcomes, ok } = runs.get(page) as PageRun
        const at = run.indexOf(sample)
        const { ran, output, expected } = outcomes[at] as PageRun['outcomes'][number]
        expect(ran, `a sample before it failed:\n${outcomes.findLast((outcome) => outcome.ran)?.output}`).toBe(true)
        const isLast = !outcomes[at + 1]?.ran
        expect(ok || !isLast, `it failed, having printed:\n${output.split('\n').slice(-40).join('\n')}`).toBe(true)
        if (expected !== undefined)
          expect(isAsShown(output, expected, sample.notes), `the page shows\n${expected}\nand it printed\n${output}`).toBe(true)
        let from = 0
        for (const line of sample.language === 'ts' ? promisedLines(sample.text) : []) {
          const found = output.split('\n').indexOf(line, from)
          expect(found, `it should have printed '${line}':\n${output}`).toBeGreaterThanOrEqual(0)
          from = found + 1
        }
      })
    }
  })
}

test('the programs have no errors of types', async () => {
  const programs = all.flatMap(({ page, samples }) =>
    samples
      .filter(({ sample }) => sample.language === 'ts' && sample.notes.append === undefined)
      .map(({ sample }) => [sample.notes.file ?? `${page.replaceAll('/', '-')}-${sample.line}.mts`, sample.text]),
  )
  if (programs.length > 0) expect(await compile(Object.fromEntries(programs) as Record<string, string>)).toBe('')
})
