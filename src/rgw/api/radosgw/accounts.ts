// /admin/account: accounts and their quotas.

import { findAccount } from '../../service/admin/accounts.ts'
import { named } from '../../service/admin/errors.ts'
import { accountJson } from '../../service/admin/json.ts'
import { asCaller } from '../../service/identities/administration.ts'
import type { NewAccount } from '../../storage/identities/accounts.ts'
import { type AdminOperations, invalidArgument, type Parameters } from './call.ts'
import { QUOTA_PARAMETERS, quotaChangeOf } from './quotas.ts'

const NAMES = 'id name email tenant'
const SETTINGS = `${NAMES} max-users max-roles max-groups max-access-keys max-buckets`

const accountOf = (params: Parameters): NewAccount => ({
  id: params.text('id'),
  name: params.text('name'),
  email: params.text('email'),
  tenant: params.text('tenant'),
  maxUsers: params.integer('max-users'),
  maxRoles: params.integer('max-roles'),
  maxGroups: params.integer('max-groups'),
  maxAccessKeys: params.integer('max-access-keys'),
  maxBuckets: params.integer('max-buckets'),
})

export const accountOperations: AdminOperations = {
  'PUT quota': {
    needs: ['accounts=write'],
    takes: `id quota-type ${QUOTA_PARAMETERS}`,
    takesBody: true,
    async run(call) {
      const { store, params } = call
      const type = params.must('quota-type')
      if (type !== 'account' && type !== 'bucket') throw invalidArgument(`invalid quota type '${type}': expected account or bucket`)
      const { id } = await store.accounts.info(params.must('id'))
      await asCaller(call).changeOwnerQuota(id, { [type === 'account' ? 'quota' : 'bucketQuota']: quotaChangeOf(call) })
      return accountJson(await store.accounts.info(id))
    },
  },
  GET: {
    needs: ['accounts=read'],
    takes: NAMES,
    run: async ({ store, params }) => accountJson(await findAccount(store, accountOf(params))),
  },
  POST: {
    needs: ['accounts=write'],
    takes: SETTINGS,
    run: async (call) => accountJson(await named('AccountAlreadyExists', asCaller(call).createAccount(accountOf(call.params)))),
  },
  PUT: {
    needs: ['accounts=write'],
    takes: SETTINGS,
    run: async (call) => accountJson(await named('AccountAlreadyExists', asCaller(call).modifyAccount(accountOf(call.params)))),
  },
  DELETE: { needs: ['accounts=write'], takes: NAMES, run: (call) => asCaller(call).removeAccount(accountOf(call.params)) },
}
