import { clusterForRun } from 'sepiola/global-setup'

export default clusterForRun({ buckets: ['avatars'] })
