// Keeps a client's options up to date with the monitors' central configuration.
import type { Logger, Options } from '../../base/mod.ts'
import type { MonClientApi } from './api.ts'

export function followConfig(mon: Pick<MonClientApi, 'onConfig' | 'subscribe'>, options: Options, log: Logger): void {
  mon.onConfig = ({ values }) =>
    options.configure(values, (option, error) => log.warn({ option, error }, 'ignoring an invalid option from the monitors'))
  mon.subscribe('config', 0)
}
