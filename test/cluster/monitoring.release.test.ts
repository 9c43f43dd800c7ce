// The alert rules and the Grafana dashboard in deploy/monitoring: when each alert fires, and that a real server has what they read.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { parse } from 'yaml'
import { unpacked } from '../support/ceph-programs.ts'
import { ALERTS_FILE, monitoredServer, PANEL_QUERIES } from '../support/monitoring.ts'
import { hasProgram, run } from '../support/program.ts'

interface Rule {
  readonly alert: string
  readonly expr: string
  readonly annotations: object
}
const RULES: Rule[] = parse(readFileSync(ALERTS_FILE, 'utf8')).groups.flatMap(({ rules }: { rules: Rule[] }) => rules)
const promtool = (await hasProgram('promtool')) ? 'promtool' : unpacked('promtool')
const hasPromtool = await hasProgram(promtool)
const folder = mkdtempSync(join(tmpdir(), 'sepiola-monitoring-'))
afterAll(() => rmSync(folder, { recursive: true }))

/** The values of each series for 90 minutes, in promtool's notation. */
type Series = Readonly<Record<string, string>>
const always = (value: number): string => `${value}x90`
const rising = (perMinute: number, from = 0): string => `${from}+${perMinute}x90`
/** The value is reached only in the last minute. */
const briefly = (value: number, before = 0): string => `${before}x89 ${value}`
const NEVER = '_x91'

const answered = (source: string): string => `sepiola_scrape_answered{source="${source}"}`
const check = (name: string, severity: string): string => `ceph_health_detail{name="${name}",severity="HEALTH_${severity}"}`
const requests = (status: number): string => `sepiola_s3_requests_total{operation="GetObject",status="${status}"}`
const dropped = (consumer: string): string => `sepiola_request_log_dropped_total{consumer="${consumer}"}`
const durations = (operation: string, fastPerMinute: number): Series =>
  Object.fromEntries(
    Object.entries({ 1: fastPerMinute, 5: 100, '+Inf': 100 }).map(([le, perMinute]) => [
      `sepiola_s3_request_duration_seconds_bucket{operation="${operation}",le="${le}"}`,
      rising(perMinute),
    ]),
  )
const bucket = (unit: string, used: number): Series => ({
  [`sepiola_bucket_${unit}{bucket="b"}`]: always(used),
  [`sepiola_bucket_quota_${unit}{bucket="b"}`]: always(100),
})
const UP = 'up{}'
const STATUS = 'ceph_health_status{}'
const USED = 'ceph_osd_stat_bytes_used{ceph_daemon="osd.0"}'
const DUE = 'sepiola_backup_schedule_due_timestamp_seconds{schedule="server",target="/a"}'
const PROBLEM = 'sepiola_backup_schedule_problem{schedule="server",target="/a",problem="failed"}'
const LATEST = 'sepiola_backup_timestamp_seconds{target="/a"}'
const LAG = 'sepiola_replication_lag_seconds{bucket="b",destination="d"}'
const UNREPLICATED = 'sepiola_replication_failed_versions{bucket="b",destination="d"}'

const HEALTHY: Series = {
  [UP]: always(1),
  [answered('monitors')]: always(1),
  [answered('backups')]: always(1),
  [STATUS]: always(0),
  [USED]: always(100),
  'ceph_osd_stat_bytes{ceph_daemon="osd.0"}': always(1000),
  [requests(200)]: rising(100),
  [DUE]: always(1),
}

