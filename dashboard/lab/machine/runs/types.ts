// Simulation: the interface of a run that the laboratory can play. Simulations with the same origin behave identically.
import type { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import type { LabAction, LabVerdict } from '../../../../src/lab-contract/types.ts'
import type { Watcher } from '../watch/watcher.ts'

type Outcome = Omit<LabVerdict, 'failedStep'>

export interface Simulation {
  /** Calls `watch` before the first event. Settles when the run is over, or when the scheduler's gate rejects. */
  run(watch: (cluster: SimCluster) => Watcher): Promise<Outcome>
  /** Whether the cluster has booted. */
  readonly isReady: boolean
  /** Called between two events, with a validated action. */
  act?(action: LabAction): void
}
