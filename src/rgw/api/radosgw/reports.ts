// /admin/usage, /admin/metadata and /admin/info: the usage log, the stored records, and the identity of the cluster.

import { showUsage, trimUsage, type UsageSelection } from '../../service/admin/usage-log.ts'
import { metadataGet, metadataList } from '../../service/admin/zone.ts'
import { asCaller } from '../../service/identities/administration.ts'
import { bucketOf, ownerIdOf } from './buckets.ts'
import { type AdminCall, type AdminOperations, after, invalidArgument, pageOf } from './call.ts'
import { WITHOUT_KEYS } from './users.ts'

const SELECTION = 'uid account-id tenant bucket start end'

async function selectionOf(call: AdminCall): Promise<UsageSelection> {
  const { params } = call
  const bucket = params.text('bucket') && (await bucketOf(call))
  if (params.text('tenant') && !params.text('uid') && !bucket) throw invalidArgument("the parameter 'tenant' requires 'uid' or 'bucket'")
  return { owner: ownerIdOf(params), bucket, start: params.text('start'), end: params.text('end') }
}

export const usageOperations: AdminOperations = {
  GET: {
    needs: ['usage=read'],
    takes: `${SELECTION} categories show-entries show-summary`,
    async run(call) {
      const { store, params } = call
      const parts = { showEntries: params.flag('show-entries'), showSummary: params.flag('show-summary') }
      return showUsage(store, { ...(await selectionOf(call)), ...parts, categories: params.text('categories') })
    },
  },
  DELETE: {
    needs: ['usage=write'],
    takes: `${SELECTION} remove-all`,
    run: async (call) => trimUsage(call.store, await selectionOf(call), call.params.flag('remove-all') ? undefined : 'remove-all=true'),
  },
}

async function getMetadata(call: AdminCall): Promise<object> {
  const { store, params, section } = call
  const key = (section && `${section}:`) + params.must('key')
  const record = (await metadataGet(store, key)) as { readonly data: object }
  const isHidden = key.startsWith('user:') && !asCaller(call).showsKeysOf(await store.users.info(key.slice('user:'.length)))
  return isHidden ? { ...record, data: { ...record.data, ...WITHOUT_KEYS } } : record
}

export const metadataOperations: AdminOperations = {
  'GET key': {
    needs: ['metadata=read'],
    takes: '',
    run: getMetadata,
  },
  GET: {
    needs: ['metadata=read'],
    takes: 'marker max-entries',
    async run({ store, params, section }) {
      const keys = await metadataList(store, section || undefined)
      if (!params.text('max-entries')) return after(keys, params)
      const { page, rest } = pageOf(keys, params)
      return { keys: page, ...rest }
    },
  },
}

export const infoOperations: AdminOperations = {
  GET: {
    needs: ['info=read'],
    takes: '',
    run: async ({ monitors }) => ({ info: { storage_backends: [{ name: 'rados', cluster_id: monitors.fsid ?? '' }] } }),
  },
}