/** For each alert, the differences from a healthy server with which it alone fires, and with which no alert fires. */
const CASES: Readonly<Record<string, { readonly fires: Series[]; readonly quiet: Series[] }>> = {
  SepiolaDown: { fires: [{ [UP]: always(0) }], quiet: [{ [UP]: briefly(0, 1) }] },
  SepiolaNotScraped: { fires: [{ [UP]: NEVER }], quiet: [{ [UP]: '1x85 stale' }] },
  SepiolaNotResponding: { fires: [{ [answered('monitors')]: always(0) }], quiet: [{ [answered('monitors')]: briefly(0, 1) }] },
  SepiolaMetricsMissing: {
    fires: [{ [answered('backups')]: always(0), [DUE]: NEVER }],
    quiet: [{ [answered('osd.0')]: briefly(0, 1) }],
  },
  SepiolaHealthError: {
    fires: [{ [check('OSD_FULL', 'ERR')]: always(1), [STATUS]: always(2) }],
    quiet: [{ [check('OSD_FULL', 'ERR')]: always(1) }, { [check('OSD_FULL', 'ERR')]: always(0), [STATUS]: always(2) }],
  },
  SepiolaHealthWarning: {
    fires: [{ [check('SLOW_OPS', 'WARN')]: always(1), [STATUS]: always(1) }],
    quiet: [
      { [check('SLOW_OPS', 'WARN')]: always(1) },
      { [check('SLOW_OPS', 'WARN')]: briefly(1), [STATUS]: briefly(1) },
      { [check('BACKUP_LATE', 'WARN')]: always(1), [STATUS]: always(1) },
    ],
  },
  SepiolaSpaceLow: { fires: [{ [USED]: always(810) }], quiet: [{ [USED]: always(790) }] },
  SepiolaSpaceRunningOut: { fires: [{ [USED]: rising(1, 600) }], quiet: [{ [USED]: rising(0.1, 600) }, { [USED]: rising(3) }] },
  SepiolaBucketNearQuota: { fires: [bucket('bytes', 91), bucket('objects', 91)], quiet: [bucket('bytes', 89), bucket('objects', 89)] },
  SepiolaServerErrors: {
    fires: [{ [requests(500)]: rising(6) }, { [requests(503)]: rising(1), [requests(200)]: always(0) }],
    quiet: [
      { [requests(500)]: rising(4) },
      { [requests(501)]: rising(50), [requests(404)]: rising(50) },
      { [requests(500)]: always(9), [requests(200)]: always(0) },
    ],
  },
  SepiolaSlowRequests: { fires: [durations('HeadObject', 80)], quiet: [durations('HeadObject', 95), durations('PutObject', 0)] },
  SepiolaBackupProblem: { fires: [{ [PROBLEM]: always(1) }], quiet: [{ [PROBLEM]: briefly(1) }] },
  SepiolaBackupFailed: {
    fires: [{ 'sepiola_backup_failed{target="/b"}': always(1) }],
    quiet: [{ 'sepiola_backup_failed{target="/b"}': always(0) }, { 'sepiola_backup_failed{target="/a"}': always(1) }],
  },
  // promtool's clock starts at 0, so an old backup has a negative time.
  SepiolaNoBackup: {
    fires: [{ [DUE]: NEVER }, { [DUE]: NEVER, [LATEST]: always(0) }, { [DUE]: NEVER, [LATEST]: always(-7 * 86_400) }],
    quiet: [{ [DUE]: NEVER, [LATEST]: always(-6 * 86_400) }, { [LATEST]: always(-30 * 86_400) }],
  },
  SepiolaReplicationBehind: { fires: [{ [LAG]: rising(60) }], quiet: [{ [LAG]: always(3000) }] },
  SepiolaReplicationFailed: { fires: [{ [UNREPLICATED]: always(1) }], quiet: [{ [UNREPLICATED]: always(0) }] },
  SepiolaRequestLogIncomplete: {
    fires: [{ [dropped('audit_webhook')]: briefly(1) }, { [dropped('history')]: briefly(1) }],
    quiet: [{ [dropped('history')]: '0x30 5x59' }, { [dropped('output')]: rising(9), [dropped('trace')]: rising(9) }],
  },
}

function promtoolCase(name: string, changes: Series, firing: readonly string[], job = 'sepiola') {
  const inputs = (all: Series, target: string) =>
    Object.entries(all).map(([series, values]) => ({ series: series.replace('{', `{${target},`), values }))
  // The healthy neighbour must not hide the other server's alert.
  const neighbour = changes[UP] === undefined || job !== 'sepiola' ? inputs(HEALTHY, 'job="sepiola",instance="healthy"') : []
  const expr = 'count by (alertname) (ALERTS{alertstate="firing"})'
  const samples = firing.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 }))
  return {
    name,
    interval: '1m',
    input_series: [...inputs({ ...HEALTHY, ...changes }, `job="${job}",instance="server"`), ...neighbour],
    promql_expr_test: [{ expr, eval_time: '90m', exp_samples: samples }],
  }
}

