// The two ports on Sepiola's own protocol.
import { createMessenger } from '../../msg/mod.ts'
import type { OpenPorts } from '../ports/ports.ts'
import { type NativeAccess, NativeMonitors } from './monitors.ts'
import { NativeOsds } from './osds.ts'
import { pathReporter, waitReporter } from './path-reports.ts'

export const nativePorts =
  (access: NativeAccess): OpenPorts =>
  (instance, events) => {
    const { env, name, nonce, options, log } = instance
    const monitors = new NativeMonitors({ ...instance, ...access }, events)
    const onBadPath = pathReporter(env, monitors.client, () => monitors.format)
    const osds = new NativeOsds({ client: name, incarnation: nonce }, (dispatcher) =>
      createMessenger({ env, self: name, nonce, auth: { client: monitors.client }, options, log, dispatcher, onBadPath }),
    )
    return { protocol: 'sepiola', monitors, osds, reportWait: waitReporter(instance, monitors.client, () => monitors.format) }
  }
