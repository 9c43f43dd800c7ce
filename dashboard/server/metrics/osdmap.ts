// Metrics of the OSDMap: OSDs, pools and flags.
import { hostOf, metadataLabels, type Scrape } from './scrape.ts'

const FLAGS = ['noup', 'nodown', 'noout', 'noin', 'nobackfill', 'norebalance', 'norecover', 'noscrub', 'nodeep-scrub']

async function scrapePools(scrape: Scrape): Promise<void> {
  const pools = await scrape.from('monitors', async ({ osdMap }) => osdMap.pools)
  for (const [pool_id, { name, size, dataChunks, codingChunks }] of pools ?? []) {
    const [type, description] = dataChunks ? ['erasure', `ec:${dataChunks}+${codingChunks}`] : ['replicated', `replica:${size}`]
    scrape.out.gauge('ceph_pool_metadata', 'Pool metadata', { pool_id, name, type, description, compression_mode: 'none' }, 1)
  }
}

export async function scrapeOsdMap(scrape: Scrape): Promise<void> {
  const [dump, tree, metadata] = await Promise.all([
    scrape.ask({ prefix: 'osd dump' }),
    scrape.ask({ prefix: 'osd tree' }),
    scrape.ask({ prefix: 'osd metadata' }),
    scrapePools(scrape),
  ])
  if (!dump || !tree || !metadata) return
  const { out } = scrape
  out.gauge('sepiola_osdmap_epoch', 'OSDMap epoch', {}, dump.epoch)
  out.gauge('ceph_cluster_osd_blocklist_count', 'Number of blocklisted clients', {}, Object.keys(dump.blocklist).length)
  for (const flag of FLAGS)
    out.gauge(`ceph_osd_flag_${flag.replace('-', '_')}`, `Whether ${flag} is set`, {}, Number(dump.flags_set.includes(flag)))
  for (const osd of dump.osds) {
    const ceph_daemon = `osd.${osd.osd}`
    const said = metadata.find(({ id }) => id === osd.osd)
    const labels = {
      ...metadataLabels(ceph_daemon, said),
      public_addr: hostOf(osd.public_addr),
      cluster_addr: hostOf(osd.public_addr),
      device_class: tree.nodes.find(({ id }) => id === osd.osd)?.device_class,
      objectstore: said?.osd_objectstore,
    }
    out.gauge('ceph_osd_metadata', 'OSD metadata', labels, 1)
    out.gauge('ceph_osd_up', 'Whether an OSD is up', { ceph_daemon }, osd.up)
    out.gauge('ceph_osd_in', 'Whether an OSD is in', { ceph_daemon }, osd.in)
    out.gauge('ceph_osd_weight', 'The reweight of an OSD, from 0 to 1', { ceph_daemon }, osd.weight)
    // An OSD stores its data in files and has no device, but Grafana dashboards use this series to find its host.
    out.gauge('ceph_disk_occupation', 'Associates an OSD with its host', { ceph_daemon, instance: said?.hostname }, 1)
  }
}
