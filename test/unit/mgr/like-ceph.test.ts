// The subvolume commands, compared with a recording of Ceph 20 (test/corpus/mgr/record.py).
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { managerCommands } from '../../../src/mgr/mod.ts'
import { ManagedCluster } from './harness.ts'

interface Step {
  readonly args: { readonly prefix: string }
  readonly rc: number
  readonly outs: string
  readonly out: string
  readonly awaited?: string
}

const steps = readFileSync(join(import.meta.dirname, '../../corpus/mgr/volumes.jsonl'), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Step)

/** Only the type of these values is compared, because they depend on the cluster. */
const FIGURES = ['avail', 'used', 'used_size']
/** Sepiola's message is worded differently, or says more. No driver looks for these. */
const OWN_WORDS =
  /^(Invalid pool layout|Invalid earmark|invalid [UG]ID|invalid size option|error in mkdir|subvolume metadata does not exist)/

function comparable(out: string): unknown {
  const text = out
    .trimEnd()
    .replaceAll('cephfs.cephfs.', 'cephfs_')
    .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, 'UUID')
    .replace(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/g, 'TIME')
    .replace(/TIME\.\d{6}/g, 'TIME.MICROSECONDS')
    .replace(/\d{1,3}(\.\d{1,3}){3}:\d{1,5}/g, 'ADDRESS')
    .replace(/[\w+/]{38,64}={1,2}/g, 'KEY')
  return /^[[{]/.test(text) ? JSON.parse(text, (key, value) => (FIGURES.includes(key) ? typeof value : value)) : text
}
/** Ceph quotes names in several ways, and prints some as Python's bytes. */
const unquoted = (text: string): string => text.replace(/\bb'|['"]/g, '')

test('the recording has every command for subvolumes', () => {
  const recorded = new Set(steps.map(({ args }) => args.prefix))
  expect(managerCommands.filter(({ module, prefix }) => module === 'volumes' && !recorded.has(prefix))).toEqual([])
})

test("every answer has Ceph's return code, output and message", () =>
  ManagedCluster.run(async (c) => {
    for (const { args, awaited, ...ceph } of steps) {
      if (awaited) await c.until(async () => (await c.ok(args.prefix, args)).includes(awaited))
      const own = await c.send(args.prefix, args)
      const hasWords = args.prefix.startsWith('fs ') && !OWN_WORDS.test(ceph.outs)
      // Ceph returns a positive errno for an invalid earmark.
      const shown = ({ rc, out, outs }: typeof own) => ({ rc: -Math.abs(rc), out: comparable(out), outs: hasWords ? unquoted(outs) : '' })
      expect.soft(shown(own), JSON.stringify(args)).toEqual(shown(ceph))
    }
  }))
