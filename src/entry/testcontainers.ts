// `sepiola/testcontainers`: a cluster in one container or in three.
export {
  type ContainerClusterOptions,
  type ContainerOptions,
  type MachineName,
  SepiolaContainer,
  SepiolaContainerCluster,
  StartedSepiolaContainer,
  StartedSepiolaContainerCluster,
} from '../../cluster/containers/mod.ts'
