// Clusters in containers, for Testcontainers. Only this folder loads that package, which is an optional peer dependency.
export { SepiolaContainer, StartedSepiolaContainer } from './container.ts'
export { type MachineName, SepiolaContainerCluster, StartedSepiolaContainerCluster } from './container-cluster.ts'
export type { ContainerClusterOptions, ContainerOptions } from './options.ts'
