// `npm run tool -- ceph-shapes`: sends every step to the Ceph that is first on PATH and to Sepiola, through the same librados, and compares them.
// With --record it also stores Ceph's results and options. With --record-sepiola it only stores the shapes of Sepiola's own clients.
import { parseArgs } from 'node:util'
import { useReservedPorts } from '../support/ports.ts'
import { countAlike, findingsOf, unlisted } from './compare.ts'
import { libradosSender } from './librados.ts'
import { addOptions, type OptionHelp } from './option-table.ts'
import { startRealCeph } from './real-ceph.ts'
import { RELEASES, type Release, writeRecording } from './recordings.ts'
import { describedCommands, ownSender, startSepiola } from './sepiola.ts'
import { type Args, type Results, runSteps, type Sender } from './session.ts'

async function optionsOf(sender: Sender): Promise<OptionHelp[]> {
  const ask = async (args: Args) => JSON.parse(Buffer.from((await sender.send(args, new Uint8Array(0)))?.out ?? []).toString())
  const options: OptionHelp[] = []
  for (const key of await ask({ prefix: 'config ls' })) options.push(await ask({ prefix: 'config help', key }))
  return options
}

async function askCeph(records: boolean): Promise<{ release: Release; results: Results }> {
  await using ceph = await startRealCeph()
  const release = RELEASES.find((known) => ceph.version.startsWith(`${known}.`))
  if (!release) throw new Error(`Ceph ${ceph.version} is first on PATH, but the comparison needs Ceph ${RELEASES.join(' or ')}`)
  await using sender = libradosSender(ceph.conf)
  const results = await runSteps(sender)
  if (records) {
    writeRecording(release, results)
    addOptions(await optionsOf(sender), release === RELEASES.at(-1))
  }
  return { release, results }
}

async function compare(records: boolean): Promise<void> {
  const { release, results } = await askCeph(records)
  await using cluster = await startSepiola()
  await using sender = libradosSender(cluster.ceph.conf)
  const prefixes = (await describedCommands(sender)).map(({ prefix }) => prefix)
  const own = await runSteps(sender, { commandOf: ({ id, line }) => (results.get(id) ? line : undefined) })
  const findings = findingsOf(release, results, own, prefixes)
  const [{ alike, shared }, problems] = [countAlike(results, findings, prefixes), unlisted(findings)]
  console.log(
    [...problems, `${alike} of ${shared} commands are alike in Ceph ${release}; ${problems.length} differences are not listed`].join('\n'),
  )
  if (problems.length > 0) process.exitCode = 1
}

async function recordSepiola(): Promise<void> {
  await using cluster = await startSepiola()
  await using sender = await ownSender(cluster)
  writeRecording('sepiola', await runSteps(sender))
}

const { values } = parseArgs({ options: { record: { type: 'boolean' }, 'record-sepiola': { type: 'boolean' } } })
await useReservedPorts()
await (values['record-sepiola'] ? recordSepiola() : compare(values.record === true))
