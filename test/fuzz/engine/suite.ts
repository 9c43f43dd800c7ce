// The fuzzer as tests: for each target of a group, one round with one seed, and every input that was a finding.
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { seedsFor } from '../../support/seeds.ts'
import { sized } from '../../support/size.ts'
import { targets } from '../targets.ts'
import { describeFinding } from './findings.ts'
import { type Round, type RoundResult, Supervisor } from './supervisor.ts'

const SEED = seedsFor({ long: 1 })[0] as number
/** The supervisor's watchdog detects hangs. */
const TIMEOUT = { timeout: 900_000 }
/** A target gets its inputs divided by the first number. If they all have the same outcome, the next number applies. */
const DIVISORS = sized({ long: [3, 1], release: [1] })

export function testGroup(group: string): void {
  const supervisor = new Supervisor()
  afterAll(() => supervisor.stop())
  async function expectNoFindings(round: Round): Promise<RoundResult> {
    const result = await supervisor.run(round)
    expect(result.findings.map((finding) => describeFinding(round, finding)).join('\n\n')).toBe('')
    return result
  }
  for (const { name, inputs } of targets.filter((target) => target.group === group)) {
    test(`${name} survives generated inputs, and accepts some of them`, TIMEOUT, async () => {
      let result: RoundResult | undefined
      for (const divisor of DIVISORS) {
        result = await expectNoFindings({ target: name, seed: SEED, inputs: Math.ceil(inputs / divisor) })
        if (result.accepted && result.refused) break
      }
      expect(result?.accepted).toBeGreaterThan(0)
      expect(result?.refused).toBeGreaterThan(0)
    })
    const folder = join(import.meta.dirname, '..', 'regressions', name)
    if (!existsSync(folder)) continue
    test(`${name} survives the inputs of earlier findings`, TIMEOUT, async () => {
      const files = readdirSync(folder).map((file) => join(folder, file))
      await expectNoFindings({ target: name, seed: SEED, inputs: files.length, files })
    })
  }
}
