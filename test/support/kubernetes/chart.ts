// The Helm chart, and the samples of its pages in the manual.
import { readPage } from '../pages.ts'

/** Relative to the repository. */
export const CHART = 'deploy/helm/sepiola'

/** Returns the code block that contains the text. */
export function sampleWith(text: string): string {
  const parts = ['docs/operations/kubernetes.md', 'docs/reference/helm-chart.md'].map(readPage).join('').split('```')
  const block = parts.find((part, n) => n % 2 === 1 && part.includes(text))
  if (!block) throw new Error(`the pages on Kubernetes have no sample with '${text}'`)
  return block.slice(block.indexOf('\n') + 1)
}
