// The output of `sepiola bucket restore`. Each key is printed when it is known, also as JSON, so that no list is held in memory.
import {
  CHANGES,
  type Gap,
  type KeyResult,
  OUTCOMES,
  type Outcome,
  type PastKey,
  type RestoreSummary,
  type Warning,
} from '../../../s3/restore/mod.ts'
import type { CliIo } from '../../common/io.ts'
import { bytesText, printable } from '../../common/text.ts'

const GAPS: Readonly<Record<Gap, string>> = {
  marker: 'a later delete marker hides no version, so a version may have been removed',
  unversioned: 'it was written later without versioning, which may have replaced a version',
  lifecycle: 'a lifecycle rule may have expired its version of that time',
}
export const WARNINGS: Readonly<Record<Warning, string>> = {
  expiry: 'a lifecycle rule expires old versions here; a key whose versions have all expired cannot be named',
  unknownRules: 'this key may not read the lifecycle rules, so it cannot tell whether old versions have expired',
  suspended: 'versioning is suspended; enable it before you restore',
}
/** No history shows whether these apply, so every preview and result states them. */
export const LIMITS = 'a restore cannot see versions that were removed for good, and does not restore ACLs or locks'
const PLANNED: Partial<Record<Outcome, string>> = { returned: 'return', changed: 'change', removed: 'remove' }

const because = (reason: string | undefined): string => (reason ? `  (${printable(reason)})` : '')

export function pastLine({ key, size, modifiedMs, gap }: PastKey): string {
  const time = modifiedMs === undefined ? '?' : new Date(modifiedMs).toISOString()
  return `${time.padEnd(24)} ${(size === undefined ? '?' : bytesText(size)).padStart(8)}  ${printable(key)}${because(gap && GAPS[gap])}`
}

export function resultLine({ key, outcome, gap, error }: KeyResult, isPreview: boolean): string {
  const reason = outcome === 'skipped' ? 'it was written after the preview began' : (error ?? (gap && GAPS[gap]))
  return `${((isPreview && PLANNED[outcome]) || outcome).padEnd(10)} ${printable(key)}${because(reason)}`
}

export function countsLine({ counts, bytes }: RestoreSummary, isPreview: boolean): string {
  const shown = OUTCOMES.filter((outcome) => counts[outcome] > 0 || CHANGES.some((change) => change === outcome))
  const parts = shown.map((outcome) => `${counts[outcome]} ${isPreview && PLANNED[outcome] ? `to ${PLANNED[outcome]}` : outcome}`)
  return `${parts.join(', ')}; ${bytesText(bytes)} ${isPreview ? 'to copy' : 'copied'}`
}

/** Prints lines of text, or one JSON object whose first field is the list `keys`. */
export class KeyPrinter {
  readonly #io: CliIo
  #isFirst = true

  constructor(io: CliIo) {
    this.#io = io
  }

  key(value: PastKey | KeyResult, line: string): void {
    this.#io.out(this.#io.format === 'plain' ? `${line}\n` : `${this.#isFirst ? '{"keys":[' : ','}\n${JSON.stringify(value)}`)
    this.#isFirst = false
  }

  end(fields: { readonly at: string }, lines: readonly string[]): void {
    if (this.#io.format === 'plain') this.#io.out(lines.map((line) => `${line}\n`).join(''))
    else this.#io.out(`${this.#isFirst ? '{"keys":[' : '\n'}],${JSON.stringify(fields).slice(1)}\n`)
  }
}