test.skipIf(!hasPromtool)('each alert fires alone when it should, and stays quiet otherwise and for other jobs', async () => {
  expect(await run(promtool, ['check', 'rules', '--lint-fatal', ALERTS_FILE])).toMatchObject({ code: 0 })
  expect(Object.keys(CASES)).toEqual(RULES.map(({ alert }) => alert))
  const tests = Object.entries(CASES).flatMap(([alert, { fires, quiet }]) => [
    ...fires.map((changes, n) => promtoolCase(`${alert} fires ${n}`, changes, [alert])),
    ...fires.map((changes, n) => promtoolCase(`${alert} ignores Ceph ${n}`, changes, [], 'ceph')),
    ...quiet.map((changes, n) => promtoolCase(`${alert} is quiet ${n}`, changes, [])),
  ])
  writeFileSync(join(folder, 'cases.json'), JSON.stringify({ rule_files: [ALERTS_FILE], tests }))
  const { code, stdout, stderr } = await run(promtool, ['test', 'rules', join(folder, 'cases.json')])
  expect(code, stdout + stderr).toBe(0)
})

/** Prometheus adds these. */
const OF_TARGET = ['job', 'instance']
/** These labels have the selected value only while the server has a problem. */
const OF_PROBLEMS = ['severity']

/** Returns the metrics, labels and selected values that a query or its texts use, and that the scraped series lack. */
function missingFrom(scraped: readonly string[], query: string, texts: string): string[] {
  const selectors = [...query.matchAll(/\b((?:ceph|sepiola)_\w+)\{([^}]*)\}/g)]
  const seriesOf = (metric = ''): string[] => scraped.filter((line) => line.startsWith(`${metric}{`) || line.startsWith(`${metric} `))
  const has = (metric: string | undefined, start: string): boolean =>
    seriesOf(metric).some((line) => line.includes(`{${start}`) || line.includes(`,${start}`))
  const selected = selectors.flatMap(([, metric = '', matchers = '']) => {
    if (seriesOf(metric).length === 0) return metric
    return [...matchers.matchAll(/(\w+)(=|!=|=~|!~)("[^"]*")/g)].flatMap(([whole, label = '', operator]) => {
      const start = operator === '=' && !OF_PROBLEMS.includes(label) ? whole : `${label}=`
      return OF_TARGET.includes(label) || has(metric, start) ? [] : `${metric}{${start}}`
    })
  })
  const grouped = [...query.matchAll(/\b(?:by|on) \(([^)]*)\)/g)].flatMap(([, labels = '']) => labels.split(', '))
  const shown = [...texts.matchAll(/\$labels\.(\w+)|\{\{(\w+)\}\}/g)].map(([, inAlert, inLegend = '']) => inAlert ?? inLegend)
  const isKnown = (label: string): boolean => OF_TARGET.includes(label) || selectors.some(([, metric]) => has(metric, `${label}=`))
  return [...selected, ...[...grouped, ...shown].filter((label) => !isKnown(label))]
}

test("a server's /metrics has every metric and label that the alerts and the panels use", async () => {
  await using server = await monitoredServer(folder)
  const uses = [
    ...RULES.map(({ expr, annotations }) => [expr, JSON.stringify(annotations)] as const),
    ...PANEL_QUERIES.map(({ expr, legendFormat = '' }) => [expr, legendFormat] as const),
  ]
  const scrape = async (): Promise<string[]> => (await (await fetch(new URL('/metrics', server.WebUI))).text()).split('\n')
  const missing = async (): Promise<string[]> => {
    const scraped = await scrape()
    return uses.flatMap(([query, texts]) => missingFrom(scraped, query, texts))
  }
  await expect.poll(missing, { timeout: 90_000, interval: 500 }).toEqual([])
  const wrong = 'sum by (pool) (sepiola_s3_requests_total{code="1"}) + sepiola_none{} + sepiola_scrape_answered{source="none"}'
  expect(missingFrom(await scrape(), wrong, '{{bucket}}')).toHaveLength(5)
})
