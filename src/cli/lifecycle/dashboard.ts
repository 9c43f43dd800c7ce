// `sepiola dashboard`: the address and password of a cluster's page; and the flags that change them, which `up` takes too.
import { resolve } from 'node:path'
import { checkDashboard, type DashboardAccess, type DashboardOptions, findDashboard } from '../../../cluster/mod.ts'
import { type Globals, parseFlags, wholeNumber } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'

const usage = 'sepiola dashboard [--dir D] [DASHBOARD]'

export const dashboardFlagsHelp = `DASHBOARD, kept over restarts:
  --dashboard-port P         9283, or a free one where that is taken or the monitors are not at 6789
  --dashboard-host ADDRESS   where it listens (127.0.0.1; 0.0.0.0 for a phone on the network, over plain HTTP)
  --dashboard-password TEXT  in place of a random one; 8 characters at least
  --dashboard-origin URL     under which it is reached beside its addresses, such as a proxy's; may be repeated, '' for none`

export const dashboardHelp = `${usage}
Prints the address and the password of the page that shows and breaks the cluster; Prometheus reads /metrics there. Starts it if it does not run, and anew
if a flag is given.
${dashboardFlagsHelp}`

export const dashboardFlags = {
  'dashboard-port': { type: 'string' },
  'dashboard-host': { type: 'string' },
  'dashboard-password': { type: 'string' },
  'dashboard-origin': { type: 'string', multiple: true },
} as const

type Values = { [Flag in `dashboard-${'port' | 'host' | 'password'}`]?: string } & { 'dashboard-origin'?: string[] }

/** Undefined without any of the flags. @throws UsageError. */
export function dashboardOptions(values: Values): DashboardOptions | undefined {
  if (!Object.keys(dashboardFlags).some((flag) => flag in values)) return undefined
  const port = values['dashboard-port']
  const options = {
    port: port === undefined ? undefined : wholeNumber('--dashboard-port', port, 0, 0, 65_535),
    host: values['dashboard-host'],
    password: values['dashboard-password'],
    origins: values['dashboard-origin']?.filter((origin) => origin !== ''),
  }
  try {
    checkDashboard(options)
  } catch (error) {
    throw new UsageError((error as Error).message)
  }
  return options
}

export const dashboardLines = ({ url, password }: DashboardAccess): string[] => [`dashboard   ${url}`, `password    ${password}`]

export async function runDashboard(argv: readonly string[], globals: Globals, io: CliIo): Promise<number> {
  const { values } = parseFlags(argv, dashboardFlags, { min: 0, max: 0, usage })
  if (globals.mon !== undefined) throw new UsageError("the dashboard runs beside a cluster's directory: name that with --dir")
  const access = await findDashboard(resolve(globals.dir), dashboardOptions(values))
  const indent = globals.format === 'json-pretty' ? 2 : 0
  io.out(`${globals.format === 'plain' ? dashboardLines(access).join('\n') : JSON.stringify(access, undefined, indent)}\n`)
  return 0
}
