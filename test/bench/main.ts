// `npm run bench` measures Sepiola, alone or beside its peers, and prints a table. See `--help`.
import { writeFileSync } from 'node:fs'
import { useReservedPorts } from '../support/ports.ts'
import { Comparison } from './comparison.ts'
import { record } from './history.ts'
import { HELP, type Options, readOptions } from './options.ts'
import { clusterPlan, serverPlan } from './plans.ts'
import { costTable, lineOf, markdown, pageTable, table, targetText } from './report.ts'
import { stopAll } from './sides/cleanup.ts'
import { UsageError } from './usage-error.ts'

async function measure(options: Options): Promise<void> {
  const { json } = options
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => void stopAll().finally(() => process.exit(130)))
  await useReservedPorts()
  const comparison = options.isServer
    ? new Comparison(await serverPlan(options), options)
    : new Comparison(await clusterPlan(options), options)
  await comparison.run().finally(stopAll)
  const { figures, remarks, failures, others, wanted } = comparison
  const lines = options.rows.filter(({ name }) => wanted.has(name)).map((row) => lineOf(row, figures, others))
  const asJson = `${JSON.stringify(lines, undefined, 2)}\n`
  const tables = (options.isMarkdown ? pageTable : table)(lines, others) + costTable(lines, others)
  process.stdout.write(json === '-' ? asJson : tables)
  const notes = json === '-' ? process.stderr : process.stdout
  notes.write(`\n${[...remarks, ...failures].join('\n')}\n`)
  if (json !== undefined && json !== '-') writeFileSync(json, asJson)
  if (options.record) await record(lines, options)
  process.exitCode = failures.length === 0 && lines.every(({ outcomes }) => outcomes['sepiola']) ? 0 : 1
}

function list({ rows }: Options): string {
  const cells = rows.map((row) => [row.name, row.what, row.isOptional ? 'no' : 'yes', targetText(row)])
  return markdown([['Scenario', 'Measurement', 'By default', 'Target'], ...cells])
}

try {
  const options = readOptions(process.argv.slice(2))
  if (options.show) process.stdout.write(options.show === 'help' ? HELP : list(options))
  else await measure(options)
} catch (error) {
  if (!(error instanceof UsageError)) throw error
  process.stderr.write(`${error.message}\n`)
  process.exitCode = 2
}
