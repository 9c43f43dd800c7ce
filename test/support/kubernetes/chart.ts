// The Helm chart, and the samples of its page in the manual.
import { readPage } from '../pages.ts'

/** Relative to the repository. */
export const CHART = 'deploy/helm/sepiola'

/** Returns the code block that contains the text. */
export function sampleWith(text: string): string {
  const parts = readPage('docs/operations/kubernetes.md').split('```')
  const block = parts.find((part, n) => n % 2 === 1 && part.includes(text))
  if (!block) throw new Error(`the page on Kubernetes has no sample with '${text}'`)
  return block.slice(block.indexOf('\n') + 1)
}
